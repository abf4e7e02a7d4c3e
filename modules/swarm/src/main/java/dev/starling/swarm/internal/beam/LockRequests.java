package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Ack;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Right;
import dev.starling.core.lock.client.LockClient;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LimitExceededException;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.internal.guard.Client;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.Hold;
import dev.starling.swarm.internal.host.Exclusive;
import dev.starling.swarm.internal.host.LockAdvice;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.security.Permissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The requests of BEAM nodes for named locks. Used on the event loop.
 *
 * <p>Each lease has a process here that is linked to its holder. So a holder that does not trap
 * exits ends when it loses the lock, also if this node can no longer tell it. One that has
 * unlinked, because this node did not answer its {@code unlock}, is left alone.
 *
 * <p>A holder can ask how long its lease lasts, in order to stop by itself if this node goes
 * silent. <b>The answer is a promise:</b> until then, the loss of the connection frees nothing.
 */
public final class LockRequests implements ProcessHandler {
  /** The queue of one lock gets half of them. */
  private static final int MAX_HOLDERS = 2_000;

  private static final Atom ERROR = Atom.of("error");
  private static final List<Term> OPTIONS =
      List.of(
          Atom.of("wait"),
          Atom.of("at_least"),
          Atom.of("at_most"),
          Atom.of("owner"),
          Atom.of("data"));

  private final ErlNode node;
  private final Locks locks;
  private final GuardedRequests guarded;
  private final Map<Key, Holder> holders = new HashMap<>();

  /** The leases of the {@link #holders}. */
  private final Map<GuardedRequests.Id, Lease> byId = new HashMap<>();

  /** Monitors the holders, also after their links have ended. */
  private final LocalProcess watcher;

  private record Key(Pid pid, String name) {}

  public LockRequests(ErlNode node, Locks locks, GuardedRequests guarded) {
    this.node = node;
    this.locks = locks;
    this.guarded = guarded;
    this.watcher = node.spawn(this).permanent();
  }

  /** Adds all requests to {@code requests}. */
  public void addTo(Requests requests) {
    requests
        .command(Right.WRITE, "lock", 1, args -> lock(key(args), MapTerm.EMPTY))
        .command(Right.WRITE, "lock", 2, args -> lock(key(args), options(args)))
        .command(Right.WRITE, "extend", 2, args -> extend(key(args), millis(args.term(1))))
        .query("remaining", 2, this::remaining)
        .query("expired", 1, args -> markExpired(key(args)))
        .queryAsync("unlock", 1, args -> unlock(key(args)))
        .queryAsync(
            "locks",
            0,
            args -> locks.list().thenApply(LockRequests::list).exceptionally(LockRequests::error));
  }

  /** Returns the lease that a process of a node holds as {@code {lock, Name, Token}}, or throws. */
  Lease lease(String holderNode, Term id) {
    Lease lease = byId.get(new GuardedRequests.Id(holderNode, id));
    if (lease == null) {
      throw new IllegalArgumentException(
          "the lease of owned_by has ended, or is no {lock, Name, Token} that this node has granted"
              + " to the caller's node: "
              + Terms.toErlang(id, 100));
    }
    return lease;
  }

  /** Returns a handler whose writes are under the locks that the calling process holds. */
  public Requests.Handler underLeasesOfCaller(Requests.Handler handler) {
    return args ->
        locks.guards().isActive()
            ? clientOf(args.caller()).scope().call(() -> handler.handle(args))
            : handler.handle(args);
  }

  private static Client clientOf(Pid process) {
    return new Client(process.node().name(), process);
  }

  /**
   * This node has begun to leave. Holders that watch their own time may finish; the others have got
   * their signal already.
   *
   * @param grace after this time all of them get it, so that their locks can be given back
   * @param drained the part of it that is over for those that held their locks before the stop
   */
  public void handleLeaving(Duration grace, Duration drained) {
    signalAfter(grace.minus(drained), Locks::wasOpenAtStop);
    signalAfter(grace, lease -> true);
  }

