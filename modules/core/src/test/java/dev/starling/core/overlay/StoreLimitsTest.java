package dev.starling.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreLimitsTest {
  @Test
  void aNullValueIsRefusedAndRemovesNothing() {
    OverlayBench bench = new OverlayBench(1, 16);
    TacticalOverlay overlay = bench.start("a");
    bench.put("a", "unit", "here");
    Now now = new Now(0, 1_800_000_000_000L);
    Map<OverlayKey, Value.Dictionary> values =
        Collections.singletonMap(new OverlayKey(OverlayKind.ENTITY, "unit"), null);

    assertThrows(
        NullPointerException.class, () -> overlay.put(now, OverlayKind.ENTITY, "unit", null));
    assertThrows(
        NullPointerException.class, () -> overlay.putAll(now, values, WriteCallback.IGNORED));
    assertEquals(1, overlay.snapshot().size());
  }
}
