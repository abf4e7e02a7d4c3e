package dev.starling.testkit;

import dev.starling.testkit.world.Bottleneck;
import java.time.Duration;
import java.util.List;

/**
 * A link of a {@link VirtualSwarm} that can be made slow or lossy, also while traffic flows. It
 * starts without a limit. Traffic crosses it as TCP packets of at most 1,500 bytes, so a lost
 * packet delays those behind it until it has been sent again.
 */
public final class VirtualLink {
  private final List<Bottleneck> directions;

  VirtualLink(Bottleneck... directions) {
    this.directions = List.of(directions);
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
