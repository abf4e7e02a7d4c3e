package dev.starling.simulator.links;

import dev.starling.simulator.links.Paths.Shape;
import dev.starling.testkit.VirtualLink;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * What ordinary networks add to the {@link Shape} of a link. Times are in seconds.
 *
 * @param turn the time to change the direction of a half-duplex link; 0 for any other
 * @param varyingSeed generates a rate that varies as that of a moving phone; 0 for a steady one
 */
record Trouble(double jitter, boolean download, double turn, long varyingSeed) {
  static final Trouble NONE = new Trouble(0, false, 0, 0);

  /** A varying rate stays within this factor of the nominal one. */
  private static final double SWING = 2;

  private static final int LONGEST_GAP_MILLIS = 300;

  void applyTo(VirtualLink link, Shape shape) {
    if (varyingSeed != 0) {
      link.replay(trace(shape, varyingSeed), trace(shape, -varyingSeed));
    }
    if (turn > 0) {
      link.halfDuplex(Timeline.duration(turn));
    }
    link.jitter(Duration.ZERO, Timeline.duration(jitter)).otherTraffic(download ? 1 : 0);
  }

  /** Returns a minute in which the rate changes about twice a second, with short gaps. */
  static long[] trace(Shape shape, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    LongStream.Builder slots = LongStream.builder();
    double level = 0;
    for (double millis = 0; millis < 60_000; ) {
      level = Math.max(-1, Math.min(level + random.nextDouble(-0.6, 0.6), 1));
      double apart =
          8e3 * Paths.PACKET_BYTES / shape.bitsPerSecond() * StrictMath.pow(SWING, level);
      millis += random.nextInt(10) == 0 ? random.nextInt(LONGEST_GAP_MILLIS) : 0;
      for (double end = millis + random.nextInt(200, 800); millis < end; millis += apart) {
        slots.add((long) millis);
      }
    }
    return slots.build().toArray();
  }

  /** Returns the most that this adds to the round trip of one packet of each of so many flows. */
  double delay(Shape shape, int flows) {
    double bytesPerSecond = shape.bitsPerSecond() / 8.0 / (varyingSeed == 0 ? 1 : SWING);
    double queue = download ? shape.bufferBytes() / bytesPerSecond : 0;
    double gap = varyingSeed == 0 ? 0 : LONGEST_GAP_MILLIS / 1e3;
    return 2 * (jitter + turn * flows) + (turn > 0 ? 2 : 1) * queue + gap;
  }

  /** Returns the part of the nominal rate that is left to the swarm in each direction. */
  double share() {
    return (download ? 0.3 : 1) * (turn > 0 ? 0.3 : 1) / (varyingSeed == 0 ? 1 : SWING);
  }

  /** A download fills the buffer until it loses packets. */
  double loss() {
    return download ? 0.01 : 0;
  }
}
