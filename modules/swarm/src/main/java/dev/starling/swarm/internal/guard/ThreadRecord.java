package dev.starling.swarm.internal.guard;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.overlay.store.GuardGroup;
import dev.starling.core.overlay.store.WriteGuard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open leases of one thread or {@link Client} on one node, and the keys that it has used.
 * Thread-safe.
 *
 * <ol>
 *   <li>A lease guards all writes of the thread that has waited for it, also after its loss.
 *   <li>Once it is {@linkplain Hold narrow}, it guards only the keys that the thread had used. It
 *       gives way to later leases of the thread, and ends when that gets the same lock again.
 *   <li>A lost lease also guards a plain write of another thread that is under no lease: if the
 *       holder has used that key while the lease lasted, or if the writer has last read it then.
 *       The holder's listings do not count for others, and a write within the lease uses a read up.
 * </ol>
 *
 * <p>No read or write may cost more for each lease that lasts. So all share the keys, and time is
 * counted in <b>ticks</b> of the node: one for each step of a {@link Hold}.
 */
final class ThreadRecord {
  /** The ticks from the grant of a lease to its loss, or from there to the telling. */
  private record Span(Hold hold, long firstTick, long endTick) {
    boolean isBeforeLoss() {
      return firstTick == hold.firstTick;
    }
  }

  /**
   * The last use of a key under the thread's own leases.
   *
   * @param earlier the spans that had ended by then, and in which the key was used
   */
  private record Use(long tick, List<Span> earlier) {}

  /**
   * The last read of a key.
   *
   * @param number orders the reads of this thread
   * @param tick 0 if a write has used the read up
   */
  private record Read(long number, long tick) {}

  /** A thread or a client. */
  final Object caller;

  private final Map<String, Hold> byLock = new HashMap<>();
  private final SequencedSet<Hold> lasting = new LinkedHashSet<>();

  /** The lost leases that still guard all writes. */
  private final Set<Hold> whole = new LinkedHashSet<>();

  /** In the order of their ends. */
  private final SequencedSet<Span> spans = new LinkedHashSet<>();

  /** The leases under which the thread has not touched shared data yet. */
  private final Set<Hold> unused = new LinkedHashSet<>();

  private final UsedKeys<Use> uses = new UsedKeys<>(this::merge);
  private final UsedKeys<Read> reads = new UsedKeys<>((_, later) -> later);
  private long readCount;

  /** How many leases guard this thread, and have not told it of their loss. */
  private int collecting;

  /** That of the leases that last; null until a write needs it. */
  private @Nullable GuardGroup group;

  ThreadRecord(Object caller) {
    this.caller = caller;
  }

  synchronized void add(Hold hold) {
    byLock.put(hold.lease.name(), hold);
    lasting.add(hold);
    if (hold.guardsOwner) {
      collecting++;
      unused.add(hold);
      group = null;
    }
  }

  synchronized void handleLost(Hold hold) {
    lasting.remove(hold);
    if (hold.guardsOwner) {
      group = null;
      whole.add(hold);
      spans.add(beforeLoss(hold));
    }
  }

  synchronized void handleTold(Hold hold) {
    if (hold.guardsOwner) {
      collecting--;
      spans.add(afterLoss(hold));
    }
  }

  synchronized void handleNarrow(Hold hold) {
    whole.remove(hold);
  }

  synchronized void remove(Hold hold) {
    byLock.remove(hold.lease.name(), hold);
    lasting.remove(hold);
    if (hold.guardsOwner) {
      collecting -= hold.toldTick() == 0 ? 1 : 0;
      group = null;
      unused.remove(hold);
      whole.remove(hold);
      spans.remove(beforeLoss(hold));
      spans.remove(afterLoss(hold));
    }
    if (byLock.isEmpty()) {
      uses.clear();
    }
  }

  private static Span beforeLoss(Hold hold) {
    return new Span(hold, hold.firstTick, hold.lostTick());
  }

  private static Span afterLoss(Hold hold) {
    return new Span(hold, hold.lostTick(), hold.toldTick());
  }

  synchronized @Nullable Hold holdOf(String lock) {
    return byLock.get(lock);
  }

  synchronized boolean hasHolds() {
    return !byLock.isEmpty();
  }

  synchronized boolean hasLostHolds() {
    return !spans.isEmpty();
  }

  /** Returns whether the other one could work for a lease of this one. */
  boolean isOfSameProgram(Object other) {
    return caller instanceof Client own
        ? other instanceof Client client && client.node().equals(own.node())
        : other instanceof Thread;
  }

