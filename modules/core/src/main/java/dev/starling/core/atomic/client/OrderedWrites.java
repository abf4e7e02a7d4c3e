package dev.starling.core.atomic.client;

import dev.starling.core.api.Commander;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.AtomicCall.Phase;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.LeaseId;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.store.OwnedEntries;
import dev.starling.core.port.Now;
import dev.starling.core.quorum.CommanderLink;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Mandate;
import dev.starling.core.value.Owner;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes the plain writes of keys that atomic calls write through the leader, since the next such
 * call would otherwise undo them. The writes of a key that wait together share one call.
 *
 * <p><b>Invariant: the writes of a key end in their order, and no later call of that key begins
 * before.</b> So this node can still make a write itself, if the leader does not. A call that has
 * left by then stays open, since the leader may make it late, and so hide the writes after it.
 */
public final class OrderedWrites {
  /** While the open calls take more, a write of a further key stays plain. */
  private static final long MAX_BYTES = 4 << 20;

  /** What a call takes besides its first value. The adapter bounds the writes that join it. */
  private static final long CALL_BYTES = 1 << 10;

  /** How long a write waits for the functions of other calls, as long as an update does. */
  private static final long WAIT_NANOS = 30_000_000_000L;

  /** The same while a release waits for it, which such a function may wait for in turn. */
  private static final long AWAITED_NANOS = 5_000_000_000L;

  private static final long MIN_CHECK_NANOS = 10_000_000;
  private static final long MAX_CHECK_NANOS = 250_000_000;

  private final AtomicClient client;
  private final CommanderLink link;
  private final Mandate mandate;
  private final StampedWrites store;
  private final TacticalOverlay overlay;
  private final Map<OverlayKey, Deque<Run>> open = new LinkedHashMap<>();

  /** The open runs of all keys, the oldest first. */
  private final SequencedSet<Run> byAge = new LinkedHashSet<>();

  /** Waits for the runs up to a number. */
  private record Waiter(long lastRun, Runnable task) {}

  private final Deque<Waiter> waiters = new ArrayDeque<>(0);
  private long runCount;

  /** The calls that the leader may still make, although this node has made their writes. */
  private final Map<OverlayKey, Run> late = new LinkedHashMap<>();

  private final Alarm check = new Alarm();
  private long bytes;

  /** When this node was last seen to reach a leader. */
  private long reachedNanos;

  OrderedWrites(AtomicClient client, CommanderLink link, TacticalOverlay overlay) {
    this.client = client;
    this.link = link;
    this.mandate = link.mandate;
    this.store = overlay.stamped();
    this.overlay = overlay;
  }

  /**
   * Takes a write of a key that atomic calls write. Returns false if the caller must make it now.
   *
   * @throws OverlayException if its value is not accepted
   */
  public boolean take(Now now, PlainWrite write) {
    Deque<Run> runs = open.get(write.key());
    if (runs == null && !mayBegin(now, write)) {
      boolean follows = late.containsKey(write.key());
      if (follows) {
        makePlain(now, write);
      }
      return follows;
    }
    Value.Dictionary value = write.value();
    if (value != null) {
      store.checkValue(write.key(), value);
    }
    check.setWithin(now, Math.min(write.stillWaits(now), MAX_CHECK_NANOS));
    if (runs != null && runs.getLast().takes(write)) {
      runs.getLast().writes.add(write);
      return true;
    }
    Run run = new Run(now, write);
    open.computeIfAbsent(write.key(), _ -> new ArrayDeque<>(2)).add(run);
    byAge.add(run);
    bytes += run.heldBytes;
    if (runs == null) {
      reachedNanos = now.nanos();
      client.attempt(now, run, WAIT_NANOS, run.decide(ownCopy(write.key())));
      holdLaterCalls(write.key());
    } else if (!write.staysPlain()) {
      client.request(now, run, WAIT_NANOS, true);
    }
    return true;
  }

  /** This node refuses some writes itself, and need not wait for the leader to do so. */
  private boolean mayBegin(Now now, PlainWrite write) {
    return !write.staysPlain()
        && bytes < MAX_BYTES
        && reachesLeader()
        && mandate.lockRefusal() == null
        && !mandate.followsStore()
        && store.refusal(now) == null
        && ownerAgainst(write, ownCopy(write.key())) == null;
  }

