package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Repeats a measurement if its CPU steal time was too high. The steal time alone selects the
 * attempt to report, never the measured values.
 */
final class Retries {
  private final LongSupplier nanoClock;

  /** The remaining retry budget. All measurements of a run share it. */
  private long leftNanos;

  /** The results of one attempt, and the CPU time of the machine during it. */
  record Attempt(Measurements figures, CpuTimes times) {}

  interface Measurement {
    Attempt run() throws IOException, MeasurementException, InterruptedException;
  }

  /**
   * @param limit the retry budget; no retry starts after it is used up
   */
  Retries(Duration limit, LongSupplier nanoClock) {
    this.leftNanos = limit.toNanos();
    this.nanoClock = nanoClock;
  }

  /**
   * Reports the first undisturbed attempt, or the least disturbed one if the time runs out. If a
   * retry fails, reports the least disturbed of the earlier attempts and then throws.
   */
  void measure(Measurement measurement, Consumer<Attempt> report)
      throws IOException, MeasurementException, InterruptedException {
    Attempt best = measurement.run();
    try {
      while (best.times.isDisturbed() && leftNanos > 0) {
        Attempt next = retry(measurement);
        best = next.times.percentStolen() < best.times.percentStolen() ? next : best;
      }
    } finally {
      report.accept(best);
    }
  }

  private Attempt retry(Measurement measurement)
      throws IOException, MeasurementException, InterruptedException {
    long startNanos = nanoClock.getAsLong();
    try {
      return measurement.run();
    } finally {
      leftNanos -= nanoClock.getAsLong() - startNanos;
    }
  }
}
