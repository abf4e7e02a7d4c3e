package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Repeats a measurement if the host of this virtual machine took too much processor time during it.
 * Only the steal time decides which attempt counts, never the result.
 */
final class Retries {
  private final LongSupplier nanoClock;

  /** The time that is left for the retries of the whole run. */
  private long leftNanos;

  /** The figures of one measurement, and the processor time of the machine during it. */
  record Attempt(Measurements figures, CpuTimes times) {}

  interface Measurement {
    Attempt run() throws IOException, MeasurementException, InterruptedException;
  }

  /**
   * @param limit no further retry begins once all retries together have taken this long
   */
  Retries(Duration limit, LongSupplier nanoClock) {
    this.leftNanos = limit.toNanos();
    this.nanoClock = nanoClock;
  }

  /** Returns the first undisturbed attempt, or the least disturbed one if the time runs out. */
  Attempt measure(Measurement measurement)
      throws IOException, MeasurementException, InterruptedException {
    Attempt best = measurement.run();
    while (best.times.isDisturbed() && leftNanos > 0) {
      long startNanos = nanoClock.getAsLong();
      try {
        Attempt next = measurement.run();
        best = next.times.percentStolen() < best.times.percentStolen() ? next : best;
      } finally {
        leftNanos -= nanoClock.getAsLong() - startNanos;
      }
    }
    return best;
  }
}
