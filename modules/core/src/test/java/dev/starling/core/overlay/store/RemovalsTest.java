package dev.starling.core.overlay.store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.crdt.Delta;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalsTest {
  private static final OverlayKey GONE = new OverlayKey(OverlayKind.ENTITY, "gone");
  private static final OverlayKey OTHER = new OverlayKey(OverlayKind.ENTITY, "other");

  private final Removals removals = new Removals();
  private final long start = removals.position();

  @Test
  void beyondTheLimitAnyKeyMayHaveBeenRemoved() {
    Delta.Entry<OverlayKey, Value.Dictionary> removal =
        new Delta.Entry<>(GONE, List.of(), List.of());
    removals.add(new Delta<>(List.of(), Collections.nCopies(16_384, removal)));
    assertTrue(removals.mayInclude(GONE, start));
    assertFalse(removals.mayInclude(OTHER, start));
    removals.add(new Delta<>(List.of(), List.of(removal)));
    assertTrue(removals.mayInclude(OTHER, start));
  }

  @Test
  void aSnapshotPutsOnlyTheTimeBeforeItInDoubt() {
    removals.addUnknown();
    assertTrue(removals.mayInclude(OTHER, start));
    assertFalse(removals.mayInclude(OTHER, removals.position()));
  }
}
