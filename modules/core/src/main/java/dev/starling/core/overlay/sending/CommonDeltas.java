package dev.starling.core.overlay.sending;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.DeltaLog;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds one delta for all leaves of a turn. They lack the same changes, apart from their own. A
 * leaf takes the common delta if little of it repeats what it has, and otherwise gets its own.
 */
final class CommonDeltas {
  /** At most one part in so many of a common delta may be of no use to a leaf. */
  private static final int REPEATED_PART = 24;

  private static final int MAX_KEPT = 32;

  /**
   * Enough for the positions of some hundred leaves. The links of a turn have room for a second
   * delta at different times, and each change in between makes them need different ones.
   */
  private static final int MAX_BYTES = 4 * DeltaLog.MAX_BATCH_BYTES;

  /** On a link that takes less at once, news would wait too long behind so large a delta. */
  private static final int FAST_ROOM_BYTES = 4_000;

  /**
   * The next changes after a vector.
   *
   * @param after that vector with these changes
   * @param bytes their approximate size for each writer
   */
  private record Step(
      DeltaLog.Batch batch, VersionVector after, Map<Replica, Long> bytes, long totalBytes) {}

  private final OverlayReplica replica;
  private final IdentityHashMap<VersionVector, Step> steps = new IdentityHashMap<>();
  private final IdentityHashMap<VersionVector, Step> largeSteps = new IdentityHashMap<>();
  private VersionVector builtAt = VersionVector.EMPTY;

  CommonDeltas(OverlayReplica replica) {
    this.replica = replica;
  }

  /** Returns the next changes for a leaf, which the caller must send; null if it needs its own. */
  DeltaLog.@Nullable Batch take(Recipient to, int roomBytes) {
    VersionVector from = to.commonVector;
    VersionVector expected = to.peer.expectedVector();
    if (from == null || !expected.covers(from)) {
      return null;
    }
    if (!builtAt.equals(replica.vector()) || steps.size() + largeSteps.size() > MAX_KEPT) {
      steps.clear();
      largeSteps.clear();
      builtAt = replica.vector();
    }
    Step step =
        roomBytes >= FAST_ROOM_BYTES
            ? largeSteps.computeIfAbsent(from, start -> stepAfter(start, MAX_BYTES))
            : steps.computeIfAbsent(from, start -> stepAfter(start, DeltaLog.MAX_BATCH_BYTES));
    long[] repeatedBytes = {0};
    expected.forEachNewerThan(
        from, (writer, after, upTo) -> repeatedBytes[0] += step.bytes().getOrDefault(writer, 0L));
    if (repeatedBytes[0] * REPEATED_PART >= step.totalBytes() || step.batch().outdated()) {
      return null;
    }
    to.commonVector = step.after();
    to.peer.expect(step.after());
    return step.batch();
  }

  private Step stepAfter(VersionVector from, int maxBytes) {
    DeltaLog.Batch batch =
        replica.records().lacking(replica.store(), from, writer -> true, maxBytes);
    Delta<OverlayKey, Value.Dictionary> delta = batch.delta();
    if (delta == null) {
      return new Step(batch, from, Map.of(), 0);
    }
    Map<Replica, Long> bytes = new HashMap<>();
    long removedBytes = 0;
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      long size = DeltaLog.size(entry);
      removedBytes += entry.writes().isEmpty() ? size : 0;
      entry.writes().forEach(write -> bytes.merge(write.dot().replica(), size, Long::sum));
    }
    long totalBytes = removedBytes + bytes.values().stream().mapToLong(Long::longValue).sum();
    // A removal does not name its writer, so each gets the part that its changes have in all.
    long changes =
        Math.max(1, delta.spans().stream().mapToLong(span -> span.upTo() - span.after()).sum());
    for (Delta.Span span : delta.spans()) {
      bytes.merge(span.replica(), removedBytes * (span.upTo() - span.after()) / changes, Long::sum);
    }
    return new Step(
        batch, batch.more() ? from.withAll(delta.spans()) : replica.vector(), bytes, totalBytes);
  }
}
