package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
  private static final String AMD = "AMD EPYC, 2 cores";
  private static final String INTEL = "Intel Xeon, 2 cores";

  private static Measurements run(double ours, double jgroups) {
    Measurements measurements = new Measurements();
    measurements.add(Metric.PING_PONG_P50, Contender.STARLING, ours);
    measurements.add(Metric.PING_PONG_P50, Contender.JGROUPS, jgroups);
    return measurements;
  }

  @Test
  void comparesTheLeadWithTheLastRun(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.tsv");
    assertEquals(List.of(), History.read(file).regressions(run(20, 120), AMD));
    History.append(file, "2026-11-22", "1569f576", AMD, run(1, 1_000));
    History.append(file, "2026-12-23", "b94e6caa", AMD, run(20, 120));
    History history = History.read(file);
    assertEquals(List.of(), history.regressions(run(200, 1_200), AMD));
    assertEquals(
        List.of(
            "worse than on 2026-12-23 (b94e6caa): ping-pong, p50: 4 times as good as JGroups,"
                + " was 6"),
        history.regressions(run(10, 40), AMD));
  }

  @Test
  void prefersARunOnTheSameMachine(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.tsv");
    History.append(file, "2026-11-22", "1569f576", INTEL, run(10, 40));
    History.append(file, "2026-12-23", "b94e6caa", AMD, run(20, 120));
    History history = History.read(file);
    assertEquals(List.of(), history.regressions(run(10, 40), INTEL));
    assertEquals(
        List.of(
            "worse than on 2026-12-23 (b94e6caa, on another machine): ping-pong, p50: 4 times as good as JGroups,"
                + " was 6"),
        history.regressions(run(10, 40), "Apple M2, 8 cores"));
  }
}
