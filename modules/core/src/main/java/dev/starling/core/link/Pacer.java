package dev.starling.core.link;

/**
 * Divides a {@link Window} into pieces, and spreads them over the round trip. Sent at once, they
 * would fill the queue and then leave the path idle.
 */
final class Pacer {
  /** Fits into one packet, also with TLS and in most tunnels. */
  static final int PACKET_BYTES = 1_360;

  /** A piece is written at once, so it must not fill the queue by itself. */
  private static final double PIECE_SHARE_OF_TARGET = 0.6;

  /** Less than all of it, so that the window limits the rate, and the gaps do not. */
  private static final double SHARE_OF_ROUND_TRIP = 0.75;

  /** Pieces that follow each other faster are spread well enough by their receipts. */
  private static final long MIN_GAP_NANOS = 10_000_000;

  private final Window window;
  private int pieceBytes;
  private boolean holdsBack;
  private long endNanos;

  Pacer(Window window) {
    this.window = window;
    handleWindowChanged();
  }

  /** Returns the usual distance between marks, and the most that one message may take at once. */
  int pieceBytes() {
    return pieceBytes;
  }

  /** Computes the size of a piece, which is needed several times for each message. */
  void handleWindowChanged() {
    double seconds =
        Math.min(PIECE_SHARE_OF_TARGET * window.targetNanos(), window.roundTripNanos() / 2.0) / 1e9;
    double bytes = seconds * window.bytesPerSecond();
    // TCP counts packets, and each has headers, so they should be full.
    int packets = (int) Math.round(bytes / PACKET_BYTES);
    pieceBytes = packets == 0 ? (int) Math.max(Window.MIN_BYTES, bytes) : packets * PACKET_BYTES;
  }

  /** A full link has written a piece. */
  void handlePiece(long nowNanos, long bytes) {
    double share = Math.min((double) bytes / window.bytes(), 1);
    long gapNanos = (long) (SHARE_OF_ROUND_TRIP * share * window.roundTripNanos());
    if (gapNanos >= MIN_GAP_NANOS && !window.isGrowing() && !window.competes()) {
      holdUntil(nowNanos + gapNanos);
    }
  }

  void holdUntil(long nanos) {
    holdsBack = true;
    endNanos = nanos;
  }

  boolean holdsBack() {
    return holdsBack;
  }

  long untilNextNanos(long nowNanos) {
    return holdsBack ? endNanos - nowNanos : Long.MAX_VALUE;
  }

  void advance(long nowNanos) {
    holdsBack &= endNanos - nowNanos > 0;
  }
}
