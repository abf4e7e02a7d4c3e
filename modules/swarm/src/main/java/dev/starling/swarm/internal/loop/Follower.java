package dev.starling.swarm.internal.loop;

import dev.starling.core.api.Value;
import org.jspecify.annotations.Nullable;

/**
 * Is told which entries of a map or set it must read again from its {@link SharedIndex}.
 *
 * <p>The methods that take news run with the monitor of the index, so they must be quick. Reads are
 * reported without it.
 */
public interface Follower {
  /** Returns the start of the ids of the collection. */
  String prefix();

  /**
   * The stored value of an entry may have changed, or readers have seen one that was not stored.
   *
   * @param before what readers may have seen; null for no entry
   * @param after what is stored now
   */
  void mark(String id, @Nullable Value before, @Nullable Value after);

  /** The work of {@link SharedIndex#callFor} is about to read an entry of any collection. */
  void handleRead(String id);

  /** That work is about to list or count the entries whose ids start with a text. */
  void handleListing(String start);

  /** Returns whether that work handles a key again although its stored value is the same. */
  boolean isRetelling();

  /** The writes that {@link SharedIndex#awaitDrafts} has found are stored or refused. */
  void handleSettled();

  /** An input has ended that may have brought news. Runs on the event loop, without the monitor. */
  void afterNews();
}
