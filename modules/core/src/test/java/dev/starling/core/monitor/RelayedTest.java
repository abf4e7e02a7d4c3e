package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Nodes without a connection whose state is known from relays. */
class RelayedTest {
  private final MonitorBench bench = new MonitorBench();
  private long saidSinceNanos;

  /** Node r reports every second that it has a link to x. */
  private void reportFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      bench.monitor.indirect().handleRelayed(bench.now(), "x", 5, 50, "r", saidSinceNanos);
      bench.advance(Duration.ofSeconds(1));
    }
  }

  @Test
  void aNodeIsHealthyWhileARelayReportsItAndSuspectAfterwards() {
    bench.join("r", Duration.ofMillis(1));
    bench.advance(Duration.ofSeconds(1));
    saidSinceNanos = bench.now().nanos();
    reportFor(5);
    assertFalse(bench.monitor.members().isMember("x"));
    reportFor(5);
    assertEquals(NodeStatus.HEALTHY, bench.status("x"));
    assertEquals("r", bench.health("x").via());
    bench.advance(Duration.ofSeconds(5));
    assertEquals(NodeStatus.SUSPECT, bench.status("x"));
  }

  @Test
  void reportsOfASilentRelayAreIgnored() {
    bench.join("r", Duration.ofMillis(1));
    bench.advance(Duration.ofSeconds(1));
    saidSinceNanos = bench.now().nanos();
    reportFor(7);
    bench.stopAnswering("r");
    reportFor(12);
    assertEquals(NodeStatus.SUSPECT, bench.status("r"));
    assertEquals(NodeStatus.SUSPECT, bench.status("x"));
  }

  @Test
  void delayedAnswersDoNotMakeARelayTrustworthy() {
    bench.join("r", Duration.ofMillis(400));
    bench.advance(Duration.ofMillis(4_600));
    assertTrue(bench.monitor.members().hasAnsweredRecently(bench.now(), "r"));
    bench.stopAnswering("r");
    bench.stall(Duration.ofSeconds(20), true);
    assertTrue(
        bench.monitor.members().isReachable("r"), "silence during the suspension does not count");
    assertFalse(bench.monitor.members().hasAnsweredRecently(bench.now(), "r"));
    bench.answerAgain("r");
    bench.advance(Duration.ofSeconds(2));
    assertTrue(bench.monitor.members().hasAnsweredRecently(bench.now(), "r"));
  }

  @Test
  void aDownNodeIsHealthyOnlyAfterSteadyReports() {
    bench.join("r", Duration.ofMillis(1));
    bench.connect("x", 5);
    bench.advance(Duration.ofSeconds(1));
    bench.monitor.handleBroken("x");
    bench.monitor.handleConfirmedDown(bench.now(), "x", DownReason.REFUSED);
    bench.advance(Duration.ofSeconds(10));
    saidSinceNanos = bench.now().nanos();
    reportFor(5);
    assertEquals(NodeStatus.DOWN, bench.status("x"), "an outdated report is not trusted");
    reportFor(1);
    assertEquals(NodeStatus.HEALTHY, bench.status("x"));
  }
}
