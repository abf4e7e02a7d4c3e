package dev.starling.swarm.internal.loop;

import dev.starling.core.api.Priority;
import dev.starling.core.comms.CommsManager;
import java.time.Duration;

/** Checks the lifetime of a message, and converts it for the core. */
public final class Lifetime {
  private static final Duration ENDLESS = Duration.ofDays(365);

  private Lifetime() {}

  /**
   * Returns the nanoseconds, or {@link CommsManager#NO_LIFETIME} for a very long time.
   *
   * @throws IllegalArgumentException if it is not positive
   */
  public static long toNanos(Duration lifetime) {
    if (lifetime.isNegative() || lifetime.isZero()) {
      throw new IllegalArgumentException("lifetime: " + lifetime + " is not positive");
    }
    return lifetime.compareTo(ENDLESS) > 0 ? CommsManager.NO_LIFETIME : lifetime.toNanos();
  }

  /**
   * Checks that messages of a priority can have a lifetime.
   *
   * @throws IllegalArgumentException if they are critical
   */
  public static void check(Priority priority) {
    if (priority == Priority.CRITICAL) {
      throw new IllegalArgumentException(
          "a critical message has no lifetime, because it is retried until critical-deadline;"
              + " use the priority HIGH for a message that may be dropped");
    }
  }
}
