package dev.starling.testkit;

import dev.starling.testkit.world.BareSocket;
import dev.starling.testkit.world.Bottleneck;
import java.time.Duration;
import java.util.List;

/**
 * A link of a {@link VirtualSwarm} that can be made slow or lossy, also while traffic flows. It
 * starts without a limit. Traffic crosses it as TCP packets of at most 1,500 bytes, so a lost
 * packet delays those behind it until it has been sent again.
 */
public final class VirtualLink {
  private static final int MAX_DOWNLOADS = 100;

  /** A year, which virtual time can still count in nanoseconds. */
  private static final long MAX_TRACE_MILLIS = 365 * 86_400_000L;

  private final List<Bottleneck> directions;
  private final Bottleneck there;
  private final Bottleneck back;

  VirtualLink(Bottleneck... directions) {
    this.directions = List.of(directions);
    this.there = directions[0];
    this.back = directions[directions.length - 1];
  }

  /** Limits the link to so many bits per second, including the headers of packets. */
  public VirtualLink rate(long bitsPerSecond) {
    require(bitsPerSecond > 0, "the rate must be positive, but is " + bitsPerSecond);
    directions.forEach(direction -> direction.setRate(bitsPerSecond));
    return this;
  }

  /** Adds half of this time to the journey of each packet. */
  public VirtualLink roundTrip(Duration time) {
    require(!time.isNegative(), "the round trip must not be negative, but is " + time);
    directions.forEach(direction -> direction.setDelay(time.dividedBy(2)));
    return this;
  }

  /** Loses each packet with this probability: 0.02 loses 2 % of them. */
  public VirtualLink loss(double probability) {
    require(
        probability >= 0 && probability < 1,
        "the loss must be at least 0 and below 1, but is " + probability);
    directions.forEach(direction -> direction.setLoss(probability));
    return this;
  }

  /**
   * Sets how many bytes can wait for the link; further packets are lost. The default is what the
   * link carries in one second, and at least 64,000.
   */
  public VirtualLink buffer(int bytes) {
    require(
        bytes >= Bottleneck.PACKET_BYTES,
        "the buffer must hold a packet of 1500 bytes, but has " + bytes);
    directions.forEach(direction -> direction.setBuffer(bytes));
    return this;
  }

  /**
   * Adds a delay between these two to each direction, as on busy Wi-Fi. It changes every 50 ms, and
   * packets keep their order.
   */
  public VirtualLink jitter(Duration min, Duration max) {
    require(
        !min.isNegative() && min.compareTo(max) <= 0,
        "the jitter needs 0 <= min <= max, but is from " + min + " to " + max);
    directions.forEach(direction -> direction.setJitter(min, max));
    return this;
  }

  /**
   * Lets all directions share one rate and one buffer. Each change of direction takes this time.
   */
  public VirtualLink halfDuplex(Duration turn) {
    require(!turn.isNegative(), "the time to turn must not be negative, but is " + turn);
    there.takeTurnsWith(back, turn);
    return this;
  }

  /**
   * Sets how many TCP downloads of other programs fill the link; 0 ends them. They go from the
   * first node of the link to the second, or to the only one. The link needs a rate or a trace
   * first.
   */
  public VirtualLink otherTraffic(int downloads) {
    require(
        downloads >= 0 && downloads <= MAX_DOWNLOADS,
        "there can be 0 to " + MAX_DOWNLOADS + " downloads, but not " + downloads);
    require(
        downloads == 0 || there.bitsPerSecond() < Long.MAX_VALUE,
        "a download cannot fill a link without a limit; call rate or replay before otherTraffic");
    there.setDownloads(downloads, back);
    return this;
  }

  /** Loses all packets in both directions, from now on for this time. */
  public VirtualLink fade(Duration time) {
    require(!time.isNegative(), "the time of a fade must not be negative, but is " + time);
    directions.forEach(direction -> direction.fade(time));
    return this;
  }

  /**
   * Replaces the rate of each direction by a recording, which starts now and repeats, until {@link
   * #rate} is called.
   *
   * @param trace the milliseconds at which 1,500 bytes may pass, in ascending order, as in the
   *     lines of a Mahimahi trace. A number that is repeated lets several packets pass
   */
  public VirtualLink replay(long[] trace) {
    return replay(trace, trace);
  }

  /**
   * Same as {@link #replay(long[])}, with a recording for each direction.
   *
   * @param down from the first node of the link to the second, or to the only one. A channel and a
   *     half-duplex link use it for all directions
   */
  public VirtualLink replay(long[] down, long[] up) {
    checkTrace(down);
    checkTrace(up);
    back.replay(up);
    there.replay(down);
    return this;
  }

  private static void checkTrace(long[] trace) {
    long last = 0;
    for (int i = 0; i < trace.length; i++) {
      if (trace[i] < last) {
        throw new IllegalArgumentException(
            "a trace must ascend from 0, but has "
                + trace[i]
                + " after "
                + last
                + " at index "
                + i);
      }
      last = trace[i];
    }
    require(
        last > 0 && last <= MAX_TRACE_MILLIS,
        "a trace must end between 1 ms and a year after its start, but ends at " + last + " ms");
  }

  /** Opens a TCP connection in the direction of the downloads, to compare nodes with. */
  BareSocket connect() {
    return there.connect(back);
  }

  /**
   * Returns the bytes that were sent over the link in both directions since it was first asked for,
   * including headers, acknowledgements and repetitions.
   */
  public long bytes() {
    return directions.stream().mapToLong(Bottleneck::carriedBytes).sum();
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
