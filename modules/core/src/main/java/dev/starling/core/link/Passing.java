package dev.starling.core.link;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * A lane in which messages with a lifetime wait. Before each turn, its {@link Source} may choose
 * one that passes the others. Those get a limited share of the lane, so that they starve nothing.
 */
public final class Passing {
  /** So much may go between two pieces of another message, even if a piece is smaller. */
  public static final int SMALL_BYTES = 2_048;

  /** Passing messages may exceed their share by what the link carries in this time. */
  private static final double BURST_SECONDS = 0.5;

  /** Messages without a lifetime keep three quarters of the lane, and others half. */
  private static final int PRICE_BESIDE_LASTING = 3;

  private final Lane lane;
  private final Path path;
  private @Nullable Message unfinished;
  private int restBytes;
  private long begunNanos;
  private long owedBytes;
  private int price = 1;

  Passing(Lane lane, Path path) {
    this.lane = lane;
    this.path = path;
  }

  public Lane lane() {
    return lane;
  }

  /** Returns the message of which a part has yet to leave; null if there is none. */
  public @Nullable Message unfinished() {
    return unfinished;
  }

  /** Returns the size of that part. */
  public int restBytes() {
    return restBytes;
  }

  /** Returns for how long the lane is known to have been writing that message. */
  public long writingNanos(Now now) {
    return unfinished == null ? 0 : now.nanos() - begunNanos;
  }

  /** Returns the size up to which a message may pass an unfinished one. */
  public int smallBytes() {
    return Math.max(SMALL_BYTES, Math.min(path.pacer.pieceBytes(), Link.MAX_PIECE_BYTES));
  }

  public double bytesPerSecond() {
    return path.window.bytesPerSecond();
  }

  /** Returns how long it may take until the next turn. */
  public long turnNanos() {
    return Math.max(path.window.roundTripNanos(), path.delay.smoothedNanos());
  }

  /** Tells whether the chosen message passes one without a lifetime. */
  public void setPassesLasting(boolean lasting) {
    price = lasting ? PRICE_BESIDE_LASTING : 1;
  }

  /** Begins a turn, and returns whether a message may pass in it. */
  @SuppressWarnings("ReferenceEquality") // Two messages may have the same content.
  boolean begin(Now now, @Nullable Message current, int rest) {
    begunNanos = current == unfinished ? begunNanos : now.nanos();
    unfinished = current;
    restBytes = rest;
    return owedBytes < price * BURST_SECONDS * bytesPerSecond();
  }

  void wrote(long bytes, boolean passed) {
    owedBytes = Math.max(0, owedBytes + (passed ? price * bytes : -bytes));
  }
}
