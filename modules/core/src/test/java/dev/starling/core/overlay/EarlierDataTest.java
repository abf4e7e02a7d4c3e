package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Which data of a truck are from before its incarnation 20, and who shares them. */
class EarlierDataTest {
  private static final Replica BASE = Replica.of("base", 5);
  private static final Replica BEFORE = Replica.of("truck", 10);
  private static final Replica SINCE = Replica.of("truck", 20);

  private CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();

  private void write(Replica writer, SharedKind kind, String key) {
    OverlayKey place = new SharedKey(kind, "c", key).toOverlayKey();
    store = store.apply(store.put(writer, 1, place, new SharedEntry(Value.of(1), 0).toStored()));
  }

  private EarlierData earlier() {
    return new Surroundings()
        .overlay(
            OverlayConfig.DEFAULT, SINCE, store, Surroundings.noDisk(), new SplittableRandom(1))
        .before(SINCE.incarnation());
  }

  @Test
  void aWriterIsAProcessAndNotAName() {
    List.of(BASE, BEFORE, SINCE).forEach(writer -> write(writer, SharedKind.MAP, "k"));
    EarlierData data = earlier();
    VersionVector none = VersionVector.EMPTY;
    assertTrue(data.sharesWriterWith(none.with(BASE, 9), any -> true));
    assertTrue(data.sharesWriterWith(none.withRetired("base", 7), any -> true));
    assertTrue(data.sharesWriterWith(none.withRetired("truck", 10), any -> true));
    assertFalse(data.sharesWriterWith(none.with(Replica.of("base", 6), 1), any -> true));
    assertFalse(data.sharesWriterWith(none.with(SINCE, 1), any -> true));
    assertFalse(
        data.sharesWriterWith(none.withRetired("truck", 15), any -> true),
        "the unit that it replaces");
    assertTrue(data.sharesWriterWith(none.withRetired("base", 7), "base"::equals));
    assertFalse(data.sharesWriterWith(none.withRetired("truck", 10), "base"::equals));
  }

  @Test
  void sharesThatWereFoldedOrCanceledSinceAreOld() {
    List.of("truck", "base#5", "truck#10", "truck#20")
        .forEach(holder -> write(SINCE, SharedKind.COUNTER, holder));
    Set<String> old = new HashSet<>();
    earlier().writes().forEachKey(key -> old.add(Objects.requireNonNull(SharedKey.of(key)).key()));
    assertEquals(Set.of("truck", "base#5", "truck#10"), old);
  }
}
