package dev.starling.swarm.internal.state;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.PlainWrite;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.callback.Advice;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.lock.StoreRefusals;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.InputQueue;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.loop.SharedIndex;
import dev.starling.swarm.internal.loop.SharedIndex.Draft;
import dev.starling.swarm.internal.loop.WriteFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes writes to the shared state to the core, shows them to readers meanwhile, and reports their
 * outcome.
 *
 * <p>If several calls of {@link #put} wait for the event loop, the core applies them in one step
 * (group commit). They then share the work that does not depend on the number of values: the entry
 * in the journal, the delta, and the snapshot for readers. No write ever waits for a later one.
 */
final class OverlayWrites {
  /** Maximum number of writes in a group. Limits the duration of one step of the event loop. */
  static final int MAX_GROUP = 64;

  /** What a write does if atomic calls write its key. */
  enum Route {
    /** The leader orders it, unless it is under a lease. */
    THROUGH_LEADER,
    /** It stays plain, but follows the writes of its key that wait for the leader. */
    IN_ORDER,
    /** It waits for nothing. The function of a call needs that, since later writes wait for it. */
    AT_ONCE
  }

  private final CoreAccess loop;
  private final SharedIndex index;
  private final PendingCalls calls;
  private final StoreRefusals refusals;
  private final String target;
  private final Ack ack;
  private final Duration timeout;
  private final Guards guards;

  /**
   * Creates an instance for the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   * @param target what is written, for the log
   */
  OverlayWrites(CoreAccess loop, PendingCalls calls, Locks locks, String target) {
    this(
        loop,
        loop.shared(),
        calls,
        new StoreRefusals(locks),
        target,
        Ack.LOCAL,
        Duration.ZERO,
        Guards.OF_THREAD);
  }

  private OverlayWrites(
      CoreAccess loop,
      SharedIndex index,
      PendingCalls calls,
      StoreRefusals refusals,
      String target,
      Ack ack,
      Duration timeout,
      Guards guards) {
    this.loop = loop;
    this.index = index;
    this.calls = calls;
    this.refusals = refusals;
    this.target = target;
    this.ack = ack;
    this.timeout = timeout;
    this.guards = guards;
  }

  /** Returns an instance for writes to something else. */
  OverlayWrites to(String other) {
    return new OverlayWrites(loop, index, calls, refusals, other, ack, timeout, guards);
  }

  /** Returns an instance whose writes wait for other nodes. */
  OverlayWrites withAck(Ack wanted, Duration atMost) {
    if (atMost.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException(
          "timeout: " + atMost + " is not usable; accepted: at least 1 ms");
    }
    return new OverlayWrites(
        loop, index, calls, refusals, target, Objects.requireNonNull(wanted), atMost, guards);
  }

  /** Returns an instance whose writes are also under a lease or a term. */
  OverlayWrites guardedBy(Object lease) {
    Guards all = guards.and(lease, index);
    if (lease instanceof Lease ofLock) {
      refusals.checkGuard(ofLock);
    }
    return under(all);
  }

  /** Returns an instance whose writes are under no lease. */
  OverlayWrites unguarded() {
    return under(Guards.NONE);
  }

  OverlayWrites under(Guards other) {
    return new OverlayWrites(loop, index, calls, refusals, target, ack, timeout, other);
  }

  String target() {
    return target;
  }

  Guards guards() {
    return guards;
  }

  PendingCalls calls() {
    return calls;
  }

  Ack ack() {
    return ack;
  }

  Duration timeout() {
    return timeout;
  }

  boolean waitsForOthers() {
    return ack != Ack.LOCAL;
  }

  /** A write on the core. Throws if it is invalid; otherwise reports its outcome. */
  interface Action<T> {
    @Nullable T perform(TacticalOverlay overlay, Now now, WriteCallback outcome);
  }

  /** Same as {@link #write(long, List, Action)} for a write that readers see once it is stored. */
  <T> CompletionStage<T> write(long bytes, Action<T> action) {
    return write(bytes, List.of(), action);
  }

  /**
   * Completes once the write is stored in the journal, if there is one, and enough nodes have it.
   *
   * @param bytes size of the written values
   * @param drafts what readers see until the write is stored or refused
   */
  <T> CompletionStage<T> write(long bytes, List<Draft> drafts, Action<T> action) {
    refusals.checkThread();
    Deciding.checkPlainWrite(index, () -> SharedIndex.keysOf(drafts));
    return new AnyWrite<>(bytes, drafts, action).submit();
  }

  /** The same for a counter, which the function of an update may change. */
  <T> CompletionStage<T> count(Draft draft, Action<T> action) {
    refusals.checkThread();
    Deciding.checkOutsideTransaction(index);
    return new AnyWrite<>(0, List.of(draft), action).submit();
  }

  /** Same as {@link #write(long, Action)} for an action that only looks at the staged writes. */
  <T> CompletionStage<T> read(Action<T> action) {
    return new AnyWrite<>(0, List.of(), action).submit();
  }

  /** Same as {@link #write(long, Action)} for one value. The write may become part of a group. */
  CompletionStage<Void> put(OverlayKey key, Value.Dictionary value) {
    return put(key, value, List.of());
  }

  /** Same as {@link #write} for one value. The write may become part of a group. */
  CompletionStage<Void> put(OverlayKey key, Value.Dictionary value, List<Draft> drafts) {
    return put(key, value, drafts, Route.AT_ONCE);
  }

  /** Writes one value of a key that atomic calls may write, too. */
  CompletionStage<Void> put(
      OverlayKey key, Value.Dictionary value, List<Draft> drafts, Route route) {
    return new Put(key, value, drafts, checked(key, route)).submit();
  }

  /** Same as {@link #write} for the removal of one key. */
  CompletionStage<Boolean> remove(OverlayKey key, List<Draft> drafts) {
    return remove(key, drafts, Route.AT_ONCE);
  }

  /** Removes a key that atomic calls may write, too. */
  CompletionStage<Boolean> remove(OverlayKey key, List<Draft> drafts, Route route) {
    return new Removal(key, drafts, checked(key, route)).submit();
  }

  /** Throws if the calling thread may not write that key. Returns the route that it may take. */
  private Route checked(OverlayKey key, Route wanted) {
    refusals.checkThread();
    return Deciding.checkPlainWrite(index, () -> List.of(key)) ? Route.AT_ONCE : wanted;
  }

  /** What remains of a write while it waits for other nodes. It keeps no values in memory. */
  private final class Outcome<T> implements AckCallback {
    final WriteFuture<T> written = new WriteFuture<>(calls.callbacks());

    /** Fails if the node ends first. */
    final CompletableFuture<Boolean> call = calls.open(Runnable::run);

    /** Emptied when they are dropped. */
    final List<Draft> drafts;

    volatile boolean performed;

    // Only for the loop.
    @Nullable T result;
    @Nullable Throwable failure;

    Outcome(List<Draft> drafts) {
      this.drafts = new ArrayList<>(drafts);
    }

    @Override
    public void acknowledged() {
      endAfterInput();
    }

    @Override
    public void unknown(OutcomeUnknownException why) {
      failure = failure == null ? why : failure;
      endAfterInput();
    }

    void endAfterInput() {
      loop.afterInput(this::end);
    }

    @SuppressWarnings("NullAway") // A write without a result completes with null.
    private void end() {
      if (!call.complete(true)) {
        return;
      } else if (failure == null) {
        written.complete(result);
      } else {
        fail(failure);
      }
    }

    void failIfTheNodeEnds() {
      var unused =
          call.whenComplete((done, why) -> {
            if (why != null) {
              index.drop(drafts);
              fail(performed && waitsForOthers() ? unknownSince(why.getMessage()) : why);
            }
          });
    }

    private void fail(Throwable why) {
      if (!written.isDone()) {
        index.faults().writeFailed(written, target, why);
        written.completeExceptionally(why);
      }
    }
  }

  private static OutcomeUnknownException unknownSince(@Nullable String why) {
    return new OutcomeUnknownException(
        "outcome unknown: " + why + "; the write may still reach all nodes");
  }

  /** A write that counts toward the backlog until it is stored or refused. */
  private abstract class PendingWrite<T>
      implements BiConsumer<SwarmCore, Now>, WriteCallback, Guards.Write {
    final long bytes;
    final Outcome<T> outcome;
    Guards leases = Guards.NONE;
    private boolean released;

    PendingWrite(long bytes, List<Draft> drafts) {
      this.bytes = bytes;
      this.outcome = new Outcome<>(drafts);
    }

    /** Only this method runs on the writer's thread. */
    CompletionStage<T> submit() {
      if (outcome.call.isDone()) {
        outcome.drafts.clear(); // The node is closing.
      } else {
        leases = guards.present(index, this);
        index.use().noteWrite();
        if (guards.scoped()) {
          index.use().noteRead();
        }
        loop.backlog().enter(bytes);
        BooleanSupplier isSucceeded = leases.isEmpty() ? null : leases::isSucceeded;
        if (!index.show(outcome.drafts, isSucceeded, () -> loop.input(this))) {
          loop.backlog().leave(bytes);
          calls.fail(outcome.call);
        }
      }
      outcome.failIfTheNodeEnds();
      return outcome.written;
    }

    /** See {@link Action}. */
    abstract @Nullable T perform(TacticalOverlay overlay, Now now);

    /** Returns whether the program has canceled the write, or the node has ended. */
    boolean isAbandoned() {
      return outcome.written.isDone() || outcome.call.isDone();
    }

    /** Returns why this node does not allow the write; null if it does. */
    @Nullable String refusal(SwarmCore core, Now now) {
      if (!core.peers().ownRights().contains(Right.WRITE) && core.peers().ownGrants() == null) {
        return "this node may not write: its own rights do not grant it \"write\"";
      }
      return ack == Ack.MAJORITY ? core.topology().mandate(now).quorumRefusal() : null;
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      try {
        String refusal = refusal(core, now);
        if (isAbandoned()) {
          release();
          outcome.endAfterInput();
        } else if (refusal != null) {
          refused(new OverlayException(OverlayException.Reason.NOT_ALLOWED, Advice.of(refusal)));
        } else if (!waitsForLeader(core, now)) {
          make(core, now);
        }
      } catch (Throwable e) {
        failed(e);
      }
    }

    /** Returns true if the write is now with the atomic calls, which tell how it goes on. */
    boolean waitsForLeader(SwarmCore core, Now now) {
      return false;
    }

    final void make(SwarmCore core, Now now) {
      core.overlay()
          .under(
              leases.writeGuards(now),
              leases.presumed(),
              () -> outcome.result = perform(core.overlay(), now));
      awaitAck(core, now);
    }

    void awaitAck(SwarmCore core, Now now) {
      if (waitsForOthers() && outcome.failure == null) {
        outcome.performed = true;
        core.overlay().awaitAck(now, ack, timeLeft(now), outcome);
      }
    }

    /** Returns how long it may still wait for other nodes. */
    Duration timeLeft(Now now) {
      return timeout;
    }

    @Override
    public void done() {
      release();
      if (!waitsForOthers()) {
        outcome.endAfterInput();
      }
    }

    @Override
    public void refused(OverlayException why) {
      failed(why);
    }

    void failed(Throwable why) {
      release();
      outcome.failure = why;
      outcome.endAfterInput();
    }

    private void release() {
      if (!released) {
        released = true;
        index.dropAfterInput(outcome.drafts);
        loop.backlog().leave(bytes);
      }
    }
  }

  private final class AnyWrite<T> extends PendingWrite<T> {
    private final Action<T> action;

    AnyWrite(long bytes, List<Draft> drafts, Action<T> action) {
      super(bytes, drafts);
      this.action = action;
    }

    @Override
    public List<OverlayKey> keys() {
      return SharedIndex.keysOf(outcome.drafts);
    }

    @Override
    @Nullable T perform(TacticalOverlay overlay, Now now) {
      return action.perform(overlay, now, this);
    }
  }

  /** A put or a removal of one key, which may have to wait for the leader. */
  private abstract class KeyWrite<T> extends PendingWrite<T> implements PlainWrite {
    final OverlayKey key;
    private final Route route;

    /** Null unless atomic calls write its key. */
    private @Nullable SwarmCore waitsIn;

    private long sinceNanos;

    KeyWrite(OverlayKey key, long bytes, List<Draft> drafts, Route route) {
      super(bytes, drafts);
      this.key = key;
      this.route = route;
    }

    /** Returns the result of a write that the leader has made. */
    abstract @Nullable T resultOf(boolean existed);

    @Override
    public OverlayKey key() {
      return key;
    }

    @Override
    public List<OverlayKey> keys() {
      return List.of(key);
    }

    @Override
    public boolean staysPlain() {
      return route != Route.THROUGH_LEADER || !leases.isEmpty();
    }

    final boolean mayWait(SwarmCore core) {
      return route != Route.AT_ONCE && core.atomics().writes(key);
    }

    @Override
    boolean waitsForLeader(SwarmCore core, Now now) {
      if (!mayWait(core)) {
        return false;
      }
      waitsIn = core;
      sinceNanos = now.nanos();
      boolean taken = core.atomics().client(now).plainWrites().take(now, this);
      outcome.performed |= taken;
      return taken;
    }

    @Override
    Duration timeLeft(Now now) {
      return waitsIn == null ? timeout : Duration.ofNanos(Math.max(1, leftNanos(now)));
    }

    private long leftNanos(Now now) {
      return TimeUnit.NANOSECONDS.convert(timeout) - (now.nanos() - sinceNanos);
    }

    /** As any write, it goes on after its timeout. */
    @Override
    public long stillWaits(Now now) {
      if (!waitsForOthers() || outcome.failure != null) {
        return Long.MAX_VALUE;
      } else if (leftNanos(now) <= 0) {
        outcome.unknown(
            unknownSince(
                "atomic calls write this key, and the leader has not ordered the write within "
                    + timeout.toMillis()
                    + " ms"));
      }
      return leftNanos(now);
    }

    @Override
    public void counted(Now now, boolean existed, VersionVector written) {
      SwarmCore core = Objects.requireNonNull(waitsIn);
      outcome.result = resultOf(existed);
      done();
      if (ack == Ack.MAJORITY && core.topology().mandate(now).hasVoters()) {
        awaitAck(core, now); // As any write, it also confirms the earlier ones of its node.
      } else if (waitsForOthers() && outcome.failure == null) {
        core.overlay().stamped().awaitResult(now, ack, timeLeft(now), written, outcome);
      }
    }

    @Override
    public void makePlain(Now now) {
      try {
        make(Objects.requireNonNull(waitsIn), now);
      } catch (RuntimeException e) {
        failed(e);
      }
    }
  }

  private final class Removal extends KeyWrite<Boolean> {
    Removal(OverlayKey key, List<Draft> drafts, Route route) {
      super(key, 0, drafts, route);
    }

    @Override
    public Value.@Nullable Dictionary value() {
      return null;
    }

    @Override
    Boolean resultOf(boolean existed) {
      return existed;
    }

    @Override
    Boolean perform(TacticalOverlay overlay, Now now) {
      return overlay.remove(now, key.kind(), key.id(), this);
    }
  }

  /** A write of one value. Takes the writes behind it in the queue into a group. */
  private final class Put extends KeyWrite<Void> implements InputQueue.Mergeable {
    private final Value.Dictionary value;
    private @Nullable Group group;

    Put(OverlayKey key, Value.Dictionary value, List<Draft> drafts, Route route) {
      super(key, value.heapBytes(), drafts, route);
      this.value = value;
    }

    @Override
    public Value.Dictionary value() {
      return value;
    }

    @Override
    @Nullable Void resultOf(boolean existed) {
      return null;
    }

    @Override
    public boolean merge(Object next) {
      if (!(next instanceof Put put) || !put.leases.isSameAs(leases)) {
        return false;
      }
      if (group == null) {
        group = new Group(this);
      }
      return group.add(put);
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      Group all = group;
      group = null;
      if (all == null) {
        super.accept(core, now);
      } else if (!all.tryToWrite(core, now)) {
        all.puts.forEach(put -> put.accept(core, now));
      }
    }

    @Override
    @Nullable Void perform(TacticalOverlay overlay, Now now) {
      overlay.put(now, key.kind(), key.id(), value, this);
      return null;
    }
  }

  /** Consecutive writes with different keys, so that listeners still receive each value. */
  private static final class Group implements WriteCallback {
    private final List<Put> puts = new ArrayList<>();
    private final Map<OverlayKey, Value.Dictionary> values = new LinkedHashMap<>();

    Group(Put first) {
      add(first);
    }

    /** Returns false if the group is full or has that key already. */
    boolean add(Put put) {
      return puts.size() < MAX_GROUP
          && values.putIfAbsent(put.key, put.value) == null
          && puts.add(put);
    }

    /**
     * Applies all writes or none. Returns false if one of them was canceled, is not accepted or may
     * wait. The caller then applies them one by one, so that each gets its own outcome.
     */
    boolean tryToWrite(SwarmCore core, Now now) {
      for (Put put : puts) {
        if (put.isAbandoned() || put.refusal(core, now) != null || put.mayWait(core)) {
          return false;
        }
      }
      try {
        core.overlay()
            .under(
                puts.get(0).leases.writeGuards(now),
                puts.get(0).leases.presumed(),
                () -> core.overlay().putAll(now, values, this));
        puts.forEach(put -> put.awaitAck(core, now));
      } catch (OverlayException notAccepted) {
        return false;
      } catch (Throwable e) {
        puts.forEach(put -> put.failed(e));
      }
      return true;
    }

    @Override
    public void done() {
      for (Put put : puts) {
        put.done();
      }
    }

    @Override
    public void refused(OverlayException why) {
      puts.forEach(put -> put.failed(why));
    }
  }
}
