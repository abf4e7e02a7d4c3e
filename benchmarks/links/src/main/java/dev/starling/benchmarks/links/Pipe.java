package dev.starling.benchmarks.links;

import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** One direction of a link: a buffer that drops its tail, a rate, loss and a delay. Thread-safe. */
final class Pipe {
  private final Profile profile;
  private final RandomGenerator random;
  private long idleFromNanos;
  private long bytes;
  private boolean cut;

  Pipe(Profile profile, RandomGenerator random, long nowNanos) {
    this.profile = profile;
    this.random = random;
    idleFromNanos = nowNanos;
  }

  /** Returns when a packet that enters now arrives; empty if it is lost. */
  synchronized OptionalLong arrivalNanos(long nowNanos, int size) {
    long waitNanos = Math.max(0, idleFromNanos - nowNanos);
    if (cut || waitNanos + nanosFor(size) > nanosFor(profile.bufferBytes)) {
      return OptionalLong.empty();
    }
    bytes += size;
    idleFromNanos = nowNanos + waitNanos + nanosFor(size);
    return random.nextDouble() < profile.loss
        ? OptionalLong.empty()
        : OptionalLong.of(idleFromNanos + profile.roundTripMillis * 500_000L);
  }

  private long nanosFor(int size) {
    return size * 1_000_000_000L / profile.bytesPerSecond;
  }

  /** While a pipe is cut, it drops all packets without a sign. */
  synchronized void setCut(boolean cut) {
    this.cut = cut;
  }

  /** Returns the bytes that have used the link, with their headers. */
  synchronized long bytes() {
    return bytes;
  }
}
