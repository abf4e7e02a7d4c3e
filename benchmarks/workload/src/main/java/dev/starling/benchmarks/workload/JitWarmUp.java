package dev.starling.benchmarks.workload;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * The time before a measurement. It lasts until the JIT compilers have little left to do, since
 * they take one of two processors until then.
 */
final class JitWarmUp {
  private static final int MAX_PERIODS = 10;

  /** The compilers are done if they worked for less than this share of a period. */
  private static final double QUIET = 0.1;

  private final Duration period;
  private long periodStartNanos = System.nanoTime();
  private long compiledMillis = compiledMillis();
  private int periods;

  /** Starts a warm-up of one period or more. */
  JitWarmUp(Duration period) {
    this.period = period;
  }

  /** Returns true when the measurement may begin. Do not call it again after that. */
  boolean isOver(long nowNanos) {
    if (nowNanos - periodStartNanos < period.toNanos()) {
      return false;
    }
    long before = compiledMillis;
    compiledMillis = compiledMillis();
    periodStartNanos = nowNanos;
    return ++periods == MAX_PERIODS || compiledMillis - before < QUIET * period.toMillis();
  }

  private static long compiledMillis() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
  }
}