  private Value.@Nullable Dictionary ownCopy(OverlayKey key) {
    var latest = store.latest(key);
    return latest == null ? null : latest.value();
  }

  private boolean reachesLeader() {
    Commander leader = mandate.leader();
    return leader != null
        && link.reaches(leader)
        && (mandate.isSelf(leader.node()) || mandate.hears(leader.node()));
  }

  /** Returns the owner that a put would take from its entry; null if it may be made. */
  private static @Nullable Owner ownerAgainst(PlainWrite write, Value.@Nullable Dictionary entry) {
    return write.value() == null ? null : Owner.of(entry);
  }

  /** Returns whether a write of this key has yet to end. */
  boolean isOpen(OverlayKey key) {
    return open.containsKey(key) || late.containsKey(key);
  }

  /** Runs a task once the present writes have ended. Returns false instead if there are none. */
  public boolean awaitPresent(Runnable task) {
    return !byAge.isEmpty() && waiters.add(new Waiter(runCount, task));
  }

  /**
   * Gives up the leader if no election has brought one in time. A node that leaves gives each write
   * only a moment, since it must still hand that over. So does a flood of writes to one key, which
   * would fill the backlog that all writers share.
   */
  void advance(Now now, boolean leaving) {
    if (!check.take(now) || open.isEmpty()) {
      return;
    }
    boolean lacksLeader = hasLostLeader(now);
    long untilNanos = MAX_CHECK_NANOS;
    long joinedBytes = 0;
    for (Run run : byAge) {
      for (PlainWrite write : run.writes) {
        untilNanos = Math.min(untilNanos, write.stillWaits(now));
      }
      joinedBytes += (run.writes.size() - 1) * run.heldBytes;
    }
    for (Run run : List.copyOf(byAge)) {
      boolean hurries = leaving || (joinedBytes > MAX_BYTES && isRewritten(run.key));
      long ageNanos = now.nanos() - run.beganNanos;
      if (lacksLeader
          || (hurries && ageNanos > AtomicClient.MOMENT_NANOS)
          || (!waiters.isEmpty() && ageNanos > AWAITED_NANOS)) {
        run.giveUp(now);
      }
    }
    check.setWithin(now, Math.max(untilNanos, MIN_CHECK_NANOS));
  }

  private boolean isRewritten(OverlayKey key) {
    Deque<Run> runs = Objects.requireNonNull(open.get(key));
    return runs.size() > 1 || runs.getFirst().writes.size() > 1;
  }

  /** Counts from the leader's last byte, since this node notices a silence only seconds later. */
  private boolean hasLostLeader(Now now) {
    if (reachesLeader()) {
      String leader = Objects.requireNonNull(mandate.leader()).node();
      reachedNanos =
          now.nanos() - (mandate.isSelf(leader) ? 0 : overlay.copies().silentNanos(leader));
      return false;
    }
    return now.nanos() - reachedNanos > 3 * mandate.leaseNanos() / 2 || mandate.isHopeless();
  }

  long untilNextNanos(Now now) {
    return open.isEmpty() ? Long.MAX_VALUE : check.untilNanos(now);
  }

  /** This node ends, so it makes all open writes itself, and waits for no answer. */
  public void makeAllPlain(Now now) {
    List.copyOf(byAge).forEach(run -> run.giveUp(now));
    List.copyOf(open.keySet()).forEach(key -> endInOrder(now, key));
    List.copyOf(late.values()).forEach(run -> run.abandon(now));
  }

  private void endInOrder(Now now, OverlayKey key) {
    Run earlier = late.get(key);
    if (earlier != null && !earlier.isWithClient()) {
      late.remove(key);
      earlier.undoIfOnTop(now);
    }
    Deque<Run> runs = open.get(key);
    while (runs != null && !runs.isEmpty() && !runs.getFirst().awaitsLeader()) {
      Run run = runs.removeFirst();
      byAge.remove(run);
      bytes -= run.heldBytes;
      if (run.isWithClient()) {
        late.put(key, run);
      }
      run.endWrites(now);
    }
    if (runs != null && runs.isEmpty()) {
      open.remove(key);
    }
    holdLaterCalls(key);
    while (!waiters.isEmpty()
        && (byAge.isEmpty() || byAge.getFirst().number > waiters.getFirst().lastRun)) {
      waiters.removeFirst().task.run();
    }
  }

