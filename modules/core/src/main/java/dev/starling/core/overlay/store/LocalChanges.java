package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Collects local writes and removals of different keys into as few deltas as possible. Each delta
 * fits into one message, so it is stored and sent as it is. For a single use.
 */
final class LocalChanges {
  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final Replica self;
  private final LongUnaryOperator stamps;
  private final List<Delta<OverlayKey, Value.Dictionary>> deltas = new ArrayList<>(1);

  /** The changes that are in no delta yet. */
  private final List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>();

  private long entryBytes;
  private boolean together;

  /** The counter of the latest change that is in the store or in a delta. */
  private long counter;

  /**
   * Starts without changes.
   *
   * @param store the state on which the changes are based
   * @param stamps gives the timestamp of a write, from the highest one that it replaces
   * @throws IllegalArgumentException if {@code self} is retired in that state
   */
  LocalChanges(
      CausalStore<OverlayKey, Value.Dictionary> store, Replica self, LongUnaryOperator stamps) {
    this.store = store;
    this.self = self;
    this.stamps = stamps;
    this.counter = store.next(self).counter() - 1;
  }

  /** Makes all changes one delta, whatever its size, so that no node has only a part of them. */
  LocalChanges together() {
    together = true;
    return this;
  }

  /** Adds a write, or a removal if the value is null. Ignores the removal of an absent key. */
  void add(OverlayKey key, Value.@Nullable Dictionary value) {
    add(key, value, stamps);
  }

  /** The same with another source for its timestamp. */
  void add(OverlayKey key, Value.@Nullable Dictionary value, LongUnaryOperator source) {
    List<Write<OverlayKey, Value.Dictionary>> existing = store.writes(key);
    if (value == null && existing.isEmpty()) {
      return;
    }
    Dot[] replaced = new Dot[existing.size()];
    long newestStamp = 0;
    for (int i = 0; i < replaced.length; i++) {
      replaced[i] = existing.get(i).dot();
      newestStamp = Math.max(newestStamp, existing.get(i).stamp());
    }
    long stamp = source.applyAsLong(newestStamp);
    Dot dot = new Dot(self, counter + entries.size() + 1);
    append(
        new Delta.Entry<>(
            key,
            List.of(replaced),
            value == null ? List.of() : List.of(new Write<>(dot, stamp, key, value))));
  }

  /** Adds a write that replaces only the one with the same dot, and none concurrent with that. */
  void repeat(Write<OverlayKey, Value.Dictionary> write) {
    Dot dot = new Dot(self, counter + entries.size() + 1);
    append(
        new Delta.Entry<>(
            write.key(),
            List.of(write.dot()),
            List.of(new Write<>(dot, write.stamp(), write.key(), write.value()))));
  }

  /** Adds the removal of one write, and of none concurrent with that. */
  void withdraw(OverlayKey key, Dot write) {
    append(new Delta.Entry<>(key, List.of(write), List.of()));
  }

  private void append(Delta.Entry<OverlayKey, Value.Dictionary> entry) {
    long bytes = DeltaLog.size(entry);
    if (!together && DeltaLog.SPAN_BYTES + entryBytes + bytes > DeltaLog.MAX_BATCH_BYTES) {
      finishDelta();
    }
    entries.add(entry);
    entryBytes += bytes;
  }

  /** Returns all changes, in the order in which they must be applied. */
  List<Delta<OverlayKey, Value.Dictionary>> toDeltas() {
    finishDelta();
    return deltas;
  }

  private void finishDelta() {
    if (!entries.isEmpty()) {
      Delta.Span span = new Delta.Span(self, counter, counter + entries.size());
      deltas.add(new Delta<>(List.of(span), entries));
      counter = span.upTo();
      entries.clear();
      entryBytes = 0;
    }
  }
}
