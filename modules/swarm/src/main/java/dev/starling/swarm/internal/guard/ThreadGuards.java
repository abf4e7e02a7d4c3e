package dev.starling.swarm.internal.guard;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.lock.client.Deadline;
import dev.starling.core.overlay.store.GuardGroup;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ThreadRecord}s of one node. It has none while no lease with shared data is open. They
 * are no thread-local values, through which a lease that nobody closes would keep its node in
 * memory for as long as its thread lives. Thread-safe.
 */
public final class ThreadGuards {
  /** As many as a node can hold. Beyond that, the oldest lost lease stops guarding. */
  private static final int MAX_LOST = 4_096;

  /** The threads share this many reads, and forget older ones. */
  private static final int MAX_READS = 65_536;

  private static final int MIN_READS_OF_THREAD = 16;
  private static final int MAX_READS_OF_THREAD = 1_024;

  /** From this number on, the records of ended threads and of clients without a lease go. */
  private static final int MIN_CROWD = 256;

  /**
   * The leases that a write has from its thread.
   *
   * @param lasting null if there are none
   * @param presumed whether the lost ones are those of other threads, for which it seems to work
   */
  public record Leases(@Nullable GuardGroup lasting, List<WriteGuard> lost, boolean presumed) {}

  /** No lease ends before this time. */
  private record Look(Deadline due, Hold.Source clock) {}

  private volatile @Nullable Map<Object, ThreadRecord> records;
  private volatile int crowd = MIN_CROWD;
  private volatile long tick;
  private volatile @Nullable Look nextLook;
  private volatile boolean anyLost;

  // Only those with shared data.
  private final Set<Hold> lasting = new LinkedHashSet<>();
  private final SequencedSet<Hold> lost = new LinkedHashSet<>();

  private final Set<ThreadRecord> losers = new LinkedHashSet<>();

  /**
   * A lease is granted. Returns null if it matters to no guard.
   *
   * @param caller the thread or {@link Client} that has asked for it
   * @param guardsCaller whether that goes on to work under it
   */
  public synchronized @Nullable Hold begin(Object caller, Hold.Source lease, boolean guardsCaller) {
    end(caller, lease.name());
    boolean hasData = lease.writeGuard() != null;
    ThreadRecord known = find(caller);
    if (caller.equals(Client.ANONYMOUS) || !(hasData || (known != null && known.hasHolds()))) {
      return null;
    }
    Map<Object, ThreadRecord> all = records;
    if (all == null) {
      all = new ConcurrentHashMap<>();
      records = all;
    }
    ThreadRecord owner = all.computeIfAbsent(caller, ThreadRecord::new);
    Hold hold = new Hold(this, lease, owner, guardsCaller && hasData);
    owner.add(hold);
    if (hasData) {
      lasting.add(hold);
    }
    return hold;
  }

  /** Ends the guard that a thread or a {@link Client} has of a lock, if there is one. */
  public void end(Object caller, String lock) {
    ThreadRecord own = find(caller);
    Hold hold = own == null ? null : own.holdOf(lock);
    if (hold != null) {
      hold.close();
    }
  }

  synchronized long nextTick() {
    long next = tick + 1;
    tick = next;
    return next;
  }

  synchronized void handleLost(Hold hold) {
    if (!lasting.remove(hold)) {
      hold.close();
      return;
    }
    lost.add(hold);
    anyLost = true;
    if (hold.guardsOwner) {
      losers.add(hold.owner);
    }
    if (lost.size() > MAX_LOST) {
      lost.getFirst().close();
    }
  }

  synchronized void remove(Hold hold) {
    lasting.remove(hold);
    lost.remove(hold);
    anyLost = !lost.isEmpty();
    if (!hold.owner.hasLostHolds()) {
      losers.remove(hold.owner);
    }
    if (lasting.isEmpty() && lost.isEmpty()) {
      records = null;
      nextLook = null;
    }
  }

  private @Nullable ThreadRecord find(Object caller) {
    Map<Object, ThreadRecord> all = records;
    return all == null ? null : all.get(caller);
  }

  /** Returns whether a lease is open, so that the keys of reads and writes count. */
  public boolean isActive() {
    return records != null;
  }

  /** The caller touches shared data. Returns {@link #isActive}. */
  public boolean markUsed() {
    if (!isActive()) {
      return false;
    }
    ThreadRecord own = find(Client.orThread());
    if (own != null) {
      own.markUsed();
    }
    return true;
  }

  /** Returns whether all writes of the caller are under a lock. */
  public boolean guardsAllWrites() {
    ThreadRecord own = find(Client.orThread());
    return own != null && own.guardsAllWrites();
  }

