package dev.starling.core.port;

/**
 * The time at which an input is handled. The core never reads a clock itself.
 *
 * @param nanos monotonic clock with an arbitrary origin; compare values by their difference only
 * @param epochMillis wall clock, in milliseconds since the epoch
 */
public record Now(long nanos, long epochMillis) {}
