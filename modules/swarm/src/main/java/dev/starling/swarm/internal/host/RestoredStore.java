package dev.starling.swarm.internal.host;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.swarm.RawStore;
import java.util.concurrent.CompletionStage;

/** What a restore needs of a base of restricted leaves. Thread-safe. */
public interface RestoredStore extends RawStore {
  /** Tells whether the node has begun empty so recently that it waits for older data. */
  CompletionStage<Boolean> mayAwaitHistory();

  /** Like {@link #put} with an earlier timestamp. It leaves a value with a later one. */
  CompletionStage<Void> putSaved(OverlayKey key, Value.Dictionary value, long stamp);
}
