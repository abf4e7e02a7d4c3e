package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RetriesTest {
  private static final Duration ATTEMPT = Duration.ofMinutes(1);

  private final List<Long> reported = new ArrayList<>();
  private long nowNanos;
  private int attempts;

  @Test
  void undisturbedMeasurementRunsOnce() throws Exception {
    assertEquals(10, measure(retries(5), 10, 0));
    assertEquals(1, attempts);
  }

  @Test
  void firstUndisturbedAttemptCounts() throws Exception {
    assertEquals(7, measure(retries(5), 45, 11, 7, 0));
    assertEquals(3, attempts);
  }

  @Test
  void leastDisturbedAttemptCountsIfTheTimeRunsOut() throws Exception {
    assertEquals(20, measure(retries(2), 45, 20, 30, 0));
    assertEquals(3, attempts);
  }

  @Test
  void allMeasurementsShareTheTime() throws Exception {
    Retries retries = retries(1);

    assertEquals(0, measure(retries, 45, 0));
    assertEquals(30, measure(retries, 30, 0));
  }

  @Test
  void failedRetryUsesTimeToo() throws Exception {
    Retries retries = retries(1);

    assertThrows(IOException.class, () -> measure(retries, 45));
    assertEquals(30, measure(retries, 30, 0));
  }

  @Test
  void failedRetryKeepsTheLeastDisturbedEarlierAttempt() {
    assertThrows(IOException.class, () -> measure(retries(5), 45, 20, 30));
    assertEquals(List.of(20L), reported);
  }

  @Test
  void failedFirstAttemptReportsNothing() {
    assertThrows(IOException.class, () -> measure(retries(5)));
    assertEquals(List.of(), reported);
  }

  private Retries retries(int count) {
    return new Retries(ATTEMPT.multipliedBy(count), () -> nowNanos);
  }

  /**
   * Runs attempts with the given steal times, and returns the steal time of the selected one. Any
   * further attempt throws.
   */
  private long measure(Retries retries, Integer... percentStolen) throws Exception {
    Queue<Integer> next = new ArrayDeque<>(List.of(percentStolen));
    retries.measure(() -> attempt(next), best -> reported.add(best.times().percentStolen()));
    return reported.get(reported.size() - 1);
  }

  private Retries.Attempt attempt(Queue<Integer> percentStolen) throws IOException {
    attempts++;
    nowNanos += ATTEMPT.toNanos();
    if (percentStolen.isEmpty()) {
      throw new IOException("the contender did not start");
    }
    int stolen = percentStolen.remove();
    return new Retries.Attempt(new Measurements(), new CpuTimes(100 - stolen, stolen));
  }
}
