package dev.starling.core.monitor;

import dev.starling.core.link.LinkScheduler;
import java.util.List;

/** Estimates what the links to members carry, in bytes per second. */
final class Capacities {
  private static final double ROUND_TRIP_BYTES = 220;

  /** Above this, the measured capacity is a rough figure. */
  private static final double NARROW_BYTES_PER_SECOND = 30_000;

  /** Above this, it is only a lower bound. */
  static final double MEASURABLE_BYTES_PER_SECOND = 100_000;

  /** For a link that a jam keeps from being measured. */
  private static final double GUESSED_BYTES_PER_SECOND = 8_000;

  /** The measurements of one channel differ by up to this factor. */
  private static final double SCATTER = 3;

  private final LinkScheduler links;

  Capacities(LinkScheduler links) {
    this.links = links;
  }

  /**
   * Keeps the border between narrow and wide away from the typical link, or it would divide a
   * channel.
   */
  static double border(double median) {
    return median < NARROW_BYTES_PER_SECOND
        ? Math.max(NARROW_BYTES_PER_SECOND, SCATTER * median)
        : Math.min(NARROW_BYTES_PER_SECOND, median / SCATTER);
  }

  double median(List<MonitoredNode> members) {
    return members.stream().mapToDouble(this::of).sorted().toArray()[members.size() / 2];
  }

  double of(MonitoredNode member) {
    double measured = links.lineBytesPerSecond(member.node);
    long nanos = member.pings.lastRttNanos();
    if (measured == 0) {
      return nanos > 0 && nanos < Crowding.JAM_NANOS / 2 && !links.isCrowded(member.node)
          ? MEASURABLE_BYTES_PER_SECOND
          : GUESSED_BYTES_PER_SECOND;
    }
    // Jitter can spoil a measurement, but a ping and its answer have passed in a round trip.
    return Math.max(measured, nanos == 0 ? 0 : 1e9 * ROUND_TRIP_BYTES / nanos);
  }
}
