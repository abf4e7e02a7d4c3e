package dev.starling.core.overlay.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.OverlayBench;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeltaLogTest {
  private static final int VALUE_BYTES = 50_000;
  private static final Replica SELF = Replica.of("a", 1);

  @Test
  void membersThatLackTheSameShareABatchUntilThereIsMore() {
    DeltaLog records = new DeltaLog(1_000, 1_000_000);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    for (int i = 1; i <= 5; i++) {
      store = write(records, store, i, "e" + i, Value.map(Map.of()));

      DeltaLog.Batch first = lacking(records, store, VersionVector.EMPTY);
      assertSame(first, lacking(records, store, VersionVector.EMPTY));
      assertEquals(List.of(new Delta.Span(SELF, 0, i)), first.delta().spans());
    }
    DeltaLog.Batch other = lacking(records, store, VersionVector.EMPTY.with(SELF, 2));
    assertEquals(List.of(new Delta.Span(SELF, 2, 5)), other.delta().spans());
  }

  @Test
  void aMemberSharesTheBatchesOfOneThatIsAheadOfIt() {
    DeltaLog records = new DeltaLog(1_000, 10_000_000);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    Value.Dictionary fillsABatch = OverlayBench.value("x".repeat(DeltaLog.MAX_BATCH_BYTES));
    for (int i = 1; i <= DeltaLog.MAX_SHARED + 2; i++) {
      store = write(records, store, i, "e" + i, fillsABatch);
    }
    List<DeltaLog.Batch> ahead = new ArrayList<>();
    for (int known = 1; known <= DeltaLog.MAX_SHARED; known++) {
      ahead.add(lacking(records, store, VersionVector.EMPTY.with(SELF, known)));
    }
    VersionVector behind = VersionVector.EMPTY.with(SELF, 1);
    assertSame(ahead.get(0), lacking(records, store, behind));

    lacking(records, store, VersionVector.EMPTY);
    assertNotSame(ahead.get(0), lacking(records, store, behind), "the oldest batch is dropped");
  }

  /** The result of an atomic call has such entries. */
  @Test
  void smallEntriesBesideLargeOnesDoNotEndABatchThatIsOutdated() {
    DeltaLog records = new DeltaLog(1_000, 10_000_000);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    Value.Dictionary large = OverlayBench.value("x".repeat(1_000));
    for (int i = 1; i <= 400; i++) {
      var value =
          Delta.of(store.put(SELF, i, new OverlayKey(OverlayKind.ENTITY, "e" + i % 50), large));
      OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "note" + i);
      var note = Delta.of(store.apply(value).put(SELF, i, key, Value.map(Map.of())));
      Delta.Builder<OverlayKey, Value.Dictionary> both = new Delta.Builder<>();
      both.add(value);
      both.add(note);
      Delta<OverlayKey, Value.Dictionary> delta = both.build();
      records.add(store.vector(), delta);
      store = store.apply(delta);
    }

    long changes = lacking(records, store, VersionVector.EMPTY).delta().spans().getFirst().upTo();
    assertTrue(changes > 2 * 350, "the batch skips all but the last values, but has " + changes);
  }

  /** Adds a write to the log, and returns the store with that write. */
  private static CausalStore<OverlayKey, Value.Dictionary> write(
      DeltaLog records,
      CausalStore<OverlayKey, Value.Dictionary> store,
      long stamp,
      String id,
      Value.Dictionary value) {
    Delta<OverlayKey, Value.Dictionary> delta =
        Delta.of(store.put(SELF, stamp, new OverlayKey(OverlayKind.ENTITY, id), value));
    records.add(store.vector(), delta);
    return store.apply(delta);
  }

  private static DeltaLog.Batch lacking(
      DeltaLog records, CausalStore<OverlayKey, Value.Dictionary> ours, VersionVector theirs) {
    return records.lacking(ours, theirs, replica -> true, DeltaLog.MAX_BATCH_BYTES);
  }

  @Test
  void smallDeltasCountWithTheirMemory() {
    DeltaLog records = new DeltaLog(1_000_000, 1_000_000);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    for (int i = 1; i <= 3_000; i++) {
      store = write(records, store, i, "e", Value.map(Map.of("n", Value.of(i))));
    }
    assertEquals(1_200, records.size(), 200);
  }

  @Test
  void theOldestDeltasAreDroppedAtTheSizeLimit() {
    DeltaLog records = new DeltaLog(1_000, 1_000_000);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    for (int i = 1; i <= 100; i++) {
      Value.Dictionary value = Value.map(Map.of("text", Value.of("x".repeat(VALUE_BYTES))));
      store = write(records, store, i, "e" + i, value);
    }
    assertEquals(1_000_000 / VALUE_BYTES - 1, records.size());
    assertTrue(
        records
            .lacking(store, VersionVector.EMPTY.with(SELF, 80), replica -> true, 1_000)
            .behind());
    assertFalse(
        records
            .lacking(store, VersionVector.EMPTY.with(SELF, 95), replica -> true, 1_000)
            .behind());
  }
}
