package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.message.RosterEntry;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A truck has restarted at the base {@code b}, and this node has lost the path to it. */
class RevivedProcessTest {
  private final MonitorBench bench = new MonitorBench();
  private final long beforeRestartNanos = bench.now().nanos();

  @BeforeEach
  void restartTheTruck() {
    bench.join("a", Duration.ofMillis(1));
    bench.join("b", Duration.ofMillis(1));
    assertTrue(list("a", 1, beforeRestartNanos));
    bench.advance(Duration.ofSeconds(1));
    assertTrue(list("b", 2, bench.now().nanos()));
    bench.advance(Duration.ofMillis(100));
    bench.monitor.indirect().handlePathLost(bench.now(), "truck");
  }

  /** Returns whether this node believes a base that lists a process as healthy. */
  private boolean list(String base, long process, long listedNanos) {
    RosterEntry entry =
        new RosterEntry(
            "truck", process, process, true, base, null, RosterEntry.State.HEALTHY, null);
    return bench
        .monitor
        .indirect()
        .listed()
        .handleEntry(bench.now(), entry, base, bench.now().nanos(), listedNanos);
  }

  @Test
  void aBaseThatRevivesTheEndedProcessDoesNotEndItsSuccessor() {
    assertFalse(list("a", 1, beforeRestartNanos));

    assertEquals(2, bench.health("truck").creation());
    assertEquals(NodeStatus.HEALTHY, bench.status("truck"));
  }

  /** Its clock was set back. */
  @Test
  void aLowerIncarnationThatIsListedOnlyNowIsTheNextProcess() {
    assertTrue(list("a", 0, bench.now().nanos()));

    assertEquals(0, bench.health("truck").creation());
  }
}
