package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Measures the rows of {@link Kind#STORE}, which compare Starling with itself. */
record StoreRun(Starter starter, Path folder, Effort effort) {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** Enough for a million entries. */
  private static final int AMPLE_MEGABYTES = 4_096;

  private static final int STEP_MEGABYTES = 16;
  private static final int MAX_STEPS = 32;

  /** Starts the process of one step. */
  interface Starter {
    Child start(String step, int entries, int heapMegabytes) throws IOException;
  }

  /** Returns the figures in the order of the row's metrics. */
  List<Double> measure(Row row) throws IOException, MeasurementException, InterruptedException {
    int entries = 2 * effort.manyEntities();
    return switch (row) {
      case LISTING -> {
        List<Double> small = listing(entries / 10);
        List<Double> large = listing(entries);
        yield List.of(
            large.get(0),
            large.get(0) / small.get(0),
            large.get(1) / 1e3,
            large.get(1) / small.get(1));
      }
      case RESTORE -> {
        double written = seconds("backup", entries);
        double restored = seconds("restore", entries);
        yield List.of(restored, restored / written);
      }
      case RESTART_HEAP -> {
        double toWrite = smallestHeap("write", effort.manyEntities());
        Folders.recreate(folder);
        seconds("write", effort.manyEntities());
        yield List.of(toWrite, smallestHeap("restart", effort.manyEntities()) / toWrite);
      }
      default -> restartAndJoin(5 * entries);
    };
  }

  private List<Double> listing(int entries)
      throws IOException, MeasurementException, InterruptedException {
    try (Child child = starter.start("list", entries, AMPLE_MEGABYTES)) {
      child.awaitSuccess(TIMEOUT);
      return List.of(child.results("size_ns").get(0), child.results("page_ns").get(0));
    }
  }

  private List<Double> restartAndJoin(int entries)
      throws IOException, MeasurementException, InterruptedException {
    double written = seconds("write", entries);
    try (Child keeper = starter.start("restart", entries, AMPLE_MEGABYTES)) {
      double restarted = keeper.awaitResult("seconds", TIMEOUT);
      return List.of(written, restarted / written, seconds("join", entries) / written);
    }
  }

  /** Finds by bisection the smallest heap with which a step succeeds, in megabytes. */
  private int smallestHeap(String step, int entries)
      throws IOException, MeasurementException, InterruptedException {
    int fails = 0;
    int succeeds = MAX_STEPS + 1;
    while (succeeds - fails > 1) {
      int steps = (fails + succeeds) / 2;
      if (step.equals("write")) {
        Folders.recreate(folder);
      }
      try (Child child = starter.start(step, entries, steps * STEP_MEGABYTES)) {
        child.awaitResult("seconds", TIMEOUT);
        succeeds = steps;
      } catch (MeasurementException e) {
        if (steps == MAX_STEPS) {
          throw e;
        }
        fails = steps;
      }
    }
    return succeeds * STEP_MEGABYTES;
  }

  private double seconds(String step, int entries)
      throws IOException, MeasurementException, InterruptedException {
    try (Child child = starter.start(step, entries, AMPLE_MEGABYTES)) {
      child.awaitSuccess(TIMEOUT);
      return child.results("seconds").get(0);
    }
  }
}
