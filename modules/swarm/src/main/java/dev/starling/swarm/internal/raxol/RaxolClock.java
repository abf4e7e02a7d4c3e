package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKind;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.MapTerm;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.util.Map;

/**
 * The monotonic clock of a BEAM node, from which Raxol takes stamps and {@code last_updated}.
 *
 * @param micros a reading of that clock
 * @param ownNanos {@link System#nanoTime} when the reading arrived
 */
record RaxolClock(long micros, long ownNanos) {
  /** No such clock is lower, in microseconds. */
  static final long START = -576_460_752_303_424L;

  /** A reading takes some time to arrive, so a converted time may lie so far ahead. */
  private static final long TOLERANCE_MILLIS = 250;

  /**
   * Returns when a Raxol node wrote a register, since the epoch; 0 if none of these nodes did. An
   * entity names its writer. For an annotation, the clock that gives the latest time in the past
   * counts, which is the right one for recent writes.
   *
   * @param clocks by node
   */
  static long writtenMillis(OverlayKind kind, Register register, Map<String, RaxolClock> clocks) {
    if (register.stamp() < START) {
      return 0;
    }
    String writer =
        register.value() instanceof MapTerm record && record.get("node") instanceof Atom node
            ? node.name()
            : "";
    long latestMillis = System.currentTimeMillis() + TOLERANCE_MILLIS;
    return clocks.entrySet().stream()
        .filter(clock -> kind == OverlayKind.ANNOTATION || clock.getKey().equals(writer))
        .mapToLong(clock -> clock.getValue().toEpochMillis(register.stamp()))
        .filter(millis -> millis <= latestMillis)
        .reduce(0, Math::max);
  }

  private long toEpochMillis(long readingMicros) {
    return System.currentTimeMillis() - (nowMicros() - readingMicros) / 1_000;
  }

  /** Converts milliseconds since the epoch to milliseconds of this clock. */
  long fromEpochMillis(long epochMillis) {
    return nowMicros() / 1_000 - (System.currentTimeMillis() - epochMillis);
  }

  private long nowMicros() {
    return micros + (System.nanoTime() - ownNanos) / 1_000;
  }
}