  private void signalAfter(Duration grace, Predicate<Lease> selected) {
    Runnable signal =
        () ->
            List.copyOf(holders.values()).stream()
                .filter(holder -> holder.lease != null && selected.test(holder.lease))
                .forEach(holder -> holder.lose(LockClient.LEAVING));
    var unused = node.eventLoop().schedule(signal, grace.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Takes the locks of nodes that may no longer write, and ends their waiting. */
  public void handleRightsChanged(Permissions permissions) {
    for (Holder holder : List.copyOf(holders.values())) {
      String refusal = permissions.refusal(holder.key.pid.node().name(), Right.WRITE);
      if (refusal != null) {
        holder.revoke(refusal);
      }
    }
  }

  @Override
  public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
    holders.values().stream()
        .filter(holder -> holder.monitor.equals(monitor))
        .findAny()
        .ifPresent(holder -> holder.handleDown(reason));
  }

  @Override
  public void message(LocalProcess self, Term message) {}

  private static Key key(RequestArguments args) {
    if (!args.caller().node().name().equals(args.node())) {
      throw new IllegalArgumentException("a node can lock only for its own processes");
    }
    if (args.ack() != Ack.LOCAL) {
      throw new IllegalArgumentException("a lock takes no ack; the voters always confirm it");
    }
    return new Key(args.caller(), args.name(0));
  }

  private static MapTerm options(RequestArguments args) {
    if (asMap(args.term(1)) instanceof MapTerm map && OPTIONS.containsAll(map.entries().keySet())) {
      return map;
    }
    throw args.wrong(1, "a map with some of the keys wait, at_least, at_most, owner and data");
  }

  /** Converts a keyword list, in which the first value of a key counts. Returns other terms. */
  static Term asMap(Term options) {
    if (!(options instanceof ListTerm list)) {
      return options;
    }
    Map<Term, Term> entries = new HashMap<>();
    for (Term element : list.elements()) {
      if (!(element instanceof TupleTerm pair) || pair.arity() != 2) {
        return options;
      }
      entries.putIfAbsent(pair.get(0), pair.get(1));
    }
    return new MapTerm(entries);
  }

  private static Duration millis(@Nullable Term option) {
    return option == null ? Duration.ZERO : RequestArguments.duration(option);
  }

  private static NamedLock withData(NamedLock lock, @Nullable Term data) {
    if (data == null || data.equals(Atom.of("shared"))) {
      return lock;
    } else if (data.equals(Atom.of("none"))) {
      return lock.withoutSharedData();
    }
    throw new IllegalArgumentException("the option data is shared or none");
  }

  private CompletionStage<Term> lock(Key key, MapTerm options) {
    Term owner = options.get("owner");
    Term maximum = options.get("at_most");
    NamedLock lock =
        withData(locks.lock(key.name), options.get("data"))
            .ownedBy(owner == null ? describe(key.pid) : Terms.text(owner))
            .atLeast(millis(options.get("at_least")));
    Holder earlier = holders.get(key);
    if (earlier != null && !earlier.lost) {
      throw new IllegalStateException("this process already holds or waits for that lock");
    } else if (earlier != null) {
      var unused = earlier.releaseButGuard();
    } else if (holders.size() >= MAX_HOLDERS / 2 && queue(key) >= MAX_HOLDERS - holders.size()) {
      throw new IllegalStateException(
          "BEAM processes hold or await %s locks, %s of them with that name, the maximum"
              .formatted(holders.size(), queue(key)));
    }
    NamedLock asked = maximum == null ? lock : lock.atMost(millis(maximum));
    CompletableFuture<Lease> request =
        clientOf(key.pid).scope().call(() -> asked.acquireAsync(millis(options.get("wait"))));
    try {
      return new Holder(key, maximum != null, request).start();
    } catch (LimitExceededException e) {
      request.cancel(false);
      var unused = request.thenAccept(Lease::closeAsync);
      throw e;
    }
  }

  private long queue(Key key) {
    return holders.keySet().stream().filter(other -> other.name.equals(key.name)).count();
  }

  /** Shortens the name so that it fits the owner of a lock. */
  private static String describe(Pid pid) {
    String name = pid.node().name().replaceAll("[^ -~]", "?");
    return "%s <0.%s.%s>"
        .formatted(name.substring(0, Math.min(name.length(), 100)), pid.id(), pid.serial());
  }

  /** Answers how long the lease lasts at least, so that its holder can stop in time by itself. */
  private CompletionStage<Term> extend(Key key, Duration maximum) {
    Holder holder = holders.get(key);
    Lease lease = holder == null ? null : holder.lease;
    if (holder == null || lease == null || !holder.hasMaximum) {
      throw new IllegalStateException("this process does not hold that lock with at_most");
    }
    return lease
        .extendAsync(Duration.ZERO, maximum)
        .<Term>thenApply(extended ->
            extended
                ? TupleTerm.of(Atom.OK, IntegerTerm.of(lease.remaining().toMillis()))
                : TupleTerm.of(ERROR, BinaryTerm.utf8("the lease has ended")))
        .exceptionally(LockRequests::error);
  }

  private Term remaining(RequestArguments args) {
    Pid pid = args.pid(1);
    if (!pid.node().name().equals(args.node())) {
      throw args.wrong(1, "a process of the node that asks");
    }
    Holder holder = holders.get(new Key(pid, args.name(0)));
    if (holder != null && holder.lost && pid.equals(args.caller())) {
      holder.guard(Hold::narrow);
    }
    if (holder == null || holder.lease == null || holder.lost) {
      throw new IllegalStateException("that process does not hold that lock");
    }
    return TupleTerm.of(Atom.OK, IntegerTerm.of(holder.promise(holder.lease).toMillis()));
  }

  private Term markExpired(Key key) {
    Holder holder = holders.get(key);
    if (holder != null) {
      holder.expired = true;
    }
    return Atom.OK;
  }

  private CompletionStage<Term> unlock(Key key) {
    Holder holder = holders.get(key);
    if (holder == null) {
      locks.guards().end(clientOf(key.pid), key.name);
      throw new IllegalStateException("this process does not hold that lock");
    }
    return (holder.expired ? holder.releaseButGuard() : holder.release())
        .<Term>thenApply(done -> Atom.OK)
        .exceptionally(LockRequests::error);
  }

  private static Term list(List<HeldLock> all) {
    return new ListTerm(all.stream().map(LockRequests::entry).toList());
  }

  private static Term entry(HeldLock lock) {
    return MapTerm.of(
        Atom.of("name"),
        BinaryTerm.utf8(lock.name()),
        Atom.of("node"),
        Atom.of(lock.node()),
        Atom.of("owner"),
        BinaryTerm.utf8(lock.owner()),
        Atom.of("token"),
        StarlingRequests.token(lock.token()),
        Atom.of("released"),
        Atom.of(lock.released()),
        Atom.of("remaining_ms"),
        IntegerTerm.of(lock.remaining().toMillis()));
  }

  static Term error(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof LockException refused
        ? TupleTerm.of(
            ERROR,
            TupleTerm.of(
                RequestArguments.lowerCase(refused.reason()),
                BinaryTerm.utf8(String.valueOf(LockAdvice.forClient(refused).getMessage()))))
        : Requests.error(failure);
  }

  /** A process that waits for a lock, holds it, or has lost it and has not unlocked it yet. */
  private final class Holder implements ProcessHandler {
    private final Key key;
    private final boolean hasMaximum;
    private final LocalProcess process = node.spawn(this);
    private final Reference monitor;
    private final CompletableFuture<Lease> request;
    private @Nullable Lease lease;
    private boolean lost;

    /** Whether its own node has ended its time, and sends the next {@code unlock} in its name. */
    private boolean expired;

    /** Why its node may no longer wait; usually null. */
    private @Nullable String revoked;

    /** Until when the holder counts on the lock; null if it has never asked. */
    private @Nullable Long promisedNanos;

    Holder(Key key, boolean hasMaximum, CompletableFuture<Lease> request) {
      this.request = request;
      this.key = key;
      this.hasMaximum = hasMaximum;
      this.monitor = watcher.monitor(key.pid);
    }

    CompletionStage<Term> start() {
      holders.put(key, this);
      return request.thenApply(this::hold).exceptionally(this::refuse);
    }

    private Term hold(Lease granted) {
      lease = granted;
      if (holders.get(key) == this) {
        guarded.begin(idOf(granted), Guard.of(granted));
        byId.put(idOf(granted), granted);
      }
      process.link(key.pid);
      granted.onLost(why -> handleLost(granted, why));
      return TupleTerm.of(Atom.OK, StarlingRequests.token(granted.token()));
    }

    void guard(Consumer<Hold> step) {
      Hold hold = lease == null ? null : Locks.holdOf(lease);
      if (hold != null) {
        step.accept(hold);
      }
    }

    private GuardedRequests.Id idOf(Lease granted) {
      return GuardedRequests.Id.ofLock(key.pid, key.name, granted.token());
    }

    private Term refuse(Throwable failure) {
      forget();
      return revoked == null ? error(failure) : TupleTerm.of(ERROR, BinaryTerm.utf8(revoked));
    }

    Duration promise(Lease held) {
      long nowNanos = System.nanoTime();
      Duration remaining = held.remaining();
      if (!remaining.isZero() || promisedNanos == null) {
        promisedNanos = nowNanos + remaining.toNanos();
      }
      return promised();
    }

    private Duration promised() {
      return Duration.ofNanos(
          promisedNanos == null ? 0 : Math.max(0, promisedNanos - System.nanoTime()));
    }

    /** A node that leaves still renews the lease, so its promise holds. */
    private void handleLost(Lease granted, String why) {
      if (!Exclusive.holds(granted) || promised().isZero()) {
        lose(why);
      }
    }

    /** Keeps the lease open, because a holder that traps exits may need time to stop. */
    private void lose(String why) {
      if (holders.get(key) == this && !lost) {
        lost = true;
        guard(Hold::tell);
        process.exit(
            TupleTerm.of(Atom.of("lock_lost"), BinaryTerm.utf8(key.name), BinaryTerm.utf8(why)));
      }
    }

    CompletionStage<Void> release() {
      forget();
      request.cancel(false);
      return lease == null ? CompletableFuture.completedFuture(null) : lease.closeAsync();
    }

    /** The process has not asked for this release, and may still save its work. */
    CompletionStage<Void> releaseButGuard() {
      guard(Hold::narrowBeyondRelease);
      return release();
    }

    private void forget() {
      if (holders.remove(key, this)) {
        watcher.demonitor(monitor);
        if (lease != null) {
          guarded.end(idOf(lease));
          byId.remove(idOf(lease));
        }
        guard(Hold::handleReleased);
        if (!lost) {
          process.unlink(key.pid);
          process.exit(Atom.of("normal"));
        }
      }
    }

    void handleDown(Term reason) {
      Lease held = lease;
      if (held == null || !reason.equals(Atom.of("noconnection"))) {
        var unused = release();
      } else {
        abandon(held);
      }
    }

    void revoke(String why) {
      Lease held = lease;
      if (held == null) {
        revoked = why;
        var unused = release();
      } else {
        lose(why);
        abandon(held);
      }
    }

    /** The holder may still run, and can count on its maximum or on the promise. */
    private void abandon(Lease held) {
      forget();
      if (!hasMaximum) {
        Runnable close =
            () -> {
              var unused = held.closeAsync();
            };
        var unused = node.eventLoop().schedule(close, promised().toNanos(), TimeUnit.NANOSECONDS);
      }
    }

    /** Another process has killed this one, and the link has told the holder. */
    @Override
    public void terminated(LocalProcess self, Term reason) {
      if (holders.get(key) == this && !lost) {
        var unused = release();
      }
    }

    /** The monitor reports the end of the holder. */
    @Override
    public void exitSignal(LocalProcess self, Pid from, Term reason) {}

    @Override
    public void message(LocalProcess self, Term message) {}
  }
}
