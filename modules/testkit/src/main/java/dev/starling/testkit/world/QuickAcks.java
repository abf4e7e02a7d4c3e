package dev.starling.testkit.world;

/**
 * Decides as Linux does whether a receiver acknowledges at once. It does for the first packets
 * after a pause, unless its program has lately answered so promptly that the answer could do it.
 */
final class QuickAcks {
  private static final int AFTER_PAUSE = 16;

  private int left = AFTER_PAUSE;
  private long lastArrivalNanos;
  private boolean expectsAnswer;

  /** Returns whether a packet that arrives now is acknowledged at once. */
  boolean handleArrival(long nowNanos, long pauseNanos) {
    if (nowNanos - lastArrivalNanos > pauseNanos) {
      left = AFTER_PAUSE;
    }
    lastArrivalNanos = nowNanos;
    boolean isQuick = left > 0 && !expectsAnswer;
    left = Math.max(0, left - 1);
    return isQuick;
  }

  /** The receiver sends data itself. */
  void handleSending(long nowNanos) {
    expectsAnswer |= nowNanos - lastArrivalNanos < TcpStream.ACK_DELAY_NANOS;
  }

  /** An acknowledgement has waited for an answer in vain. */
  void handleNoAnswer() {
    expectsAnswer = false;
  }
}
