package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.Vote;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ImageRepairTest {
  private static final long NOW_MILLIS = 1_795_358_139_000L;
  private static final long LIFE = NOW_MILLIS * 1_000;
  private static final Vote PROMISE = new Vote(NOW_MILLIS, "a@h", LIFE);

  private static OverlayKey key(String id) {
    return new OverlayKey(OverlayKind.ENTITY, id);
  }

  private static CausalStore<OverlayKey, Value.Dictionary> with(
      CausalStore<OverlayKey, Value.Dictionary> store, Replica writer, String id) {
    return store.apply(store.put(writer, 5, key(id), Value.map(Map.of("by", Value.of(id)))));
  }

  private static StateJournal.Image repaired(StateJournal.Image image) {
    return ImageRepair.repair(image, NOW_MILLIS);
  }

  @Test
  void returnsValidStateUnchanged() {
    CausalStore<OverlayKey, Value.Dictionary> store =
        with(CausalStore.empty(), Replica.of("a@h", LIFE), "x").withRetired("b@h", LIFE);
    StateJournal.Image image = new StateJournal.Image(LIFE, PROMISE, store);

    assertSame(image, repaired(image));
  }

  @Test
  void discardsImplausibleTermsAndIncarnations() {
    assertEquals(
        new StateJournal.Image(LIFE, Vote.NONE, CausalStore.empty()),
        repaired(new StateJournal.Image(LIFE, new Vote(1L << 62, "", 0), CausalStore.empty())));
    assertEquals(
        new StateJournal.Image(0, PROMISE, CausalStore.empty()),
        repaired(new StateJournal.Image(Long.MAX_VALUE - 5, PROMISE, CausalStore.empty())));
  }

  /** Other nodes have the same writes and must obtain the same result. */
  @Test
  void keepsTheWritesOfAnInvalidReplica() {
    Replica named = Replica.of("\uFFFD".repeat(200), 7);
    Replica late = Replica.of("a@h", Long.MAX_VALUE - 5);
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    store = with(store, Replica.of("a@h", LIFE), "good");
    store = with(with(store, named, "replaced"), named, "named");
    store = with(with(store, late, "late"), Replica.of("b@h", 3), "replaced");
    CausalStore<OverlayKey, Value.Dictionary> retired =
        store.withRetired("a@h", Long.MAX_VALUE - 5);

    for (CausalStore<OverlayKey, Value.Dictionary> each : List.of(store, retired)) {
      StateJournal.Image image = repaired(new StateJournal.Image(LIFE, PROMISE, each));

      assertEquals(4, image.store().size());
      each.forEach(write -> assertEquals(write.value(), image.store().get(write.key())));
      assertTrue(
          image.store().vector().latestIncarnation("a@h").orElse(0) <= LIFE,
          () -> image.store().vector().toString());
      assertSame(image, repaired(image));
      assertEquals(image.store(), repaired(new StateJournal.Image(LIFE, PROMISE, each)).store());
    }
  }
}
