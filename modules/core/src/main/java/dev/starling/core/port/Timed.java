package dev.starling.core.port;

/**
 * A state machine that acts by itself when time passes.
 *
 * <p>After each call of another method, ask {@link #untilNextNanos}, and call {@link #advance} when
 * that time has passed. Calls that are too early do no harm.
 */
public interface Timed {
  /** Performs everything that is due. */
  void advance(Now now);

  /**
   * Returns the nanoseconds until {@link #advance} is due: 0 or less if it is due now, {@link
   * Long#MAX_VALUE} if it never is.
   */
  long untilNextNanos(Now now);
}
