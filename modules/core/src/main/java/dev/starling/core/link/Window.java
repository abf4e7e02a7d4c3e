package dev.starling.core.link;

/**
 * The number of bytes that may be under way: what the path holds, plus a short queue that keeps it
 * busy.
 *
 * <p>Each round trip moves the window towards {@code window × (base + target) / (base + queue)},
 * which holds still when the queue is as long as the target (Wei et al., "FAST TCP", 2006). The
 * target falls with the square root of the rate (Kumar et al., "Swift", 2020). Connections that
 * share a radio see the same queue, so the faster one yields until their rates are equal.
 */
final class Window {
  /** Two packets, which any link can take. */
  static final int INITIAL_BYTES = 3_000;

  /** A smaller piece would consist mostly of headers. */
  static final int MIN_BYTES = 600;

  /** Fits into one packet, also with TLS and in most tunnels. */
  private static final int PACKET_BYTES = 1_360;

  static final int MAX_BYTES = 16 << 20;

  /** The least target. It covers the time for which a busy process does not run. */
  private static final double MIN_TARGET_SECONDS = 0.02;

  /** Divided by the root of bytes per second, adds 0.18 s at 64 kbit/s, and 0.05 s at 1 Mbit/s. */
  private static final double SLOW_TARGET = 16;

  /** The window grows by at most this many bytes for each confirmed one. */
  private static final double MAX_GAIN = 8;

  private double bytes = INITIAL_BYTES;
  private double baseSeconds;
  private long roundTripNanos;

  /** The bytes that were confirmed since a mark last met a queue. */
  private long calmBytes = INITIAL_BYTES;

  /** Whether the last mark has met a queue far above the target, and when the first such did. */
  private boolean isLong;

  private long longSinceNanos;
  private double targetSeconds = 0.1;
  private int pieceBytes = PACKET_BYTES;

  int bytes() {
    return (int) bytes;
  }

  /** Returns the usual distance between marks, and the most that one message may take at once. */
  int pieceBytes() {
    return pieceBytes;
  }

  /** Returns the time that bytes should wait in the queues of a full path. */
  long targetNanos() {
    return (long) (targetSeconds * 1e9);
  }

  /**
   * Returns how long to wait after these bytes, so that a window is spread over the round trip.
   * Sent at once, it would fill the queue and then leave the path idle.
   */
  long gapNanos(long writtenBytes) {
    return calmBytes >= bytes / 2
        ? 0
        : (long) (0.75 * roundTripNanos * Math.min(writtenBytes / bytes, 1));
  }

  /**
   * The peer has confirmed bytes.
   *
   * @param full whether the window has kept anything from being sent. Otherwise a short queue says
   *     nothing about a larger window, which grows only as far as the traffic needs it
   */
  void confirmed(
      long nowNanos, long confirmedBytes, PathDelay delay, boolean full, double bytesPerSecond) {
    baseSeconds = delay.baseNanos() / 1e9;
    double queue = delay.queueNanos() / 1e9;
    if (!isLong) {
      longSinceNanos = nowNanos;
    }
    isLong = queue >= 2 * targetSeconds;
    if (isLong && nowNanos - longSinceNanos < delay.baseNanos() / 2) {
      // A lost packet holds back the marks behind it, which then arrive together. A queue lasts.
      return;
    }
    double gain = (targetSeconds - queue) / Math.max(baseSeconds + queue, 1e-4);
    calmBytes = queue < targetSeconds / 3 ? calmBytes + confirmedBytes : 0;
    if (calmBytes >= bytes / 2) {
      gain = Math.max(gain / 2, 1); // The path is far from full.
    } else if (queue < 2 * targetSeconds) {
      gain *= 0.6; // The effect shows only after a round trip, so a full step would swing.
    }
    roundTripNanos = Math.min(delay.smoothedNanos(), delay.baseNanos() + 3 * targetNanos());
    double next = bytes + confirmedBytes * Math.min(gain, MAX_GAIN);
    resize(full ? next : Math.min(next, Math.max(bytes, neededFor(bytesPerSecond))));
  }

  /** The window was not used for a while, in which the path may have become slower. */
  void unused(double bytesPerSecond) {
    resize(Math.min(bytes, Math.max(bytes / 2, neededFor(bytesPerSecond))));
  }

  private double neededFor(double bytesPerSecond) {
    return Math.max(INITIAL_BYTES, 2 * bytesPerSecond * (baseSeconds + targetSeconds));
  }

  private void resize(double next) {
    bytes = Math.max(MIN_BYTES, Math.min(next, MAX_BYTES));
    double bytesPerSecond = bytes / (baseSeconds + targetSeconds);
    targetSeconds =
        Math.max(MIN_TARGET_SECONDS, baseSeconds / 8 + SLOW_TARGET / Math.sqrt(bytesPerSecond));
    // A piece is written at once, so it must not fill the queue by itself.
    double piece = Math.min(bytes / 2, 0.6 * targetSeconds * bytesPerSecond);
    // TCP counts packets, and each has headers, so they should be full.
    long packets = (long) (piece / PACKET_BYTES + 0.4);
    pieceBytes = packets == 0 ? (int) Math.max(MIN_BYTES, piece) : (int) packets * PACKET_BYTES;
  }
}
