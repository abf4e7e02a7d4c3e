package dev.starling.core.atomic.client;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import org.jspecify.annotations.Nullable;

/**
 * A plain {@code put} or {@code remove} that {@link OrderedWrites} may take. It then ends with one
 * of {@link #counted}, {@link #refused} and {@link #makePlain}, which run within an input.
 */
public interface PlainWrite {
  OverlayKey key();

  /** Returns the entry in the form in which it is stored; null for a removal. */
  Value.@Nullable Dictionary value();

  /** Returns whether it only waits for the earlier writes of its key, and never for the leader. */
  boolean staysPlain();

  /** Tells it that it still waits. Returns the nanoseconds after which to tell it again. */
  long stillWaits(Now now);

  /**
   * The leader has made the write.
   *
   * @param existed whether the key had a value before
   * @param written changes that a majority and this node have, and that include the result
   */
  void counted(Now now, boolean existed, VersionVector written);

  void refused(OverlayException why);

  /** Its node must make the write itself, now. */
  void makePlain(Now now);
}
