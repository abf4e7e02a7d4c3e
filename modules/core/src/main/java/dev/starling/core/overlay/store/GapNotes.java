package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import java.util.HashSet;
import java.util.Set;

/** The notes of gaps in a store. No program has written them, so snapshots do not count them. */
public final class GapNotes {
  /** A kind of collection that {@code SharedKey} does not know, so that no interface lists it. */
  public static final String PREFIX = "\u001fg\u001f";

  private final Set<OverlayKey> keys = new HashSet<>();

  GapNotes() {}

  public static boolean isNote(OverlayKey key) {
    return key.kind() == OverlayKind.ANNOTATION && key.id().startsWith(PREFIX);
  }

  /** Ignores a key that is no note. */
  void update(OverlayKey key, boolean present) {
    if (isNote(key)) {
      if (present) {
        keys.add(key);
      } else {
        keys.remove(key);
      }
    }
  }

  int size() {
    return keys.size();
  }
}
