package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Traffic shows that a node is alive even if it does not answer pings. */
class TrafficTest {
  private static final String B = "b@127.0.0.1";

  private final MonitorBench bench = new MonitorBench();

  @BeforeEach
  void joinAndStopAnswering() {
    bench.join(B, Duration.ofMillis(1));
    bench.advance(Duration.ofSeconds(10));
    bench.stopAnswering(B);
    bench.changes.clear();
  }

  @Test
  void aNodeThatSendsEverySecondStaysHealthy() {
    trafficEach(Duration.ofSeconds(1), 600);

    assertEquals(List.of(), bench.changes);
  }

  @Test
  void aNodeThatOnlySendsTicksIsSuspectAndNotDown() {
    trafficEach(Duration.ofSeconds(15), 40);

    assertEquals(List.of(NodeStatus.SUSPECT), changes());
  }

  @Test
  void resumedTrafficMakesANodeHealthyUntilItEnds() {
    bench.advance(Duration.ofSeconds(10));
    trafficEach(Duration.ofSeconds(1), 10);
    assertEquals(List.of(NodeStatus.SUSPECT, NodeStatus.HEALTHY), changes());

    bench.advance(Duration.ofSeconds(29));
    assertEquals(NodeStatus.SUSPECT, changes().get(2));
    bench.advance(Duration.ofSeconds(2));
    assertEquals(NodeStatus.DOWN, changes().get(3));
  }

  @Test
  void trafficDoesNotReviveADownNode() {
    bench.advance(Duration.ofSeconds(40));
    bench.joinSilent(B);
    bench.changes.clear();
    trafficEach(Duration.ofSeconds(1), 4);

    assertEquals(List.of(), bench.changes);
  }

  private void trafficEach(Duration interval, int times) {
    for (int i = 0; i < times; i++) {
      bench.traffic(B);
      bench.advance(interval);
    }
  }

  private List<NodeStatus> changes() {
    return bench.changes.stream().map(MonitorBench.Change::to).toList();
  }
}
