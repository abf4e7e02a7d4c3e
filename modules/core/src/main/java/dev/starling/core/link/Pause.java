package dev.starling.core.link;

/**
 * The time for which a link holds back although its window has room: between two pieces, or while
 * its path drains. A drain ends with a mark, which measures the empty path.
 */
final class Pause {
  private final Runnable begun;
  private boolean holdsBack;
  private boolean draining;
  private long endNanos;

  /**
   * Creates a pause that has not begun.
   *
   * @param begun called when a pause begins; {@link #end} must then be called in time
   */
  Pause(Runnable begun) {
    this.begun = begun;
  }

  boolean holdsBack() {
    return holdsBack;
  }

  boolean isDraining() {
    return draining;
  }

  long untilEndNanos(long nowNanos) {
    return endNanos - nowNanos;
  }

  /** Holds back until a time, unless the path drains. */
  void gapUntil(long nanos) {
    if (!draining) {
      endAt(nanos);
      holdsBack = true;
    }
  }

  /**
   * Lets the path drain until a time.
   *
   * @param holdBack false for a link that is no part of the queue, and only waits to measure
   */
  void drainUntil(long nanos, boolean holdBack) {
    endAt(nanos);
    draining = true;
    holdsBack = holdBack;
  }

  private void endAt(long nanos) {
    if (!holdsBack && !draining) {
      begun.run();
    }
    endNanos = nanos;
  }

  void end() {
    holdsBack = false;
  }

  /** Ends a drain. A link that has held back goes on doing so until a time. */
  void endDrain(long holdBackUntilNanos) {
    draining = false;
    endNanos = holdBackUntilNanos;
  }
}
