package dev.starling.spring.internal.jobs;

import dev.starling.core.api.Token;
import dev.starling.erldist.support.Daemons;
import dev.starling.spring.internal.support.LocalTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.JobBoard;
import dev.starling.swarm.internal.host.JobView;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the jobs that the commander lacks, each under its lock. See {@code
 * docs/internals/protocols/topology.md}.
 *
 * <p>Instances with the same jobs first compete for one further lock, and only its holder asks for
 * those of the jobs. So the jobs of a service stay together, as they do on a commander.
 */
final class Deputy implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  /** As long as the node waits for the task of a commander. */
  private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();

  /** How long a job may wait before that is reported. */
  static final long LACKED_NANOS = Duration.ofSeconds(15).toNanos();

  /** What a deputy needs of the jobs of its application. */
  interface Host {
    JobView view();

    /** Whether scheduled runs have ended, so that other instances should take over. */
    boolean isStopping();

    /** A term of the job has begun here. */
    void catchUp(Job job);

    void forgetIfOthersRun(Job job);

    /** These jobs have a term of the deputy now. */
    void handleRunning(List<String> jobs);
  }

  private final Swarm swarm;
  private final JobBoard board;
  private final Host host;
  private final List<Post> posts = new CopyOnWriteArrayList<>();
  private final LockBid service;
  private final Semaphore news = new Semaphore(0);
  private volatile boolean closed;

  /** The state of one job. Belongs to the thread of the deputy. */
  private final class Post {
    final Job job;
    final LockBid bid;
    @Nullable LocalTerm term;
    @Nullable Lease lease;
    @Nullable Long endedNanos;
    @Nullable Long blockedNanos;
    boolean stuck;
    String reported = "";

    Post(Job job) {
      this.job = job;
      this.bid = new LockBid(swarm, job.lock(), Deputy.this::wake);
    }
  }

  Deputy(Swarm swarm, JobBoard board, Host host, Collection<String> jobs) {
    this.swarm = swarm;
    this.board = board;
    this.host = host;
    String names = jobs.stream().sorted().collect(Collectors.joining(","));
    this.service = new LockBid(swarm, Job.lockName("jobs:", names), this::wake);
  }

  /** Begins to watch over these jobs. */
  synchronized void add(Collection<Job> jobs) {
    boolean isFirst = posts.isEmpty();
    posts.addAll(jobs.stream().map(Post::new).toList());
    if (isFirst && !posts.isEmpty()) {
      Daemons.start("starling-deputy", this::run);
    }
  }

  void wake() {
    news.release();
  }

  private void run() {
    try {
      while (!closed) {
        news.drainPermits();
        try {
          step(host.view());
        } catch (SwarmException e) {
          LOG.log(Level.DEBUG, "the node has been closed", e);
          return;
        } catch (RuntimeException e) {
          LOG.log(Level.WARNING, "cannot decide which jobs this instance runs; trying again", e);
        }
        var unused = news.tryAcquire(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      posts.forEach(this::end);
    }
  }

  private void step(JobView view) throws InterruptedException {
    posts.forEach(post -> followTerm(post, view));
    List<Post> wanted = posts.stream().filter(post -> isWanted(post, view)).toList();
    // Another instance must get the chance to run a job that is stuck here.
    boolean anyStuck = posts.stream().anyMatch(post -> post.stuck);
    boolean holdsAny = posts.stream().anyMatch(post -> post.lease != null);
    if (anyStuck || host.isStopping() || (wanted.isEmpty() && !holdsAny)) {
      service.withdraw();
    }
    boolean mayAsk = !wanted.isEmpty() && (anyStuck || service.poll() != null);
    for (Post post : posts) {
      if (post.lease == null && !(mayAsk && wanted.contains(post))) {
        post.bid.withdraw();
      }
    }
    if (mayAsk) {
      begin(wanted, view);
    }
    for (Post post : posts) {
      post.job.hasOtherDeputy =
          wanted.contains(post) && (mayAsk ? post.bid : service).isHeldByMember();
      host.forgetIfOthersRun(post.job);
      report(post, obstacle(post, view));
    }
    host.handleRunning(
        posts.stream().filter(post -> post.term != null).map(post -> post.job.name).toList());
  }

  private boolean isWanted(Post post, JobView view) {
    return post.lease == null
        && post.endedNanos == null
        && !post.job.isLate
        && !host.isStopping()
        && view.lacks(post.job.name);
  }

  /** A term outlasts elections, because a commander that has the job waits for the lock. */
  private static boolean mayContinue(Job job, JobView view) {
    return !view.has(job.name);
  }

  /** Begins the terms of all locks that were granted together with one token, their highest. */
  private void begin(List<Post> wanted, JobView view) throws InterruptedException {
    List<Post> granted = new ArrayList<>();
    for (Post post : wanted) {
      Lease lease = post.bid.poll();
      if (lease != null && lease.token().term() == Objects.requireNonNull(view.command()).term()) {
        granted.add(post);
      } else if (lease != null) {
        // The commander of that term may have the job.
        post.bid.withdraw();
        wake();
      }
    }
    if (granted.isEmpty() || wanted.stream().anyMatch(post -> post.bid.isUndecided())) {
      return;
    }
    // A commander's run of the job may still be ending here.
    granted.removeIf(post -> !post.job.gate.isShut());
    granted.forEach(post -> post.lease = post.bid.poll());
    List<Token> tokens = new ArrayList<>();
    for (Post post : posts) {
      if (post.lease != null) {
        tokens.add(post.lease.token());
      }
    }
    for (Post post : granted) {
      if (post.lease != null) {
        open(post, post.lease, tokens.stream().max(Comparator.naturalOrder()).orElseThrow());
      }
    }
  }

  private void open(Post post, Lease lease, Token token) throws InterruptedException {
    LocalTerm term =
        new LocalTerm(
            token,
            () -> mayContinue(post.job, host.view()) ? lease.remaining() : Duration.ZERO,
            lease);
    post.term = term;
    try {
      post.job.gate.open(term);
    } catch (IllegalStateException e) {
      LOG.log(Level.DEBUG, "a term has ended before it began", e);
      return;
    }
    LOG.log(Level.INFO, "this instance runs the job {0}, which the commander lacks", post.job.name);
    host.catchUp(post.job);
  }

  /** Ends a term that is over, and frees its lock once the calls have returned or are stuck. */
  private void followTerm(Post post, JobView view) {
    if (post.term != null
        && (!post.term.isCurrent() || (host.isStopping() && post.job.gate.isIdle()))) {
      end(post);
    }
    boolean isOver = post.job.gate.isShut() || post.job.gate.isOpen();
    if (!isOver && isWanted(post, view)) {
      post.endedNanos = System.nanoTime(); // A call from its time as the commander still runs.
    }
    Long endedNanos = post.endedNanos;
    if (endedNanos == null) {
      return;
    }
    boolean stuck = !isOver && System.nanoTime() - endedNanos >= STUCK_NANOS;
    if (stuck != post.stuck) {
      post.stuck = stuck;
      board.reportStuck(
          post.job.name,
          stuck
              ? "the job %s has not returned after the end of its term, and cannot run on this node before it does. Give its blocking calls a time limit, or pass their sockets to closeAtEnd"
                  .formatted(post.job.name)
              : null);
    }
    if (isOver || stuck) {
      post.lease = null;
      post.bid.withdraw();
      post.endedNanos = isOver ? null : endedNanos;
    }
  }

  private void end(Post post) {
    LocalTerm term = post.term;
    if (term != null) {
      term.end();
      post.term = null;
      post.endedNanos = System.nanoTime();
      Daemons.start(
          "starling-deputy-end",
          () -> {
            term.close();
            wake();
          });
    }
  }

  /** Returns why nobody is known to run a job although there is a commander; otherwise empty. */
  private String obstacle(Post post, JobView view) {
    Token command = view.command();
    if (command == null || view.has(post.job.name) || post.lease != null || host.isStopping()) {
      return "";
    }
    String commander = "the commander " + command.node();
    if (view.jobs() == null) {
      return commander
          + " does not say which jobs it has, because they are more than 256. Separate the services"
          + " with starling.swarm";
    } else if (!view.lacks(post.job.name)) {
      return commander + " is an application that has not finished its start";
    } else if (post.job.isLate) {
      return commander
          + " lacks it, and it was found after the start. Declare its bean with its own class, in"
          + " the context that has the bean Swarm, or separate the services with starling.swarm";
    }
    String refusal = service.refusal().isEmpty() ? post.bid.refusal() : service.refusal();
    return refusal.isEmpty() ? "" : commander + " lacks it, and its lock is refused: " + refusal;
  }

  /** A commander that does not name its jobs is normal during an upgrade, and so no problem. */
  private void report(Post post, String obstacle) {
    long nowNanos = System.nanoTime();
    if (obstacle.isEmpty()) {
      post.blockedNanos = null;
    } else if (post.blockedNanos == null) {
      post.blockedNanos = nowNanos;
    }
    String lasting =
        post.blockedNanos != null && nowNanos - post.blockedNanos >= LACKED_NANOS ? obstacle : "";
    if (lasting.equals(post.reported)) {
      return;
    }
    post.reported = lasting;
    boolean isCertain = !lasting.isEmpty() && host.view().lacks(post.job.name);
    String name = post.job.name;
    board.reportLacked(name, isCertain ? "the job " + name + " runs nowhere: " + lasting : null);
    if (!lasting.isEmpty() && !isCertain) {
      LOG.log(Level.WARNING, "the job {0} may run nowhere: {1}", name, lasting);
    }
  }

  @Override
  public void close() {
    closed = true;
    wake();
  }
}
