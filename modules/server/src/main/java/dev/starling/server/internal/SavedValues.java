package dev.starling.server.internal;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedKey;
import java.io.IOException;

/**
 * What a {@code BackupReader.Content} of Starling itself can implement as well, to get each stored
 * value with its time. That needs no history, which may be too long for the heap.
 */
public interface SavedValues {
  /** Returns whether a value ends with a lease. No restore writes it, since that may be gone. */
  static boolean isOwned(OverlayKey key, Value.Dictionary value) {
    return SharedKey.isShared(key) && Owner.of(value) != null;
  }

  /** Receives the time of the backup before any value; 0 if the file does not tell it. */
  default void madeAt(long epochMillis) {}

  /**
   * Receives a stored value.
   *
   * @param writtenMillis the time of its write. In format 1, that of the backup
   * @param hidden whether it is a part of a counter, bookkeeping, or has lost against another write
   */
  void saved(OverlayKey key, Value.Dictionary value, long writtenMillis, boolean hidden)
      throws IOException;
}
