package dev.starling.benchmarks.links;

import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * One direction of a link: a buffer that drops its tail, a rate, loss and a delay. Packets keep
 * their order. Thread-safe.
 */
final class Pipe {
  /** Jitter is drawn anew at this interval, whatever the traffic is. */
  private static final long JITTER_NANOS = 50_000_000;

  private final Profile profile;
  private final boolean up;
  private final RandomGenerator random;
  private final long jitterSeed;

  /** The other times count from this moment, at which a recording begins. */
  private final long originNanos;

  private long idleFromNanos;
  private long lastArrivalNanos;

  /** The room of a recording that is used or has gone by. */
  private long spentBytes;

  private long bytes;
  private boolean cut;

  /** Creates an empty pipe; {@code up} selects the direction of a recording. */
  Pipe(Profile profile, boolean up, RandomGenerator random, long originNanos) {
    this.profile = profile;
    this.up = up;
    this.random = random;
    this.jitterSeed = random.nextLong();
    this.originNanos = originNanos;
  }

  /** Returns when a packet that enters now arrives; empty if it is lost. */
  synchronized OptionalLong arrivalNanos(long nowNanos, int size) {
    long atNanos = Math.max(0, nowNanos - originNanos);
    Recording recording = profile.recording();
    if (cut || !(recording == null ? enqueue(atNanos, size) : enqueue(recording, atNanos, size))) {
      return OptionalLong.empty();
    }
    bytes += size;
    if (random.nextDouble() < profile.loss()) {
      return OptionalLong.empty();
    }
    long delayNanos = recording == null ? delayNanos() : recording.delayNanos(idleFromNanos);
    lastArrivalNanos = Math.max(lastArrivalNanos, idleFromNanos + delayNanos);
    return OptionalLong.of(originNanos + lastArrivalNanos);
  }

  private boolean enqueue(long atNanos, int size) {
    long sentNanos = Math.max(atNanos, idleFromNanos) + nanosFor(size);
    if (sentNanos - atNanos > nanosFor(profile.bufferBytes())) {
      return false;
    }
    idleFromNanos = sentNanos;
    return true;
  }

  private boolean enqueue(Recording recording, long atNanos, int size) {
    Recording.Slots slots = up ? recording.up() : recording.down();
    long pastBytes = slots.firstFrom(atNanos) * Profile.PACKET_BYTES;
    long endBytes = Math.max(pastBytes, spentBytes) + size;
    if (endBytes - pastBytes > profile.bufferBytes()) {
      return false;
    }
    spentBytes = endBytes;
    idleFromNanos = slots.nanosOf((endBytes - 1) / Profile.PACKET_BYTES);
    return true;
  }

  private long delayNanos() {
    Profile.Jitter jitter = profile.jitter();
    long jitterMillis =
        new SplittableRandom(jitterSeed + idleFromNanos / JITTER_NANOS)
            .nextInt(jitter.leastMillis(), jitter.mostMillis() + 1);
    return profile.roundTripMillis() * 500_000L + jitterMillis * 1_000_000;
  }

  private long nanosFor(int size) {
    return size * 1_000_000_000L / profile.bytesPerSecond();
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