  /** The caller uses a key for a write or an atomic call. */
  public void use(OverlayKey key) {
    ThreadRecord own = find(Client.orThread());
    if (own != null) {
      own.use(key, tick);
    }
  }

  /** The caller sees the value of a key, or its absence. */
  public void read(OverlayKey key) {
    ThreadRecord own = ofReader();
    if (own != null) {
      own.read(key, tick, mostReads());
    }
  }

  /** The caller lists or counts the keys with a prefix. */
  public void readRange(OverlayKind kind, String prefix) {
    ThreadRecord own = ofReader();
    if (own != null) {
      own.readRange(kind, prefix, tick, mostReads());
    }
  }

  private @Nullable ThreadRecord ofReader() {
    Map<Object, ThreadRecord> all = records;
    if (all == null) {
      return null;
    }
    Object caller = Client.orThread();
    ThreadRecord own = all.get(caller);
    if (own == null && all.size() >= crowd) {
      dropIdle(all);
    }
    return own == null ? all.computeIfAbsent(caller, ThreadRecord::new) : own;
  }

  private synchronized void dropIdle(Map<Object, ThreadRecord> all) {
    all.values()
        .removeIf(it -> !it.hasHolds() && !(it.caller instanceof Thread own && own.isAlive()));
    crowd = Math.max(MIN_CROWD, 2 * all.size());
  }

  private int mostReads() {
    Map<Object, ThreadRecord> all = records;
    int threads = all == null ? 1 : Math.max(1, all.size());
    return Math.clamp(MAX_READS / threads, MIN_READS_OF_THREAD, MAX_READS_OF_THREAD);
  }

  /**
   * Notes a write of the caller, and returns its leases.
   *
   * @param named the leases that it has from a view or a scope
   * @param isPlain false for an atomic call, which rests on no earlier read
   */
  public Leases write(List<OverlayKey> keys, List<WriteGuard> named, boolean isPlain) {
    Object caller = Client.orThread();
    ThreadRecord own = find(caller);
    GuardGroup group = null;
    List<Hold> holds = List.of();
    if (own != null) {
      keys.forEach(key -> own.use(key, tick));
      // In this order, a lease that is lost meanwhile counts twice instead of not at all.
      group = own.lasting();
      holds = own.lostFor(keys, named);
    }
    boolean mayBeWorker = isPlain && named.isEmpty() && group == null && holds.isEmpty();
    if (mayBeWorker) {
      noticeEnds();
      holds = anyLost ? lostForWorker(caller, own, keys) : List.of();
    }
    if (own != null && holds.isEmpty()) {
      keys.forEach(key -> own.useUpRead(key, mostReads()));
    }
    return new Leases(
        group,
        holds.isEmpty() ? List.of() : holds.stream().map(ThreadRecord::writeGuardOf).toList(),
        mayBeWorker && !holds.isEmpty());
  }

  private synchronized List<Hold> lostForWorker(
      Object caller, @Nullable ThreadRecord own, List<OverlayKey> keys) {
    Set<Hold> found = new LinkedHashSet<>();
    for (OverlayKey key : keys) {
      losers.forEach(holder -> found.addAll(holder.lostAfterUseOf(key)));
      long readTick = own == null ? 0 : own.readTick(key);
      for (Hold hold : lost.reversed()) {
        if (readTick == 0 || hold.lostTick() <= readTick) {
          break;
        } else if (hold.firstTick <= readTick) {
          found.add(hold);
        }
      }
    }
    found.removeIf(hold ->
        !hold.owner.isOfSameProgram(caller)
            || (hold.guardsOwner && hold.owner.equals(own))
            || (own != null && own.hasLeaseAfter(hold.lostTick())));
    return List.copyOf(found);
  }

  /** After a suspension, a worker can write before the event loop has seen a lease run out. */
  private void noticeEnds() {
    Look look = nextLook;
    if (look == null || look.due.leftNanos(look.clock.now()) > 0) {
      return;
    }
    List<Hold> all;
    synchronized (this) {
      all = new ArrayList<>(lasting);
    }
    all.forEach(hold -> hold.lease.checkEnd());
    synchronized (this) {
      nextLook = null;
      lasting.forEach(this::lookAt);
    }
  }

  synchronized void lookAt(Hold hold) {
    Deadline end = hold.end;
    if (end != null && lasting.contains(hold)) {
      Look look = nextLook;
      Now now = hold.lease.now();
      if (look == null || end.leftNanos(now) < look.due.leftNanos(now)) {
        nextLook = new Look(end, hold.lease);
      }
    }
  }
}
