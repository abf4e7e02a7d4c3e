package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Ending;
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

  /** Two bases lose a leaf at once, and each has still listed it for the other. */
  @Test
  void trafficStillCountsWhenTheConnectionEndsAndThenThePath() {
    bench.join("base", Duration.ofMillis(1));
    bench.changes.clear();
    trafficEach(Duration.ofMillis(100), 100);
    long seenMillis = bench.health(B).lastSeenMillis();
    RosterEntry entry =
        new RosterEntry(B, 1, 1, true, "base", null, RosterEntry.State.HEALTHY, null);
    long nanos = bench.now().nanos();
    bench.monitor.handleEnded(bench.now(), B, Ending.BROKEN);
    bench.monitor.indirect().listed().handleEntry(bench.now(), entry, "base", nanos, nanos);
    bench.monitor.indirect().handlePathLost(bench.now(), B);

    bench.advance(Duration.ofMillis(seenMillis + 4_990 - bench.now().epochMillis()));
    assertEquals(List.of(), changes());
    bench.advance(Duration.ofMillis(20));
    assertEquals(List.of(NodeStatus.SUSPECT), changes());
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
