package dev.starling.swarm.internal.host;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.overlay.store.GuardGroup;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one thread has got from {@code acquire} or {@code tryAcquire} on one node, and
 * that nobody has closed.
 *
 * <p>Those that last guard all writes of the thread. A program need not close a lease, and its
 * thread may long have returned to a pool. So a lost one guards only the keys that the thread has
 * used while it lasted, and only for a minute.
 *
 * <p>No read or write may cost more for each lease that lasts. So all share one record of the keys,
 * in which time is counted in <b>ticks</b>: one for each lease that begins or is lost.
 *
 * <p>Thread-safe, since any thread can end a lease. Only {@link AcquiredLeases} changes the leases.
 */
public final class ThreadLeases {
  /** One lease of a thread. Guarded by the monitor of its {@code owner}. */
  public static final class Hold {
    final ThreadLeases owner;
    private final String lock;
    private final WriteGuard writeGuard;
    private final long firstTick;
    private long lostTick;
    private long lostNanos;
    private boolean over;

    private Hold(ThreadLeases owner, String lock, WriteGuard writeGuard, long firstTick) {
      this.owner = owner;
      this.lock = lock;
      this.writeGuard = writeGuard;
      this.firstTick = firstTick;
    }
  }

  /**
   * The last use of a key.
   *
   * @param earlier the leases that were lost by then, and under which the key was used
   */
  private record Use(long tick, List<Hold> earlier) {}

  final Thread thread = Thread.currentThread();
  private final Supplier<Now> clock;
  private final Deque<Hold> lasting = new ArrayDeque<>(1);

  /** In the order of their losses. */
  private final Deque<Hold> lost = new ArrayDeque<>(0);

  private final UsedKeys<Use> keys = new UsedKeys<>(this::merge);
  private Use present = new Use(0, List.of());

  /** That of the leases that last; null until a write needs it. */
  private @Nullable GuardGroup group;

  ThreadLeases(Supplier<Now> clock) {
    this.clock = clock;
  }

  synchronized Hold begin(String lock, WriteGuard writeGuard) {
    Hold hold = new Hold(this, lock, writeGuard, tick());
    lasting.add(hold);
    group = null;
    return hold;
  }

  /** Returns false if the lease was lost or closed before. */
  synchronized boolean lose(Hold hold) {
    if (!lasting.remove(hold)) {
      return false;
    }
    group = null;
    hold.lostTick = tick();
    hold.lostNanos = clock.get().nanos();
    return lost.add(hold);
  }

  /** Returns whether no lease is left. */
  synchronized boolean end(Hold hold) {
    hold.over = true;
    if (hold.lostTick != 0) {
      lost.remove(hold);
    } else if (lasting.removeLastOccurrence(hold)) {
      group = null;
    }
    return lasting.isEmpty() && lost.isEmpty();
  }

  private long tick() {
    present = new Use(present.tick + 1, List.of());
    return present.tick;
  }

  synchronized @Nullable Hold lostOf(String lock) {
    return lost.stream().filter(hold -> hold.lock.equals(lock)).findAny().orElse(null);
  }

  /** Returns whether the minute of a lost lease is over. */
  synchronized boolean hasExpired(Hold hold) {
    return clock.get().nanos() - hold.lostNanos >= GuardedKeys.NARROW_NANOS;
  }

  /** Returns whether a lease lasts, so that the keys of the thread count. */
  public synchronized boolean holdsAny() {
    return !lasting.isEmpty();
  }

  /** The thread reads or writes a key, which need not exist. */
  public synchronized void add(OverlayKey key) {
    if (!lasting.isEmpty()) {
      keys.add(key, present);
    }
  }

  /** The thread lists or counts the keys with a prefix. */
  public synchronized void addRange(OverlayKind kind, String prefix) {
    if (!lasting.isEmpty()) {
      keys.addRange(kind, prefix, present);
    }
  }

  /** Notes the keys of a write, and returns the leases that last; null if there are none. */
  public synchronized @Nullable GuardGroup write(List<OverlayKey> written) {
    written.forEach(this::add);
    if (group == null && !lasting.isEmpty()) {
      group = new GuardGroup(lasting.stream().map(hold -> hold.writeGuard).toList());
    }
    return group;
  }

  /**
   * Returns the lost leases that guard a write. Each gives way to a lease that has begun after its
   * loss, since the thread then does other work.
   *
   * @param others the leases of the write that are not among those of this object
   */
  public synchronized List<WriteGuard> lostFor(List<OverlayKey> written, List<WriteGuard> others) {
    if (lost.isEmpty() || !applies(lost.getLast(), others)) {
      return List.of();
    }
    return written.stream()
        .flatMap(keys::of)
        .flatMap(use -> lostAfter(use).stream())
        .distinct()
        .filter(hold -> applies(hold, others))
        .map(hold -> hold.writeGuard)
        .toList();
  }

  private boolean applies(Hold hold, List<WriteGuard> others) {
    return !hasExpired(hold)
        && (lasting.isEmpty() || lasting.getLast().firstTick < hold.lostTick)
        && others.stream().noneMatch(other -> other.beganNanos() - hold.lostNanos > 0);
  }

  /** Returns the lost leases under which a key was used. */
  private Set<Hold> lostAfter(Use use) {
    Set<Hold> found = new LinkedHashSet<>(use.earlier);
    found.removeIf(hold -> hold.over);
    for (Iterator<Hold> latestFirst = lost.descendingIterator(); latestFirst.hasNext(); ) {
      Hold hold = latestFirst.next();
      if (hold.lostTick <= use.tick) {
        break;
      } else if (hold.firstTick <= use.tick) {
        found.add(hold);
      }
    }
    return found;
  }

  /** A lease that lasted at the earlier use either still did at the later one, or was lost. */
  private Use merge(Use one, Use other) {
    if (one.tick == other.tick && other.earlier.isEmpty()) {
      return one;
    }
    List<Hold> earlier =
        lost.isEmpty()
            ? List.of()
            : Stream.of(one, other).flatMap(use -> lostAfter(use).stream()).distinct().toList();
    return new Use(Math.max(one.tick, other.tick), earlier);
  }
}
