package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
  private final Measurements measurements = new Measurements();

  private void add(Metric metric, Contender contender, double... figures) {
    for (double figure : figures) {
      measurements.add(metric, contender, figure);
    }
  }

  private static String line(String table, Metric metric) {
    List<String> lines =
        table.lines().filter(line -> line.startsWith("| " + metric.title())).toList();
    assertEquals(1, lines.size(), table);
    return lines.get(0);
  }

  @Test
  void higherThroughputIsBetter() {
    add(Metric.ONE_WAY, Contender.STARLING, 900, 1_200, 800);
    add(Metric.ONE_WAY, Contender.JGROUPS, 300);
    add(Metric.ONE_WAY, Contender.PEKKO, 200);
    add(Metric.ONE_WAY, Contender.BARE, 1_000);
    assertEquals(
        "| messages of 100 B, one way, k/s | 900 (800–1,200) | 200 | 300 | 1,000 |"
            + " 3 (JGroups) |",
        line(new Report(measurements).full(), Metric.ONE_WAY));
  }

  @Test
  void shorterTimeIsBetter() {
    add(Metric.TUPLE_ENCODE, Contender.STARLING, 50);
    add(Metric.TUPLE_ENCODE, Contender.JINTERFACE, 100);
    add(Metric.TUPLE_ENCODE, Contender.BEAM, 60);
    assertEquals(
        "| small tuple, encode, ns | 50 | 60 | 100 | 1.2 (Erlang) |",
        line(new Report(measurements).full(), Metric.TUPLE_ENCODE));
  }

  @Test
  void aPublishedLineSaysWhichPeersAreLevelOrAhead() {
    add(Metric.FAILOVER, Contender.STARLING, 50, 60, 70);
    add(Metric.FAILOVER, Contender.PEKKO, 71, 80, 90);
    add(Metric.FAILOVER, Contender.JGROUPS, 70, 80, 90);
    add(Metric.FAILOVER, Contender.HAZELCAST, 10, 20, 49);
    add(Metric.FAILOVER, Contender.STARLING_C1, 1);
    Report report = new Report(measurements);

    String work = Report.firstCell(Metric.FAILOVER);
    assertEquals(
        work
            + " 60 (50–70) | Pekko is slower: 80 (71–90); JGroups is about equal: 80 (70–90);"
            + " Hazelcast is faster: 20 (10–49) | 3 |",
        report.pageLine(Metric.FAILOVER));
  }

  @Test
  void eachLibraryNeedsFiveSamples() {
    Report report = new Report(measurements);
    add(Metric.ONE_WAY, Contender.JGROUPS, 1, 2, 3, 4, 5);
    assertFalse(report.hasEnoughSamples(Metric.ONE_WAY));
    add(Metric.ONE_WAY, Contender.STARLING, 1, 2, 3, 4, 5);
    assertTrue(report.hasEnoughSamples(Metric.ONE_WAY));
    add(Metric.ONE_WAY, Contender.PEKKO, 1, 2, 3, 4);
    assertFalse(report.hasEnoughSamples(Metric.ONE_WAY));
  }

  @Test
  void showsMissingMeasurements() {
    add(Metric.LIST_DECODE, Contender.STARLING, 1);
    add(Metric.PING_PONG_P50, Contender.BEAM, 1);
    String table = new Report(measurements).full();
    assertTrue(line(table, Metric.LIST_DECODE).endsWith("| 1 | – | – |"), table);
    assertTrue(line(table, Metric.PING_PONG_P50).endsWith("| – | 1 | – |"), table);
    assertFalse(table.contains(Metric.TUPLE_DECODE.title()), table);
    assertFalse(table.contains("Pekko"), table);
  }
}
