package dev.starling.benchmarks.counter;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * The counters that {@link Probes} makes the measured code call. One thread runs the simulator, so
 * they need no lock.
 */
public final class Meter {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static long bytecodes;
  private static long allocatedBytes;
  private static long syncs;
  private static boolean inProduct;
  private static long allocatedAtEntry;
  private static @Nullable Object watchedCore;
  private static long allocatedAtStep;
  private static long largestStepBytes;

  private Meter() {}

  public static void executed(int instructions) {
    bytecodes += instructions;
  }

  public static void synced() {
    syncs++;
  }

  /** The product runs. Allocations count from now on, also those of libraries that it calls. */
  public static void inProduct() {
    if (!inProduct) {
      inProduct = true;
      allocatedAtEntry = THREADS.getCurrentThreadAllocatedBytes();
    }
  }

  /** The simulator or the benchmark runs. Their allocations do not count. */
  public static void inSimulator() {
    if (inProduct) {
      inProduct = false;
      allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - allocatedAtEntry;
    }
  }

  /** Begins to look for the largest step of one node. */
  public static void watch(Object core) {
    watchedCore = core;
    largestStepBytes = 0;
  }

  /** A node begins to handle an input. */
  public static void stepBegins(Object core) {
    if (core == watchedCore) {
      inSimulator();
      allocatedAtStep = allocatedBytes;
    }
  }

  public static void stepEnds(Object core) {
    if (core == watchedCore) {
      inSimulator();
      largestStepBytes = Math.max(largestStepBytes, allocatedBytes - allocatedAtStep);
    }
  }

  /** Ends the search that {@link #watch} has begun. */
  public static long largestStepBytes() {
    watchedCore = null;
    return largestStepBytes;
  }

  /** Returns the totals so far. The caller knows those of the network. */
  public static Costs read(long wireBytes) {
    inSimulator();
    return new Costs(
        (double) bytecodes, (double) allocatedBytes, (double) wireBytes, (double) syncs);
  }
}
