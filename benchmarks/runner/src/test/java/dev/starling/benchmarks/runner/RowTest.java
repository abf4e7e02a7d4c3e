package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RowTest {
  @Test
  void eachMetricBelongsToOneRow() {
    List<Metric> found = new ArrayList<>();
    for (Row row : Row.values()) {
      found.addAll(row.metrics());
    }
    assertEquals(List.of(Metric.values()), found);
  }

  @Test
  void variantsOfStarlingDoNotCountAsPeers() {
    Map<Contender, Double> seconds =
        Map.of(Contender.STARLING, 1.0, Contender.STARLING_C1, 0.1, Contender.STARLING_WARM, 0.1);

    assertEquals(Optional.empty(), Metric.FILL.bestPeer(seconds));
  }

  @Test
  void starlingSupportsAllRows() {
    for (Row row : Row.values()) {
      assertTrue(row.suits(Contender.STARLING), row.toString());
    }
  }
}
