package dev.starling.swarm.internal.host;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.swarm.RawStore;
import java.util.concurrent.CompletionStage;

/** What backups and restores need of a node that may have begun empty. Thread-safe. */
public interface RestoredStore extends RawStore {
  /** Tells whether the node still lacks the data of its swarm. Does not block. */
  FirstData firstData();

  /** Tells whether the node goes on while the caller waits for it. */
  boolean canWait();

  /** Tells whether the node has begun empty so recently that it waits for older data. */
  CompletionStage<Boolean> mayAwaitHistory();

  /** Tells whether it waits for data that a leaf has shown it, which need not be connected now. */
  CompletionStage<Boolean> awaitsNotedHistory();

  /** Like {@link #put} with an earlier timestamp. It leaves a value with a later one. */
  CompletionStage<Void> putSaved(OverlayKey key, Value.Dictionary value, long stamp);
}