  private void holdLaterCalls(OverlayKey key) {
    Deque<Run> runs = open.get(key);
    Run first = late.getOrDefault(key, runs == null ? null : runs.getFirst());
    client.holdCallsAfter(key, first == null ? Long.MAX_VALUE : first.id);
  }

  private void makePlain(Now now, PlainWrite write) {
    write.makePlain(now);
    Run earlier = late.get(write.key());
    if (earlier != null) {
      earlier.madeHere = ownCopy(write.key());
    }
  }

  /** Consecutive writes of one key, of which the leader gets only the result. */
  private final class Run extends AtomicCall {
    final List<PlainWrite> writes = new ArrayList<>(1);
    final long number = ++runCount;
    final long beganNanos;
    final long heldBytes;

    /** The entry before the first write, by the last decision. */
    private Value.@Nullable Dictionary before;

    private boolean counts;

    /** While it is late, the entry after the last write of this node. */
    private Value.@Nullable Dictionary madeHere;

    Run(Now now, PlainWrite first) {
      super(first.key(), Mode.ORDERED);
      this.beganNanos = now.nanos();
      this.heldBytes = CALL_BYTES + AtomicMessage.bytesOf(first.value());
      writes.add(first);
    }

    /** A run of writes that stay plain is never given to the client. */
    boolean isWithClient() {
      return phase() != Phase.NEW && phase() != Phase.ENDED;
    }

    boolean awaitsLeader() {
      return isWithClient() && !withdrawn;
    }

    boolean takes(PlainWrite next) {
      return next.staysPlain() ? !counts && !awaitsLeader() : client.waitsLast(this);
    }

    Decision decide(Value.@Nullable Dictionary present) {
      before = present;
      Value.Dictionary entry = present;
      boolean changes = false;
      for (PlainWrite write : writes) {
        if (ownerAgainst(write, entry) == null) {
          entry = write.value();
          changes = true;
        }
      }
      Value.Dictionary change = entry == null && present != null ? AtomicMessage.REMOVAL : entry;
      return new Decision(present, changes ? change : null, false);
    }

    void endWrites(Now now) {
      if (!counts) {
        writes.forEach(write -> makePlain(now, write));
        writes.clear();
        return;
      }
      Value.Dictionary entry = before;
      for (PlainWrite write : writes) {
        Owner owner = ownerAgainst(write, entry);
        if (owner == null) {
          write.counted(now, entry != null, written);
          entry = write.value();
        } else {
          write.refused(OwnedEntries.refusalOfPut(owner));
        }
      }
    }

    /** Its writes no longer wait. If it has left this node, it waits for the answer alone. */
    void giveUp(Now now) {
      if (awaitsLeader()) {
        client.cancel(now, this, unanswered());
        client.later(then -> endInOrder(then, key));
      }
    }

    void abandon(Now now) {
      if (isWithClient()) {
        client.fail(now, this, unanswered());
      }
    }

    private static LockException unanswered() {
      return new LockException(LockException.Reason.UNAVAILABLE, "no leader has answered");
    }

    /** Repeats the last write of this node if the late result of this call hides that. */
    void undoIfOnTop(Now now) {
      Value.Dictionary shown = ownCopy(key);
      if (!counts
          || shown == null
          || !shown.equals(Objects.requireNonNull(decision).value())
          || shown.equals(madeHere)) {
        return;
      }
      try {
        if (madeHere == null) {
          overlay.remove(now, key.kind(), key.id());
        } else {
          overlay.put(now, key.kind(), key.id(), madeHere);
        }
      } catch (OverlayException _) {
        // The disk has failed, or the store is full. The node reports either as a problem.
      }
    }

    @Override
    protected @Nullable RuntimeException refusal(Now now) {
      return null;
    }

    @Override
    protected List<LeaseId> leases(Now now) {
      return List.of();
    }

    @Override
    protected void granted(Value.@Nullable Dictionary present) {
      client.later(now -> client.commit(now, this, decide(present)));
    }

    @Override
    protected boolean takeTurnBack() {
      return false;
    }

    @Override
    protected void done(Now now, VersionVector result) {
      counts = true;
      client.later(then -> endInOrder(then, key));
    }

    @Override
    protected void failed(RuntimeException why) {
      client.later(then -> endInOrder(then, key));
    }
  }
}
