package dev.starling.swarm;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;

/**
 * The shared data of a node as it is stored, for tools such as backups. Applications use {@link
 * Overlay}, maps, sets and counters instead. Writes complete and fail like those of {@link
 * Overlay}.
 */
public interface RawStore {

  /** Writes a stored value, which may be an entry of a map or set, as a new change of this node. */
  CompletionStage<Void> put(OverlayKey key, Value.Dictionary value);

  /**
   * Merges a whole store with its history, as if the node that had it had joined the swarm. Changes
   * that this node has already seen have no effect, so merging twice equals merging once.
   */
  CompletionStage<Void> merge(OverlaySnapshot saved);

  /** Returns the values of all counters in a snapshot, by name. Reads the whole snapshot. */
  SortedMap<String, Long> counters(OverlaySnapshot snapshot);
}
