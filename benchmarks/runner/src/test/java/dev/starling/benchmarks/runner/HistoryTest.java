package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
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
    History.update(file, "2026-11-22", "1569f576", AMD, run(1, 1_000));
    History.update(file, "2026-12-23", "b94e6caa", AMD, run(20, 120));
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
    History.update(file, "2026-11-22", "1569f576", INTEL, run(10, 40));
    History.update(file, "2026-12-23", "b94e6caa", AMD, run(20, 120));
    History history = History.read(file);
    assertEquals(List.of(), history.regressions(run(10, 40), INTEL));
    assertEquals(
        List.of(
            "worse than on 2026-12-23 (b94e6caa, on another machine): ping-pong, p50: 4 times as good as JGroups,"
                + " was 6"),
        history.regressions(run(10, 40), "Apple M2, 8 cores"));
  }

  @Test
  void keepsOnlyWhatLaterRunsAreComparedWith(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.tsv");
    Measurements alone = new Measurements();
    alone.add(Metric.PING_PONG_P50, Contender.STARLING, 5);
    alone.add(Metric.PING_PONG_P50, Contender.BARE, 4);
    History.update(file, "2026-11-21", "replaced", AMD, run(1, 1_000));
    History.update(file, "2026-11-22", "other", INTEL, run(10, 40));
    History.update(file, "2026-11-23", "last", AMD, run(20, 120));
    History.update(file, "2026-11-24", "alone", AMD, alone);
    assertEquals(
        List.of("commit", "other", "other", "last", "last"),
        Files.readAllLines(file).stream().map(line -> line.split("\t", -1)[1]).toList());
  }
}