  /** The thread touches shared data, so its releases must pass on what it has seen. */
  synchronized void markUsed() {
    if (!unused.isEmpty()) {
      unused.forEach(hold -> writeGuardOf(hold).markUsed());
      unused.clear();
    }
  }

  /** The thread reads or writes a key, which need not exist. */
  synchronized void use(OverlayKey key, long tick) {
    if (collecting > 0) {
      uses.add(key, new Use(tick, List.of()));
    }
  }

  /** The program sees the value of a key. Of the reads, the last {@code most} are kept. */
  synchronized void read(OverlayKey key, long tick, int most) {
    use(key, tick);
    reads.keepLatest(most - 1);
    reads.add(key, new Read(++readCount, tick));
  }

  /** The same for a listing or a count of the keys with a prefix. */
  synchronized void readRange(OverlayKind kind, String prefix, long tick, int most) {
    if (collecting > 0) {
      uses.addRange(kind, prefix, new Use(tick, List.of()));
    }
    reads.keepLatest(most - 1);
    reads.addRange(kind, prefix, new Read(++readCount, tick));
  }

  /** Returns the tick of the last read of a key; 0 if no write can rest on one. */
  synchronized long readTick(OverlayKey key) {
    return reads.of(key).max(Comparator.comparingLong(Read::number)).map(Read::tick).orElse(0L);
  }

  synchronized void useUpRead(OverlayKey key, int most) {
    if (readCount > 0 && readTick(key) != 0) {
      reads.keepLatest(most - 1);
      reads.add(key, new Read(++readCount, 0));
    }
  }

  synchronized boolean guardsAllWrites() {
    return !whole.isEmpty() || lasting() != null;
  }

  /** Returns the leases that last and guard this thread; null if there are none. */
  synchronized @Nullable GuardGroup lasting() {
    if (group == null && collecting > 0) {
      List<WriteGuard> members =
          lasting.stream().filter(it -> it.guardsOwner).map(ThreadRecord::writeGuardOf).toList();
      group = members.isEmpty() ? null : new GuardGroup(members);
    }
    return group;
  }

  /**
   * Returns the lost leases of this thread that guard its write.
   *
   * @param named the leases that the write has from a view or a scope
   */
  synchronized List<Hold> lostFor(List<OverlayKey> written, List<WriteGuard> named) {
    if (spans.isEmpty()) {
      return List.of();
    }
    keepGuarded(written);
    Stream<Hold> narrow =
        written.stream()
            .flatMap(uses::of)
            .flatMap(use -> spansOf(use).stream())
            .map(Span::hold)
            // Nothing shows when a process has read of a loss, so any later lock may be other work.
            .filter(it -> !hasLeaseAfter(caller instanceof Client ? it.firstTick : it.toldTick()))
            .filter(it -> named.stream().noneMatch(it::isToldBefore));
    return Stream.concat(whole.stream(), narrow).distinct().toList();
  }

  /** A holder may write while the news of its loss is on its way, and repeat that afterwards. */
  private void keepGuarded(List<OverlayKey> written) {
    List<Span> told =
        whole.stream().filter(it -> it.toldTick() != 0).map(ThreadRecord::afterLoss).toList();
    if (!told.isEmpty()) {
      written.forEach(key -> uses.add(key, new Use(0, told)));
    }
  }

  synchronized boolean hasLeaseAfter(long tick) {
    return !lasting.isEmpty() && lasting.getLast().firstTick > tick;
  }

  /**
   * Returns the lost leases under which this thread has used exactly this key while they lasted.
   */
  synchronized List<Hold> lostAfterUseOf(OverlayKey key) {
    Use use = uses.get(key);
    return use == null
        ? List.of()
        : spansOf(use).stream().filter(Span::isBeforeLoss).map(Span::hold).toList();
  }

  private List<Span> spansOf(Use use) {
    List<Span> found = new ArrayList<>(use.earlier);
    found.removeIf(span -> span.hold.isOver());
    for (Span span : spans.reversed()) {
      if (span.endTick <= use.tick) {
        break;
      } else if (span.firstTick <= use.tick) {
        found.add(span);
      }
    }
    return found;
  }

  /** A span that was open at the earlier use either still is at the later one, or has ended. */
  private Use merge(Use one, Use other) {
    if (one.tick == other.tick && other.earlier.isEmpty()) {
      return one;
    }
    List<Span> earlier =
        spans.isEmpty()
            ? List.of()
            : Stream.of(one, other).flatMap(use -> spansOf(use).stream()).distinct().toList();
    return new Use(Math.max(one.tick, other.tick), earlier);
  }

  static WriteGuard writeGuardOf(Hold hold) {
    return Objects.requireNonNull(hold.lease.writeGuard());
  }
}
