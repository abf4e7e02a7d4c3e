package dev.starling.core.api;

import java.time.Duration;

/**
 * A named lock that is not free, as the commander sees it.
 *
 * @param name the name of the lock
 * @param owner the description that the holder has given; may be empty
 * @param token the fencing token of the lease
 * @param released whether the lease has ended, and only its minimum holding time still runs
 * @param remaining when the lock is free unless its holder renews, extends or closes the lease
 */
public record HeldLock(
    String name, String owner, Token token, boolean released, Duration remaining) {
  /** Returns the full name of the holder's node. */
  public String node() {
    return token.node();
  }
}
