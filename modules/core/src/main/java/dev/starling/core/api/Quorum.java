package dev.starling.core.api;

/**
 * The number of votes that a commander needs. The constructor throws {@link
 * IllegalArgumentException} if a value is out of range.
 *
 * @param size number of votes, including the commander's own. With 1 there is no election by vote,
 *     and each partition has its own commander
 * @param seats wanted number of voters; 0 if every member that is not an observer votes
 */
public record Quorum(int size, int seats) {
  /** Maximum of {@code seats}. */
  public static final int MAX_SEATS = 64;

  /** No votes: the eldest member of each partition commands. */
  public static final Quorum ONE = new Quorum(1, 0);

  public Quorum {
    if (size < 1) {
      throw new IllegalArgumentException(
          "quorum-size: " + size + " is not usable; accepted: 1 or more");
    }
    if (seats < 0 || seats > MAX_SEATS || (seats > 0 && 2 * size <= seats)) {
      throw new IllegalArgumentException(
          "quorum: " + size + " of " + seats + " is no majority of at most " + MAX_SEATS);
    }
  }

  /**
   * Returns a quorum of {@code size} votes among any number of voters. With more than {@code 2 *
   * size - 1} voters, two partitions can each have a commander. So above 1, locks, shards,
   * singletons and atomic calls are refused.
   */
  public static Quorum ofSize(int size) {
    return new Quorum(size, 0);
  }

  /**
   * Returns a majority of {@code voters} members. The swarm chooses them, and gives the seat of one
   * that leaves or dies to another member. With 1 there is no vote, as with {@link #ONE}.
   */
  public static Quorum majorityOf(int voters) {
    if (voters < 1 || voters > MAX_SEATS) {
      throw new IllegalArgumentException(
          "majorityOf: " + voters + " voters are not usable; accepted: 1 to " + MAX_SEATS);
    }
    return new Quorum(voters / 2 + 1, voters);
  }

  /**
   * Returns whether any two quorums share a voter if there are {@code voters} of them, so that
   * there is at most one commander.
   */
  public boolean isSafe(int voters) {
    return seats > 0 || voters <= maxVoters();
  }

  /** Returns the largest number of voters for which any two quorums share one. */
  public int maxVoters() {
    return seats > 0 ? seats : 2 * size - 1;
  }
}
