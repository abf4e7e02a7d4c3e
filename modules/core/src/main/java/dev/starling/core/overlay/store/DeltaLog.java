package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deltas that this node applied last, in that order, for members that missed them. The oldest
 * are dropped when there are too many.
 */
public final class DeltaLog {
  /** Usual maximum size of one batch of changes, in bytes. */
  public static final int MAX_BATCH_BYTES = 16_384;

  /** Approximate size of an entry or a dot on the wire. */
  private static final int OVERHEAD_BYTES = 32;

  /** Approximate size of a span on the wire. */
  static final int SPAN_BYTES = 32;

  /** Approximate heap of a delta without its entries, and of an entry without key and value. */
  private static final int OBJECTS_BYTES = 200;

  /** Maximum number of cached batches. */
  static final int MAX_SHARED = 32;

  /** A delta, and its approximate sizes on the wire and on the heap. */
  private static final class Kept {
    final Delta<OverlayKey, Value.Dictionary> delta;
    final long position;
    final long bytes;
    final long heapBytes;

    /** The delta that was applied after this one. */
    @Nullable Kept next;

    Kept(Delta<OverlayKey, Value.Dictionary> delta, long position) {
      this.delta = delta;
      this.position = position;
      this.bytes = size(delta);
      this.heapBytes = heapSize(delta);
    }
  }

  /**
   * The next changes for a member.
   *
   * @param delta null if there is nothing to send
   * @param more whether the member lacks more changes than fit
   * @param behind whether the member lacks changes that are no longer in the log; {@code delta} is
   *     null then
   * @param outdated whether most of the delta is replaced by changes that did not fit
   * @param bytes the approximate size of the deltas that it combines
   */
  public record Batch(
      @Nullable Delta<OverlayKey, Value.Dictionary> delta,
      boolean more,
      boolean behind,
      boolean outdated,
      long bytes) {
    static final Batch NOTHING = new Batch(null, false, false, false, 0);
    static final Batch BEHIND = new Batch(null, false, true, false, 0);
  }

  /**
   * A batch, and everything that it depends on.
   *
   * @param from the position of its first delta
   * @param end the position after the last delta of the log at that time
   */
  private record Combined(
      long from, long end, Map<Replica, Long> known, int maxBytes, Batch batch) {
    boolean isFor(Kept first, long logEnd, Map<Replica, Long> theirs, int maxBatchBytes) {
      return from == first.position
          && (end == logEnd || batch.more())
          && maxBytes == maxBatchBytes
          && known.equals(theirs);
    }
  }

  private final int maxRecords;
  private final long maxBytes;

  /** The deltas in the order in which they were applied. */
  private final Deque<Kept> kept = new ArrayDeque<>();

  /**
   * For each replica, the deltas that contained its changes first, by the counter of the last of
   * these changes. The log has no gaps after the first one.
   */
  private final Map<Replica, CounterIndex<Kept>> byReplica = new HashMap<>();

  /** Caches the latest batches, so that members that lack the same changes can share them. */
  private final Deque<Combined> shared = new ArrayDeque<>();

  private long added;
  private long heapBytes;

  DeltaLog(int maxRecords, long maxBytes) {
    this.maxRecords = maxRecords;
    this.maxBytes = maxBytes;
  }

  int size() {
    return kept.size();
  }

  /**
   * Adds a delta.
   *
   * @param before the vector of this node before the delta was applied
   */
  void add(VersionVector before, Delta<OverlayKey, Value.Dictionary> delta) {
    if (maxRecords == 0) {
      return;
    }
    Kept entry = new Kept(delta, added++);
    if (!kept.isEmpty()) {
      kept.getLast().next = entry;
    }
    kept.add(entry);
    heapBytes += entry.heapBytes;
    for (Delta.Span span : delta.spans()) {
      if (span.upTo() > before.get(span.replica())) {
        byReplica
            .computeIfAbsent(span.replica(), r -> new CounterIndex<>())
            .add(span.upTo(), entry);
      }
    }
    while (kept.size() > maxRecords || heapBytes > maxBytes) {
      dropOldest();
    }
  }

  private void dropOldest() {
    Kept oldest = kept.remove();
    // A dropped entry in the old generation would keep all later ones from being collected.
    oldest.next = null;
    heapBytes -= oldest.heapBytes;
    for (Delta.Span span : oldest.delta.spans()) {
      CounterIndex<Kept> ofReplica = byReplica.get(span.replica());
      if (ofReplica != null) {
        ofReplica.removeIfOldest(oldest);
        if (ofReplica.isEmpty()) {
          byReplica.remove(span.replica());
        }
      }
    }
  }

  /** Removes replicas whose changes arrived in a snapshot instead of deltas. */
  void forget(Set<Replica> replicas) {
    byReplica.keySet().removeAll(replicas);
  }

  /** Removes retired replicas, whose changes are no longer sent one by one. */
  void forgetRetired(VersionVector ours) {
    byReplica.keySet().removeIf(replica -> ours.get(replica) == VersionVector.ALL);
  }

