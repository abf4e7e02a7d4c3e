package dev.starling.core.config;

import java.time.Duration;

/**
 * Settings for failure detection. The constructor throws {@link IllegalArgumentException} if a
 * value is out of range.
 *
 * @param pingInterval time between two pings to a node; above zero
 * @param suspectAfter how long a node may be silent before it is suspect; at least {@code
 *     pingInterval}
 * @param downAfter how long a node may be silent before it is down; longer than {@code
 *     suspectAfter}, at most a century
 * @param forgetAfter how long a node that is down stays in the list of members; at most a century
 * @param maxMembers maximum number of nodes in the list of members, including those that are down;
 *     at least 1. Leaves do not count: they have four times as many places of their own
 */
public record HealthConfig(
    Duration pingInterval,
    Duration suspectAfter,
    Duration downAfter,
    Duration forgetAfter,
    int maxMembers) {

  /** A century. Nanoseconds overflow 64 bits after 292 years. */
  private static final Duration LONGEST = Duration.ofDays(36_525);

  public static final HealthConfig DEFAULT =
      new HealthConfig(
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          Duration.ofHours(1),
          4_096);

  public HealthConfig {
    if (pingInterval.isNegative() || pingInterval.isZero()) {
      throw new IllegalArgumentException(
          "ping-interval: " + pingInterval + " is not usable; accepted: a duration above zero");
    }
    if (suspectAfter.compareTo(pingInterval) < 0) {
      throw new IllegalArgumentException(
          "suspect-after: "
              + suspectAfter
              + " is shorter than the ping-interval of "
              + pingInterval);
    }
    if (downAfter.compareTo(suspectAfter) <= 0) {
      throw new IllegalArgumentException(
          "down-after: " + downAfter + " is not longer than suspect-after, " + suspectAfter);
    }
    if (forgetAfter.isNegative()) {
      throw new IllegalArgumentException("forget-after: " + forgetAfter + " is negative");
    }
    if (downAfter.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("down-after: " + downAfter + " is longer than " + LONGEST);
    }
    if (forgetAfter.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "forget-after: " + forgetAfter + " is longer than " + LONGEST);
    }
    if (maxMembers < 1) {
      throw new IllegalArgumentException(
          "max-members: " + maxMembers + " is not usable; accepted: 1 or more");
    }
  }
}
