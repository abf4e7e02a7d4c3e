package dev.starling.core.dial;

import dev.starling.core.port.Now;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Who says that a node exists, and for how long that counts. */
final class Sighting {
  static final Duration FOREVER = Duration.ofDays(36_525);

  private @Nullable String strategy;
  private @Nullable Long untilNanos;
  private boolean configured;
  private boolean listed;
  private boolean onlyRecalled;

  /** Takes a report of a strategy, or with null that of a member or the program. */
  void add(Now now, @Nullable String by, Duration holds) {
    strategy = strategy == null ? by : strategy;
    onlyRecalled = false;
    if (holds.compareTo(FOREVER) >= 0) {
      configured = true;
      return;
    }
    long nanos = now.nanos() + (holds.isNegative() ? 0 : holds.toNanos());
    if (untilNanos == null || nanos - untilNanos > 0) {
      untilNanos = nanos;
    }
  }

  /** The last report came from a list of members. */
  void markListed() {
    listed = true;
  }

  /** Takes a name from the disk of this node. */
  void recall(Now now, Duration holds) {
    boolean isUnreported = onlyRecalled || !holds(now);
    add(now, null, holds);
    onlyRecalled = isUnreported;
  }

  boolean isOnlyRecalled() {
    return onlyRecalled;
  }

  /** Ends the reports that do not hold for ever. */
  void expire() {
    untilNanos = null;
  }

  /** Returns the strategy that found it first; null if none has. */
  @Nullable String strategy() {
    return strategy;
  }

  boolean holds(Now now) {
    return configured || (untilNanos != null && untilNanos - now.nanos() > 0);
  }

  /** Returns whether it is in a fixed list of hosts, or the program has made it a base. */
  boolean isConfigured() {
    return configured;
  }

  /** Returns whether a strategy has reported it that finds no nodes of other swarms. */
  boolean isListed() {
    return listed;
  }

  boolean isNamed() {
    return strategy != null || configured;
  }
}
