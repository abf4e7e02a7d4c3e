package dev.starling.swarm.internal.lock;

import dev.starling.core.SwarmCore;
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
import dev.starling.swarm.internal.guard.Client;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.Hold;
import dev.starling.swarm.internal.guard.LeaseScope;
import dev.starling.swarm.internal.host.Exclusive;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements {@link Lease}. A program sees it, or its {@link #handle}, only once it is granted. */
final class HeldLease implements Lease, Claim.Holder, LeaseScope.Derived, Exclusive {
  /** A release waits so long for the calls under its lease, which is their usual wait. */
  private static final Duration CALLS_WAIT = Duration.ofSeconds(30);

  /** How the program holds a lease. That decides when its guard narrows. */
  private enum Form {
    /** At its end if the program need not close it; otherwise when any thread sees the loss. */
    LEASE,
    /** When the thread of {@code asLock} sees the loss. */
    THREAD_LOCK,
    /** When the server of the {@link Client} says so. */
    CLIENT
  }

  private final Locks locks;
  private final LockTerms terms;

  /** The thread that has waited for the grant; null if none has. */
  private final @Nullable Thread thread;

  private final CompletableFuture<String> lost;

  private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
  private volatile @Nullable Guard guard;

  private volatile Form form = Form.LEASE;

  /** Null until the program gets the lease, and if that matters to no guard. */
  private volatile @Nullable Hold hold;

  private volatile boolean hasMaximum;
  private volatile boolean disowned;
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
    this.hasMaximum = terms.maxMillis() > 0;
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
      if (hold != null) {
        hold.handleEnd(until);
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
  Lease handleForThread() {
    beginHold(Form.LEASE, Thread.currentThread(), /* guardsCaller= */ true);
    return handle();
  }

  /** Guards the thread that has waited for this lease. From now on only its reads count. */
  void becomeThreadLock() {
    beginHold(Form.THREAD_LOCK, Thread.currentThread(), /* guardsCaller= */ true);
    watch(Abandonment.of(Thread.currentThread()));
  }

  /** The lease is granted, and no thread has waited for it. A client has. */
  void becomeAsync(Object caller) {
    boolean isClient = caller instanceof Client;
    beginHold(isClient ? Form.CLIENT : Form.LEASE, caller, isClient);
  }

  private synchronized void beginHold(Form how, Object caller, boolean guardsCaller) {
    form = how;
    Hold begun = closed == null ? locks.guards().begin(caller, new Guarded(), guardsCaller) : null;
    hold = begun;
    if (begun != null && end != null) {
      begun.handleEnd(end);
    }
    loseHoldIfEnded();
  }

  /** A lease without a maximum or a listener must be closed, so its thread is still at work. */
  private synchronized void loseHoldIfEnded() {
    if (hold == null || end != null) {
      return;
    } else if (form == Form.LEASE && (hasMaximum || hasListeners)) {
      hold.narrow();
    } else {
      hold.lose();
    }
  }

  @Nullable Hold hold() {
    return hold;
  }

  /** This lease as its {@link Hold} sees it. */
  private final class Guarded implements Hold.Source {
    @Override
    public String name() {
      return terms.name();
    }

    @Override
    public @Nullable WriteGuard writeGuard() {
      Guard ofData = guard;
      return ofData == null ? null : ofData.writeGuard();
    }

    @Override
    public void checkEnd() {
      var _ = timeLeft();
    }

    @Override
    public Now now() {
      return locks.clock.get();
    }

    @Override
    public void after(Duration delay, Runnable task) {
      locks.core.after(delay, task);
    }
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

  @Override
  public void disowned() {
    disowned = true;
  }

  boolean mayOwnEntries() {
    return isExclusive() && !disowned;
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

  /** Returns whether other threads may rely on this lease. */
  boolean mayBeShared() {
    return form != Form.THREAD_LOCK && (hasListeners || wasConsulted);
  }

  /** The calling thread has learned of the loss. */
  private void narrowGuard() {
    Hold own = hold;
    if (own != null && (form == Form.LEASE || isAcquiredByThisThread())) {
      own.narrow();
    }
  }

  @Override
  public boolean mayHaveRead() {
    return form != Form.THREAD_LOCK && nodeHasRead.getAsBoolean();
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
    loseHoldIfEnded();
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
    return timeLeft();
  }

  private Duration timeLeft() {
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
    loseHoldIfEnded();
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
    hasMaximum = true;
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
    boolean isFirst = !isClosed();
    CompletionStage<Void> over =
        release(true)
            .handle((done, failure) -> isFirst && Guard.hasWrites(this))
            .thenCompose(wrote -> wrote ? outcome : CompletableFuture.completedFuture(true))
            .thenAccept(safe -> {
              if (!safe) {
                throw Locks.notHandedOver(this);
              }
            });
    return locks.publish(over);
  }

  @Override
  public void close() {
    boolean isFirst = !isClosed();
    closeQuietly();
    if (isFirst && mayHaveLostWrites()) {
      throw Locks.notHandedOver(this);
    }
  }

  private synchronized boolean isClosed() {
    return closed != null;
  }

  void closeQuietly() {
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
        hold.handleReleased();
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
    BiConsumer<SwarmCore, Now> afterWrites =
        (core, now) -> {
          if (guard == null) {
            giveBack.accept(core.locks().client(now), now);
          } else {
            core.atomics()
                .afterPlainWrites(now, at -> giveBack.accept(core.locks().client(at), at));
          }
        };
    afterCalls(() -> {
      if (!locks.core.shared().afterShown(() -> locks.core.input(afterWrites))) {
        settle(false);
      }
    });
    return released;
  }

  /** The wait has a limit, since the function of a call may itself wait for the release. */
  private void afterCalls(Runnable next) {
    Guard ofData = guard;
    if (ofData == null) {
      next.run();
      return;
    }
    CompletableFuture<?> calls = locks.core.shared().use().calls().under(ofData.writeGuard());
    var _ = calls.whenComplete((_, _) -> next.run());
    if (!calls.isDone()) {
      locks.core.after(CALLS_WAIT, () -> calls.complete(null));
    }
  }

  @Override
  public String toString() {
    return "lease of " + name();
  }
}
