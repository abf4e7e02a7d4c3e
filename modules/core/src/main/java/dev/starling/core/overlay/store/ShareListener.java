package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.port.EventSink;
import dev.starling.crdt.CausalStore;

/** Follows the entries that make up counters, and reports their changes in place of the replica. */
public interface ShareListener {
  /** Returns whether a key belongs to counters. */
  boolean covers(OverlayKey key);

  /**
   * The writes of a key that it {@link #covers} may have changed.
   *
   * @param staged whether the key has writes, counting those that are not on disk yet
   * @param events receives an event for each node whose shares have another total now
   */
  void update(
      long epochMillis,
      OverlayKey key,
      CausalStore<OverlayKey, Value.Dictionary> store,
      boolean staged,
      EventSink events);

  /** Incarnations may have been retired, so that their shares can be folded. */
  void handleRetired();
}
