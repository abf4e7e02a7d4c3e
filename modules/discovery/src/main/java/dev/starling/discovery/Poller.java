package dev.starling.discovery;

import dev.starling.discovery.internal.EmptyListException;
import dev.starling.discovery.internal.Options;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.host.MemberLists;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Polls a {@link Source} for node names periodically, on its own threads. The first poll starts
 * immediately. Each following poll starts after a random 80 to 100 % of the interval, measured from
 * the start of the previous one.
 *
 * <p>A poll that fails, times out or finds fewer nodes than before never causes a disconnect: each
 * name stays valid for a while, and is only not renewed. A failure is reported when it changes, not
 * after every poll.
 */
public final class Poller implements DiscoveryStrategy.Running {
  /**
   * Maximum number of names per poll. Further names are ignored, which is reported as a failure.
   */
  public static final int MAX_NAMES = 1_024;

  /** The name of the option for the poll interval, without leading dashes. */
  public static final String INTERVAL_OPTION = "poll-interval";

  private static final Logger LOG = System.getLogger(Poller.class.getName());
  private static final Duration SOURCE_GRACE = Duration.ofSeconds(1);
  private static final Duration MIN_VALIDITY = Duration.ofSeconds(30);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /** A source of node names. Used by one thread at a time. */
  @FunctionalInterface
  public interface Source extends AutoCloseable {
    /**
     * Looks for nodes once. May block. The thread is interrupted when the timeout expires or the
     * poller is closed.
     *
     * @param found receives each full node name, {@code name@host}, as soon as it is known
     * @throws Exception if the search failed or is incomplete. The message is reported: one line
     *     that says what was requested and what happened instead. Names reported before remain
     *     valid
     */
    void poll(Consumer<String> found) throws Exception;

    /** Called once, after the last poll has ended. */
    @Override
    default void close() {}
  }

  /**
   * The timing of polls.
   *
   * @param interval from the start of one poll to the start of the next
   * @param timeout after which a poll is cancelled and has failed
   * @param validFor how long a name stays valid after it was found
   */
  public record Timing(Duration interval, Duration timeout, Duration validFor) {
    /** The default interval between polls. */
    public static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);

    public Timing {
      if (interval.isNegative() || interval.isZero() || timeout.isNegative() || timeout.isZero()) {
        throw new IllegalArgumentException(
            "interval " + interval + " and timeout " + timeout + " must be above zero");
      }
    }

    /** Names stay valid for three intervals and one timeout, at least 30 s. */
    public static Timing of(Duration interval, Duration timeout) {
      Duration validity = interval.multipliedBy(3).plus(timeout);
      return new Timing(
          interval, timeout, validity.compareTo(MIN_VALIDITY) < 0 ? MIN_VALIDITY : validity);
    }

    /**
     * Same as {@link #of}, for a source that has its own timeout. The poller waits 1 s longer, so
     * that the more specific error of the source is reported.
     */
    public static Timing forSourceWithTimeout(Duration interval, Duration sourceTimeout) {
      return of(interval, sourceTimeout.plus(SOURCE_GRACE));
    }
  }

  private final Timing timing;
  private final DiscoveryContext context;
  private final Source source;
  private final SplittableRandom random = new SplittableRandom();
  private final Thread thread;
  private final ExecutorService worker;

  private boolean closed;
  private volatile boolean polling;
  private @Nullable String reportedProblem;

  private Poller(String name, Timing timing, DiscoveryContext context, Source source) {
    this.timing = timing;
    this.context = context;
    this.source = source;
    thread = Daemons.create("starling-" + name, this::run);
    worker =
        Executors.newSingleThreadExecutor(
            task -> Daemons.create("starling-" + name + "-poll", task));
  }

  /**
   * Starts polling and returns immediately.
   *
   * @param name the name of the strategy, which becomes part of the thread names
   */
  public static Poller start(String name, Timing timing, DiscoveryContext context, Source source) {
    context.searching();
    Poller poller = new Poller(name, timing, context, source);
    poller.thread.start();
    return poller;
  }

  /**
   * Returns the interval if it is valid.
   *
   * @throws IllegalArgumentException if it is shorter than 100 ms or longer than 24 h
   */
  public static Duration requireValidInterval(Duration interval) {
    if (!Options.isAccepted(interval)) {
      throw Options.invalidValue(INTERVAL_OPTION, interval, Options.ACCEPTED_INTERVALS);
    }
    return interval;
  }

  private void run() {
    try {
      while (!isClosed()) {
        long startNanos = System.nanoTime();
        if (!polling) {
          report(poll());
        }
        long intervalNanos = timing.interval.toNanos();
        long pauseNanos = intervalNanos - random.nextLong(intervalNanos / 5 + 1);
        TimeUnit.NANOSECONDS.sleep(Math.max(0, startNanos + pauseNanos - System.nanoTime()));
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  /** Polls once. Returns the failure, or null. */
  private @Nullable String poll() throws InterruptedException {
    Names names = new Names();
    Future<?> attempt;
    try {
      attempt = worker.submit(() -> pollSource(names));
    } catch (RejectedExecutionException e) {
      return null; // Closed.
    }
    String problem;
    boolean isAnswered = false;
    try {
      attempt.get(timing.timeout.toNanos(), TimeUnit.NANOSECONDS);
      problem = names.problem();
      isAnswered = true;
    } catch (TimeoutException e) {
      attempt.cancel(true);
      problem = "no answer within " + timing.timeout.toMillis() + " ms";
    } catch (ExecutionException e) {
      problem = detail(e);
      isAnswered = e.getCause() instanceof EmptyListException;
    }
    if (problem != null && (isAnswered || names.hasAny()) && context instanceof MemberLists lists) {
      notifyContext(lists::answered);
    }
    return problem;
  }

  private @Nullable Void pollSource(Names names) throws Exception {
    polling = true;
    try {
      source.poll(names::found);
      return null;
    } finally {
      polling = false;
    }
  }

  private static String detail(ExecutionException failure) {
    return Causes.describe(failure);
  }

  private void report(@Nullable String problem) {
    if (problem == null) {
      notifyContext(context::succeeded);
    } else if (!problem.equals(reportedProblem)) {
      notifyContext(() -> context.failed(problem));
    }
    reportedProblem = problem;
  }

  /** Reports nothing after closing. An exception of the context must not end the polling. */
  private synchronized void notifyContext(Runnable report) {
    if (closed) {
      return;
    }
    try {
      report.run();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "a listener to " + thread.getName() + " threw", e);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    thread.interrupt();
    worker.shutdownNow();
    try {
      thread.join(CLOSE_TIMEOUT.toMillis());
      if (!worker.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.log(Level.WARNING, "{0}: the last poll did not end in time", thread.getName());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    source.close();
  }

  /** Collects the names of one poll. */
  private final class Names {
    private final Set<String> names = new HashSet<>();
    private @Nullable String problem;

    void found(String name) {
      try {
        NodeName.parse(name);
      } catch (IllegalArgumentException e) {
        note("ignored an invalid node name: " + e.getMessage());
        return;
      }
      synchronized (names) {
        if (names.contains(name)) {
          return;
        }
        if (names.size() >= MAX_NAMES) {
          note("there are more than " + MAX_NAMES + " nodes; the rest is ignored");
          return;
        }
        names.add(name);
      }
      notifyContext(() -> context.found(name, timing.validFor));
    }

    boolean hasAny() {
      synchronized (names) {
        return !names.isEmpty();
      }
    }

    private synchronized void note(String what) {
      if (problem == null) {
        problem = what;
      }
    }

    synchronized @Nullable String problem() {
      return problem;
    }
  }
}
