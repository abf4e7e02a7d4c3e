package dev.starling.core.port;

/**
 * The time at which an input is handled. The core never reads a clock itself.
 *
 * @param nanos monotonic clock with an arbitrary origin; compare values by their difference only
 * @param epochMillis wall clock, in milliseconds since the epoch
 * @param elapsedNanos {@code nanos} plus the time that the machine is known to have spent in
 *     standby. For dates, lifetimes and this node's own leases; not for timeouts or for promises to
 *     other nodes, which must not end early
 */
public record Now(long nanos, long epochMillis, long elapsedNanos) {
  /** The time on a machine that has not been in standby. */
  public Now(long nanos, long epochMillis) {
    this(nanos, epochMillis, nanos);
  }
}
