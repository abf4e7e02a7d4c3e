package dev.starling.swarm.internal.lock;

import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.lock.client.LockClient;
import dev.starling.core.lock.client.LockTerms;
import dev.starling.core.message.LeaseId;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.host.AcquiredLeases;
import dev.starling.swarm.internal.host.Exclusive;
import dev.starling.swarm.internal.host.Guard;
import dev.starling.swarm.internal.host.GuardedKeys;
import dev.starling.swarm.internal.host.LeaseScope;
import dev.starling.swarm.internal.host.ThreadLeases;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements {@link Lease}. A program sees it, or its {@link #handle}, only once it is granted. */
final class HeldLease implements Lease, Claim.Holder, LeaseScope.Derived, Exclusive {
  private final Locks locks;
  private final LockTerms terms;

  /** The thread that has waited for the grant; null if none has. */
  private final @Nullable Thread thread;

  private final CompletableFuture<String> lost;

  private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
  private volatile @Nullable Guard guard;

  /** Guards the thread of {@code asLock}; null for a plain lease. */
  private volatile @Nullable LeaseScope scope;

  /** Those of that scope. Belongs to its thread. */
  private @Nullable GuardedKeys keys;

  /** Guards the thread that has waited for a plain lease; otherwise null. */
  private ThreadLeases.@Nullable Hold hold;

  /** The guards of lost locks, on the thread that has asked for this one. They give way to it. */
  private final List<GuardedKeys> earlier;

  /** The plain leases of that thread, until the grant; null if it has none. */
  private @Nullable ThreadLeases earlierPlain;

  private volatile BooleanSupplier threadHasWritten;
  private volatile BooleanSupplier nodeHasRead = () -> false;

  /** Belongs to the event loop. */
  private @Nullable Claim claim;

  private @Nullable Token token;

  /** Null before the grant, and after the end. A node that leaves still renews it. */
  private @Nullable Deadline end;

  private boolean ended;
  private @Nullable CompletableFuture<@Nullable Void> closed;

  final long requestedNanos = System.nanoTime();

  /** Null unless this lease was open when its node began to stop. */
  private volatile @Nullable LeaseAtStop atStop;

  private volatile boolean hasListeners;

  /** Whether the program has ever checked this lease, or guarded writes by it. */
  private volatile boolean wasConsulted;

  /** Null if this lease ends by itself, or after the warning. */
  private volatile @Nullable Abandonment abandonment;

  HeldLease(Locks locks, LockTerms terms, @Nullable Thread thread) {
    this.locks = locks;
    this.terms = terms;
    this.thread = thread;
    this.earlier = LeaseScope.narrowOn(locks.core.shared());
    this.earlierPlain = locks.core.shared().use().acquired().ofThread();
    this.threadHasWritten =
        thread == null ? () -> false : locks.core.shared().use().watchOwnWrites();
    this.lost = new OffloadedFuture<>(locks.calls.callbacks());
  }

  CompletableFuture<Lease> acquire(long waitMillis) {
    CompletableFuture<Lease> granted = locks.openInternal();
    locks.core.input((core, now) -> {
      if (granted.isDone() || hasEnded()) {
        locks.core.afterInput(() -> granted.cancel(false));
        return;
      }
      Claim.Caller caller = locks.caller(granted, answer -> this);
      claim = core.locks().client(now).acquire(now, terms, waitMillis * 1_000_000, this, caller);
    });
    // Only now, so that a request that the gauge shows is ahead of all later ones.
    locks.waits.begin(this);
    var unused = granted.whenComplete((lease, failure) -> locks.waits.end(this));
    return granted;
  }

  boolean isOf(Locks node) {
    return locks.equals(node);
  }

  /** Only for the event loop, and after the grant. */
  LeaseId id() {
    return Objects.requireNonNull(claim).leaseId();
  }

  /** Nobody waits for the grant any more. */
  void withdraw() {
    locks.waits.end(this);
    var unused = release(false);
  }

  @Override
  public synchronized void held(Token granted, Deadline until) {
    token = granted;
    end = ended && end == null ? null : until;
    if (!ended) {
      locks.grants.add(locks.open.add(this) ? 1 : 0);
      earlier.forEach(lostLock -> lostLock.handleTaken(this));
      if (earlierPlain != null) {
        acquired().handleRetaken(earlierPlain, name());
        earlierPlain = null;
      }
      warnIfAbandoned();
    }
  }

  /** Returns the lease for a program that is to close it. */
  Lease handle() {
    LeaseHandle handle = new LeaseHandle(this);
    watch(Abandonment.of(handle));
    return handle;
  }

  /**
   * The same for the thread that has waited for it, which is guarded until any thread closes it.
   */
  synchronized Lease handleForThread() {
    Guard ofData = guard;
    if (ofData != null) {
      hold = acquired().begin(name(), ofData.writeGuard(), locks.clock);
      if (end == null) {
        acquired().lose(hold);
      }
    }
    return handle();
  }

  private AcquiredLeases acquired() {
    return locks.core.shared().use().acquired();
  }

  /** A lease with a maximum ends by itself, so a program need not close it. */
  private void watch(Abandonment next) {
    abandonment = terms.maxMillis() == 0 ? next : null;
  }

  /** Runs at each renewal, and warns once. */
  private void warnIfAbandoned() {
    Abandonment watched = abandonment;
    if (watched != null && watched.warnIfAbandoned(name())) {
      abandonment = null;
    }
  }

  @Override
  public void lost(String why) {
    if (stop()) {
      tell(why);
    }
  }

  @Override
  public void askedToFinish() {
    if (giveNotice()) {
      tell(LockClient.LEAVING);
    }
  }

  private void tell(String why) {
    if (atStop != null) {
      atStop.handleAsked();
    }
    locks.core.afterInput(() -> reportLoss(why));
  }

  @Override
  public void guards(WriteGuard writeGuard) {
    guard = new Guard(locks.core.shared(), writeGuard);
    locks.core.shared().earlyReads().handleGrant();
    nodeHasRead = locks.core.shared().use().watchReads();
    locks.core.afterInput(locks.core.shared()::dropSucceeded);
  }

  /** Guards the thread that has acquired this lease. From now on only its reads count. */
  void enterScope() {
    keys = locks.guardedKeys(name());
    scope = LeaseScope.enter(this, keys);
    watch(Abandonment.of(Thread.currentThread()));
  }

  /** Returns whether other threads may rely on this lease. */
  boolean mayBeShared() {
    return scope == null && (hasListeners || wasConsulted);
  }

  void leaveScope() {
    Objects.requireNonNull(scope).close();
  }

  /** The calling thread has learned of the loss. */
  private void narrowGuard() {
    if (isAcquiredByThisThread() && keys != null) {
      keys.narrow();
    }
  }

  @Override
  public boolean mayHaveRead() {
    return scope == null && nodeHasRead.getAsBoolean();
  }

  @Override
  public boolean hasWritten() {
    return threadHasWritten.getAsBoolean();
  }

  @Override
  public @Nullable Guard origin() {
    wasConsulted = true;
    return guard;
  }

  @Override
  public void secured(boolean safe) {
    locks.core.afterInput(() -> settle(safe));
  }

  void settle(boolean safe) {
    locks.closing.remove(this);
    outcome.complete(safe);
  }

  @Override
  public CompletionStage<Boolean> handedOver() {
    return locks.publish(outcome);
  }

  /** Returns whether writes under this closed lease may be lost. Waits until that is known. */
  boolean mayHaveLostWrites() {
    return Guard.hasWrites(this)
        && (outcome.isDone() || locks.waiting.prepare(outcome))
        && !outcome.join();
  }

  /** Ends this lease outside of an input. */
  void end(String why) {
    if (stop()) {
      reportLoss(why);
    }
  }

  private void reportLoss(String why) {
    locks.losses.increment();
    lost.complete(why);
  }

  /** Returns whether this call has ended the lease. */
  private synchronized boolean stop() {
    end = null;
    earlier.forEach(lostLock -> lostLock.handleEnded(this));
    if (hold != null) {
      acquired().lose(hold);
    }
    return giveNotice();
  }

  /** The same, but nobody else can get the lock yet. */
  private synchronized boolean giveNotice() {
    boolean first = !ended;
    ended = true;
    locks.open.remove(this);
    return first;
  }

  /** Returns the cause of a loss. */
  String whyLost() {
    return lost.getNow("its lease has run out");
  }

  boolean isAcquiredByThisThread() {
    return Thread.currentThread().equals(thread);
  }

  LeaseAtStop beginStop() {
    LeaseAtStop begun = new LeaseAtStop(this);
    atStop = begun;
    return begun;
  }

  boolean wasOpenAtStop() {
    return atStop != null;
  }

  boolean hasListeners() {
    return hasListeners;
  }

  void askToFinishIfWatched() {
    LeaseAtStop stopping = atStop;
    if (stopping != null && stopping.isWatched()) {
      locks.input((client, now) -> Objects.requireNonNull(claim).askToFinish());
    }
  }

  @Override
  public boolean delaysLeaving() {
    return atStop == null || !atStop.isOverdue();
  }

  void giveUpIfOwn() {
    if (isAcquiredByThisThread()) {
      end("this node is leaving the swarm");
      locks.input((client, now) -> client.abandon(now, Objects.requireNonNull(claim)));
    }
  }

  @Override
  public String name() {
    return terms.name();
  }

  @Override
  public synchronized Token token() {
    return Objects.requireNonNull(token);
  }

  @Override
  public boolean isCurrent() {
    boolean exclusive = isExclusive();
    if (!exclusive) {
      narrowGuard();
    }
    return exclusive && !hasEnded();
  }

  @Override
  public Duration remaining() {
    Duration left = exclusiveFor();
    return hasEnded() ? Duration.ZERO : left;
  }

  /** Unlike {@link #isCurrent}, stays true while the node leaves, and narrows no guard. */
  @Override
  public boolean isExclusive() {
    return !exclusiveFor().isZero();
  }

  private Duration exclusiveFor() {
    wasConsulted = true;
    if (atStop != null) {
      atStop.handlePolled();
    }
    synchronized (this) {
      long leftNanos = end == null ? 0 : end.leftNanos(locks.clock.get());
      if (leftNanos > 0 || !stop()) {
        return Duration.ofNanos(leftNanos);
      }
    }
    // The reader has seen the end first, and a renewal that arrives now must not undo it.
    locks.input((client, now) -> {
      String why = client.lapse(now, Objects.requireNonNull(claim));
      locks.core.afterInput(() -> reportLoss(why));
    });
    return Duration.ZERO;
  }

  @Override
  public void onLost(Consumer<String> listener) {
    Objects.requireNonNull(listener, "listener");
    hasListeners = true;
    var unused =
        lost.thenAccept(why -> {
          try {
            listener.accept(why);
          } catch (RuntimeException e) {
            Locks.LOG.log(Level.WARNING, "a listener of a lease has failed", e);
          }
        });
  }

  @Override
  public boolean extend(Duration atLeast, Duration atMost) {
    boolean extended = locks.join(extendAsync(atLeast, atMost));
    if (!extended && !isExclusive()) {
      narrowGuard();
    }
    return extended;
  }

  @Override
  public CompletableFuture<Boolean> extendAsync(Duration atLeast, Duration atMost) {
    long min = LockRequest.millis("atLeast", atLeast, 0);
    long max = LockRequest.millis("atMost", atMost, 1);
    LockRequest.checkOrder(min, max);
    abandonment = null;
    if (remaining().isZero()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> extended = locks.calls.open();
    Claim.Caller caller = locks.caller(extended, answer -> answer != null && !hasEnded());
    locks.input(
        (client, now) -> client.extend(now, Objects.requireNonNull(claim), min, max, caller));
    return extended;
  }

  private synchronized boolean hasEnded() {
    return ended;
  }

  @Override
  public CompletionStage<Void> closeAsync() {
    CompletionStage<Void> over = release(true).handle((done, failure) -> null);
    return locks.publish(over);
  }

  @Override
  public void close() {
    CompletableFuture<@Nullable Void> released = release(true);
    if (locks.waiting.prepare(released)) {
      try {
        released.join();
      } catch (RuntimeException e) {
        // The node keeps trying, or has ended.
      }
    }
  }

  private CompletableFuture<@Nullable Void> release(boolean used) {
    CompletableFuture<@Nullable Void> released;
    synchronized (this) {
      if (closed != null) {
        return closed;
      }
      if (hold != null) {
        acquired().close(hold);
        hold = null;
      }
      stop();
      released = locks.openInternal();
      closed = released;
    }
    Claim.Caller caller = locks.caller(released, answer -> null);
    locks.closing.add(this);
    boolean wrote = hasWritten();
    threadHasWritten = () -> wrote;
    BiConsumer<LockClient, Now> giveBack =
        (client, now) -> {
          if (claim == null) {
            secured(true);
            caller.done(null);
          } else {
            client.release(now, claim, used, caller);
          }
        };
    boolean runs = locks.core.shared().afterShown(() -> locks.input(giveBack));
    if (!runs) {
      settle(false);
    }
    return released;
  }

  @Override
  public String toString() {
    return "lease of " + name();
  }
}
