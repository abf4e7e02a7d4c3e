package dev.starling.core.message;

import dev.starling.crdt.VersionVector;

/**
 * What the earlier holders of a lock have left in the shared data, as far as one commander knows.
 *
 * @param failure the number of the last end of a lease whose writes the commander does not know; 0
 *     stands for all before its term. The next holder must have caught up with a majority since
 * @param writes those that releases have named since then
 */
public record NamedWrites(long failure, VersionVector writes) {
  /** A release names at most so many writers, which keeps each grant small. */
  public static final int MAX_WRITERS = 16;
}
