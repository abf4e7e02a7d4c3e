package dev.starling.core.link;

import java.util.function.IntSupplier;

/**
 * What a link is believed to carry if others leave it to us. A long delay does not lower it, unless
 * probes show that our own traffic is the cause.
 */
final class Capacity {
  /** The ten packets with which TCP starts. */
  static final int TCP_START_BYTES = 14_600;

  /** Two packets, which any link can take. */
  static final int UNKNOWN_START_BYTES = 3_000;

  private static final int LEAST_START_BYTES = 1_500;

  /** A narrow link starts with what it carries in this time. */
  private static final double START_SECONDS = 0.35;

  /** More links are unlikely to share a narrow channel. */
  private static final int MAX_SHARING = 64;

  private final IntSupplier links;
  private boolean local;
  private double lineBytesPerSecond;
  private double bytesPerSecond = UNKNOWN_START_BYTES / START_SECONDS;

  /**
   * Starts with a cautious guess.
   *
   * @param links how many links the node has. They may share a radio, and all start at once
   */
  Capacity(IntSupplier links) {
    this.links = links;
  }

  double bytesPerSecond() {
    return bytesPerSecond;
  }

  void set(double measured) {
    bytesPerSecond = measured;
  }

  /** Takes the result of a packet pair. */
  void setLine(double measured) {
    lineBytesPerSecond = measured;
  }

  /**
   * Unlike {@link #bytesPerSecond}, this does not fall to the part that other links leave. 0 if
   * unknown.
   */
  double lineBytesPerSecond() {
    return lineBytesPerSecond;
  }

  /**
   * On a local link, the window grows within milliseconds. A large start would gain nothing there,
   * and block the radio of a vehicle that has just left its depot.
   */
  void setLocal(boolean next) {
    local = next;
  }

  boolean isLocal() {
    return local;
  }

  void raiseTo(double delivered) {
    lineBytesPerSecond = lineBytesPerSecond == 0 ? 0 : Math.max(lineBytesPerSecond, delivered);
    bytesPerSecond = Math.max(bytesPerSecond, delivered);
  }

  void lowerTo(double filled) {
    bytesPerSecond = Math.min(bytesPerSecond, filled);
  }

  /** Returns what the link can take at once, whatever its delays are. */
  int startBytes() {
    double all = START_SECONDS * bytesPerSecond;
    double part = Math.max(all / Math.max(links.getAsInt(), 1), Math.min(all, UNKNOWN_START_BYTES));
    double bytes = Math.min(part, local ? UNKNOWN_START_BYTES : TCP_START_BYTES);
    return (int) Math.max(LEAST_START_BYTES, bytes);
  }

  /** Returns whether a link that is alone can start as TCP does. */
  boolean isWide() {
    return START_SECONDS * bytesPerSecond >= TCP_START_BYTES;
  }

  long nanosFor(long bytes) {
    return (long) (1e9 * bytes / bytesPerSecond);
  }

  /** Returns how long a message may wait if the other links share a radio, and begin one, too. */
  long sharingNanos(long bytes) {
    long others = local || isWide() ? 0 : Math.min(links.getAsInt() - 1, MAX_SHARING);
    return nanosFor(others * Math.min(bytes, UNKNOWN_START_BYTES));
  }
}
