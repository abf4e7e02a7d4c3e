package dev.starling.core.overlay;

import dev.starling.core.api.OutcomeUnknownException;

/**
 * Callback for {@link TacticalOverlay#awaitAck}. Exactly one method is called, on the event loop.
 */
public interface AckCallback {
  /** Enough nodes have the writes. */
  void acknowledged();

  /** Too few nodes have confirmed the writes in time. */
  void unknown(OutcomeUnknownException why);
}
