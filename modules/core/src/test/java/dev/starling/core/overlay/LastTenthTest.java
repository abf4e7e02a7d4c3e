package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.port.Now;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Replica;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The largest collection leaves the last tenth of the store to the others. */
class LastTenthTest {
  private static final Now NOW = new Now(0, 1_800_000_000_000L);
  private static final int MEBIBYTE = 1 << 20;

  private TacticalOverlay overlay = overlay(MEBIBYTE, 1_000_000);

  private static TacticalOverlay overlay(long bytes, int entries) {
    OverlayConfig usual = OverlayConfig.DEFAULT;
    OverlayConfig config =
        new OverlayConfig(
            new OverlayLimits(65_536, usual.limits().maxDepth(), entries),
            OverlayMemory.of(bytes),
            usual.syncInterval(),
            usual.antiEntropyInterval(),
            usual.maxRecords(),
            usual.maxRecordBytes(),
            usual.replicaRetention(),
            usual.durableAcks());
    return new Surroundings().overlay(config, Replica.of("a@h", 1), new Random(1));
  }

  private static Map<OverlayKey, Value.Dictionary> entry(String map, int key, int length) {
    return Map.of(
        new SharedKey(SharedKind.MAP, map, "k" + key).toOverlayKey(),
        OverlayBench.value("x".repeat(length)));
  }

  private void put(String map, int key, int length) {
    overlay.putAll(NOW, entry(map, key, length), WriteCallback.IGNORED);
  }

  /** Returns the message of the first refusal. */
  private String fill(String map, int length) {
    OverlayException refused =
        assertThrows(
            OverlayException.class,
            () -> {
              for (int key = 0; key < 1_000_000; key++) {
                put(map, key, length);
              }
            });
    assertEquals(OverlayException.Reason.FULL, refused.reason());
    return String.valueOf(refused.getMessage());
  }

  private double usedShare() {
    return overlay.memory().usedBytes() / (double) overlay.memory().limits().limitBytes();
  }

  @Test
  void theLargestMapIsNamedAndOthersGetTheRest() {
    assertEquals(
        "the shared data takes 0.9 MiB, and the limit of this node (store-memory) is 1.0 MiB; the"
            + " map \"requests\" is the largest, and gets no new keys in the last tenth; remove"
            + " some of its entries, let them expire sooner, or start the nodes with more"
            + " store-memory",
        fill("requests", 500));
    assertEquals(0.9, usedShare(), 0.002);
    assertTrue(fill("flags", 1).contains("this write needs"));
    assertEquals(1, usedShare(), 0.002);
  }

  @Test
  void overwritesAndRestoresAreExemptAndRemovalsMakeRoom() {
    fill("requests", 500);
    put("requests", 0, 2_000);
    overlay.restoreAll(NOW, entry("requests", -1, 500), WriteCallback.IGNORED);
    assertThrows(OverlayException.class, () -> put("requests", -2, 1));
    for (int key = 0; key < 5; key++) {
      OverlayKey old = entry("requests", key, 0).keySet().iterator().next();
      assertTrue(overlay.remove(NOW, old.kind(), old.id()));
    }
    put("requests", -2, 1);
  }

  @Test
  void entriesCountApartFromBytes() {
    overlay = overlay(100 * MEBIBYTE, 10_000);
    for (int key = 0; key < 1_000; key++) {
      put("heavy", key, 20_000);
    }
    assertTrue(
        fill("many", 1)
            .startsWith("the shared data has 9000 of at most 10000 entries; the map \"many\" is"));
    assertEquals("the overlay holds at most 10000 ids", fill("heavy", 1));
  }

  @Test
  void atTheLimitOfEntriesACallMayReplaceOneKeyWithAnother() {
    overlay = overlay(100 * MEBIBYTE, 1_000);
    fill("many", 1);
    fill("few", 1);
    var added = entry("many", -1, 500);
    assertThrows(OverlayException.class, () -> overlay.proposed().check(NOW, added, 500, 0, true));
    overlay.proposed().check(NOW, added, 500, 0, false);
  }

  /** The store has far more entries than the sample, and nearly all are of the smaller map. */
  @ParameterizedTest
  @ValueSource(ints = {600, 5_000, 60_000})
  void aLargeStoreIsJudgedByBytes(int length) {
    overlay = overlay(32 * MEBIBYTE, 1_000_000);
    for (int key = 0; usedShare() < 0.4; key++) {
      put("many", key, 1);
    }
    assertTrue(fill("heavy", length).contains("\"heavy\" is the largest"));
    assertEquals(0.9, usedShare(), 0.005);
    for (int key = -1; usedShare() < 0.92; key--) {
      put("many", key, 1);
    }
  }

  @Test
  void oneBatchCannotJumpOverTheMark() {
    Map<OverlayKey, Value.Dictionary> batch = new LinkedHashMap<>();
    for (int key = 0; key < 96; key++) {
      batch.putAll(entry("requests", key, 10_000));
    }
    assertThrows(OverlayException.class, () -> overlay.putAll(NOW, batch, WriteCallback.IGNORED));
    overlay.restoreAll(NOW, batch, WriteCallback.IGNORED);
    assertTrue(usedShare() > 0.9);
  }

  @Test
  void aSmallMapIsNotBlamedForManySmallerCollections() {
    for (int key = 0; key < 20; key++) {
      put("flags", key, 1);
    }
    for (int map = 0; usedShare() < 0.95; map++) {
      put("tenant" + map, 0, 1);
    }
    put("flags", -1, 1);
  }
}