  /**
   * Returns the first changes that a member lacks, in the order in which they were applied here.
   *
   * <p>A member that does not know of an incarnation retired here may lack changes of it, and
   * cannot apply later ones that depend on them. It always counts as behind.
   *
   * @param store the store of this node
   * @param theirs the vector of the member
   * @param wanted selects the replicas whose changes to send
   * @param maxBatchBytes usual size; a single delta may be larger, and see {@link BatchWeight}
   */
  public Batch lacking(
      CausalStore<OverlayKey, Value.Dictionary> store,
      VersionVector theirs,
      Predicate<Replica> wanted,
      int maxBatchBytes) {
    VersionVector ours = store.vector();
    if (!theirs.coversRetired(ours)) {
      return Batch.BEHIND;
    }
    Map<Replica, Long> known = new HashMap<>();
    ours.forEachNewerThan(
        theirs,
        (replica, after, upTo) -> {
          if (wanted.test(replica)) {
            known.put(replica, after);
          }
        });
    Kept first = null;
    for (Map.Entry<Replica, Long> each : known.entrySet()) {
      Kept found = find(each.getKey(), each.getValue() + 1);
      if (found == null) {
        return Batch.BEHIND;
      }
      first = first == null || found.position < first.position ? found : first;
    }
    if (first == null) {
      return Batch.NOTHING;
    }
    return sharedBatchFrom(store, first, known, maxBatchBytes);
  }

  /**
   * Returns a cached batch, or builds and caches one. Members usually lack the same changes. The
   * cache holds several batches, because members catch up at different speeds.
   */
  private Batch sharedBatchFrom(
      CausalStore<OverlayKey, Value.Dictionary> store,
      Kept first,
      Map<Replica, Long> known,
      int maxBatchBytes) {
    for (Combined each : shared) {
      if (each.isFor(first, added, known, maxBatchBytes)) {
        return each.batch();
      }
    }
    Batch batch = batchFrom(store, first, known, maxBatchBytes);
    if (!batch.more()) {
      shared.clear();
    } else if (shared.size() == MAX_SHARED) {
      shared.remove();
    }
    shared.add(new Combined(first.position, added, known, maxBatchBytes, batch));
    return batch;
  }

  /** Combines the deltas from {@code first} on that have changes above the known counters. */
  private static Batch batchFrom(
      CausalStore<OverlayKey, Value.Dictionary> store,
      Kept first,
      Map<Replica, Long> known,
      int maxBatchBytes) {
    List<Kept> deltas = new ArrayList<>();
    BatchWeight weight = new BatchWeight(store);
    int weighed = 0;
    long size = 0;
    for (Kept next = first; next != null; next = next.next) {
      if (containsMissing(next.delta, known)) {
        // Weighing takes time, and most batches fit without it.
        if (size > 0 && size + next.bytes > maxBatchBytes) {
          for (; weighed < deltas.size(); weighed++) {
            weight.add(deltas.get(weighed).delta);
          }
          if (weight.endsBefore(next.delta, next.bytes, maxBatchBytes)) {
            return new Batch(combine(deltas), true, false, weight.isMostlyOutdated(), size);
          }
        }
        size += next.bytes;
        deltas.add(next);
      }
    }
    return new Batch(combine(deltas), false, false, false, size);
  }

  private static Delta<OverlayKey, Value.Dictionary> combine(List<Kept> deltas) {
    if (deltas.size() == 1) {
      return deltas.get(0).delta;
    }
    Delta.Builder<OverlayKey, Value.Dictionary> batch = new Delta.Builder<>();
    deltas.forEach(each -> batch.add(each.delta));
    return batch.build();
  }

  /** Returns the first delta with that change, or null if it is no longer in the log. */
  private @Nullable Kept find(Replica replica, long counter) {
    CounterIndex<Kept> ofReplica = byReplica.get(replica);
    Kept entry = ofReplica == null ? null : ofReplica.ceiling(counter);
    if (entry == null) {
      return null;
    }
    for (Delta.Span span : entry.delta.spans()) {
      if (span.replica().equals(replica) && span.after() < counter && counter <= span.upTo()) {
        return entry;
      }
    }
    return null;
  }

  private static boolean containsMissing(
      Delta<OverlayKey, Value.Dictionary> delta, Map<Replica, Long> known) {
    for (Delta.Span span : delta.spans()) {
      if (span.upTo() > known.getOrDefault(span.replica(), VersionVector.ALL)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the approximate size of a delta on the heap, in bytes. It has its keys and values for
   * itself once they were replaced in the store.
   */
  private static long heapSize(Delta<OverlayKey, Value.Dictionary> delta) {
    long bytes = OBJECTS_BYTES * (1L + delta.entries().size());
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      bytes += entry.key().heapBytes() + OVERHEAD_BYTES * (long) entry.replaced().size();
      for (Write<OverlayKey, Value.Dictionary> write : entry.writes()) {
        bytes += write.value().heapBytes();
      }
    }
    return bytes;
  }

  /** Returns the approximate size of a delta on the wire, in bytes. */
  static long size(Delta<OverlayKey, Value.Dictionary> delta) {
    long bytes = SPAN_BYTES * (long) delta.spans().size();
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      bytes += size(entry);
    }
    return bytes;
  }

  /** Same as {@link #size(Delta)} for one entry. */
  public static long size(Delta.Entry<OverlayKey, Value.Dictionary> entry) {
    long bytes = OVERHEAD_BYTES * (1L + entry.replaced().size()) + entry.key().id().length();
    List<Write<OverlayKey, Value.Dictionary>> writes = entry.writes();
    for (int i = 0; i < writes.size(); i++) {
      bytes += OVERHEAD_BYTES + OverlayLimits.size(writes.get(i).value());
    }
    return bytes;
  }
}
