package dev.starling.core.restricted.base;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HistoryWaitTest {
  private static final long DAY = 86_400_000;
  private static final long NOW = 1_800_000_000_000L;
  private static final long OLD = NOW - 30 * DAY;

  private static Replica startedAt(String node, long millis) {
    return Replica.of(node, millis * 1_000);
  }

  private static CausalStore<OverlayKey, Value.Dictionary> begun(String node, long millis) {
    CausalStore<OverlayKey, Value.Dictionary> empty = CausalStore.empty();
    var note = requireNonNull(new HistoryWait().update(empty, millis, 1, true));
    return empty.apply(
        empty.put(startedAt(node, millis), 1, note.key(), requireNonNull(note.value())));
  }

  private static boolean awaits(
      CausalStore<OverlayKey, Value.Dictionary> store, long now, long ofLeaf) {
    return new HistoryWait().awaits(store, now, ofLeaf);
  }

  @Test
  void anEmptyBaseWaitsForOlderOrUnknownHistoryForADay() {
    var store = begun("a@h", NOW);
    assertTrue(awaits(store, NOW + DAY - 1, OLD));
    assertTrue(awaits(store, NOW + DAY - 1, 0));
    assertFalse(awaits(store, NOW + DAY, OLD));
  }

  @Test
  void basesThatBeganTogetherWaitOnlyForOlderHistory() {
    var both = begun("a@h", NOW).merge(begun("b@h", NOW + 5));
    assertFalse(awaits(both, NOW + 9, NOW));
    assertFalse(awaits(both, NOW + 9, NOW + 5));
    assertTrue(awaits(both, NOW + 9, OLD));
  }

  @Test
  void theDataOfAnEarlierReleaseEndTheWaitWithoutANote() {
    var store = begun("a@h", NOW);
    HistoryWait wait = new HistoryWait();
    assertTrue(wait.awaits(store, NOW, 0));
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "e");
    var merged = store.apply(store.put(startedAt("b@h", OLD), 1, key, Value.map(Map.of())));
    assertFalse(wait.awaits(merged, NOW + 1_000, 0));
    assertFalse(awaits(store.withRetired("b@h", OLD * 1_000), NOW, 0));
  }

  @Test
  void anOperatorEndsTheWaitBesideAConcurrentNote() {
    var store = begun("a@h", NOW);
    var ended =
        store.apply(store.put(startedAt("a@h", NOW), 2, HistoryWait.KEY, HistoryWait.ENDED));
    var both = ended.merge(begun("b@h", NOW + 5));
    assertFalse(awaits(both, NOW + 9, 0));
    assertNull(new HistoryWait().update(both, NOW + 9, 3, false));
    assertEquals(
        HistoryWait.ENDED,
        requireNonNull(new HistoryWait().update(both, NOW + 9, 3, true)).value());
  }

  @Test
  void aClockWithoutADateNeitherPreventsNorEndsTheWait() {
    var store = begun("a@h", 60_000);
    assertTrue(awaits(store, 61_000, OLD));
    assertTrue(awaits(store, NOW, OLD));
  }
}
