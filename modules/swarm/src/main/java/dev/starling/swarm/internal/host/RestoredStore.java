package dev.starling.swarm.internal.host;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.Write;
import dev.starling.swarm.RawStore;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What backups and restores need of a node that may have begun empty. Thread-safe. */
public interface RestoredStore extends RawStore {
  /**
   * A write that depends on what its key has by then.
   *
   * @param condition runs on the event loop, in the same step as the write. It gets the present
   *     write of the key, also one that is not on disk yet, or null
   */
  record Put(
      OverlayKey key,
      Value.Dictionary value,
      Predicate<@Nullable Write<OverlayKey, Value.Dictionary>> condition) {}

  /** Tells whether the node still lacks the data of its swarm. Does not block. */
  FirstData firstData();

  /** Tells whether the node goes on while the caller waits for it. */
  boolean canWait();

  /** Tells whether the node has begun empty so recently that it waits for older data. */
  CompletionStage<Boolean> mayAwaitHistory();

  /** Tells whether it waits for data that a leaf has shown it, which need not be connected now. */
  CompletionStage<Boolean> awaitsNotedHistory();

  /**
   * Makes the writes whose conditions hold, and completes with their number. If one of these is
   * refused, all are.
   */
  CompletionStage<Integer> putAll(List<Put> puts);

  /** The same for one write that is no part of a restore, and so has the usual limits. */
  CompletionStage<Integer> put(Put put);

  /** The same for one write with an earlier timestamp. It leaves a value with a later one. */
  CompletionStage<Integer> putSaved(Put put, long stamp);
}
