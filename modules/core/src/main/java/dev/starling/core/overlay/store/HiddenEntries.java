package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;

/** The entries that no program has written, and that no count, report or recovery may include. */
public final class HiddenEntries {
  private HiddenEntries() {}

  public static boolean includes(OverlayKey key) {
    return GapNotes.isNote(key) || AtomicEntries.includes(key);
  }
}
