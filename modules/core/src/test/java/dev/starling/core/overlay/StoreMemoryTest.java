package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The limits for the memory of the store: of own writes, and of changes of other nodes. */
class StoreMemoryTest {
  private static final int LIMIT = 100_000;
  private static final String KILOBYTE = "x".repeat(1_000);
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void refusesOnlyWritesThatNeedMoreMemory() {
    TacticalOverlay overlay =
        new Surroundings()
            .overlay(
                OverlayConfig.DEFAULT.withMemory(OverlayMemory.of(LIMIT)),
                Replica.of("a@h", 1),
                new Random(1));
    Now now = new Now(0, 1_800_000_000_000L);
    overlay.count(now, "hits", 1, WriteCallback.IGNORED);
    fill(overlay, now, OverlayKind.ENTITY, "e", KILOBYTE);
    OverlayException refused = fill(overlay, now, OverlayKind.WAYPOINT, "e", KILOBYTE);

    assertEquals(OverlayException.Reason.FULL, refused.reason());
    assertEquals(
        "the shared data takes 0.1 MiB, and the limit of this node (store-memory) is 0.1 MiB, but"
            + " this write needs 1358 bytes more; remove entries, or start the nodes with more"
            + " store-memory",
        refused.getMessage());
    assertTrue(overlay.memory().usedBytes() <= LIMIT);
    assertTrue(overlay.memory().usedBytes() > LIMIT - 2 * KILOBYTE.length());
    fill(overlay, now, OverlayKind.WAYPOINT, "small", "");
    assertThrows(
        OverlayException.class, () -> overlay.count(now, "others", 1, WriteCallback.IGNORED));

    overlay.count(now, "hits", Long.MAX_VALUE - 1, WriteCallback.IGNORED);
    overlay.put(now, OverlayKind.ENTITY, "e0", OverlayBench.value("y" + KILOBYTE.substring(1)));
    overlay.put(now, OverlayKind.ENTITY, "e1", OverlayBench.value("short"));
    overlay.put(now, OverlayKind.WAYPOINT, "new", OverlayBench.value("short"));
    long counterBytes = overlay.memory().usedBytes();
    for (String id : overlay.snapshot().entities().keySet()) {
      assertTrue(overlay.remove(now, OverlayKind.ENTITY, id));
    }
    for (String id : overlay.snapshot().waypoints().keySet()) {
      assertTrue(overlay.remove(now, OverlayKind.WAYPOINT, id));
    }
    assertTrue(overlay.memory().usedBytes() < 2_000, "removed entries give their memory back");
    assertTrue(counterBytes > LIMIT / 2);
  }

  /** Writes entries until one is refused, and returns why. */
  private static OverlayException fill(
      TacticalOverlay overlay, Now now, OverlayKind kind, String prefix, String text) {
    int before = overlay.snapshot().size();
    for (int written = 0; ; written++) {
      try {
        overlay.put(now, kind, prefix + written, OverlayBench.value(text));
      } catch (OverlayException e) {
        assertEquals(before + written, overlay.snapshot().size());
        return e;
      }
    }
  }

  @Test
  void nodeWithoutMemoryKeepsAConsistentStateAndCatchesUpLater() {
    OverlayBench bench = new OverlayBench(1, 16);
    bench.start("large");
    bench.setMemory(LIMIT);
    TacticalOverlay small = bench.start("small");
    bench.connectAll();
    bench.put("small", "own", "of small");
    for (int i = 0; i < 300; i++) {
      bench.put("large", "e" + i, KILOBYTE);
      bench.advance(Duration.ofMillis(20));
      assertTrue(small.memory().usedBytes() <= 2 * LIMIT, "beyond limit and reserve");
    }

    assertTrue(small.memory().exhausted());
    assertTrue(small.snapshot().size() > 100, "the reserve is for the changes of others");
    assertThrows(OverlayException.class, () -> bench.put("small", "more", KILOBYTE));
    assertTrue(bench.remove("small", "e0"));
    bench.put("small", "own", "still");
    bench.advance(SECOND);
    assertEquals("still", bench.text("large", "own"));
    assertNull(bench.text("large", "e0"));

    int before = bench.sent.size();
    bench.advance(Duration.ofMinutes(1));
    assertTrue(bench.sent.size() - before < 1_000, "it asks again and again");
    for (int i = 1; i < 250; i++) {
      bench.remove("large", "e" + i);
    }
    assertTrue(bench.converges(Duration.ofMinutes(10)));
    assertFalse(small.memory().exhausted());
    assertEquals(51, small.snapshot().size());
  }
}
