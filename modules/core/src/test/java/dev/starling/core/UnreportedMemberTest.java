package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Discovery can add a node, but only health monitoring removes one. */
class UnreportedMemberTest {
  private static final String B = "b@127.0.0.1";

  @Test
  void aMemberStaysWhenGossipNoLongerReportsItAndThenFails() {
    CoreBench bench = new CoreBench();
    bench.input((core, now) ->
        core.connector().handleDiscovered(now, "gossip", 1, B, Duration.ofSeconds(30)));
    bench.settle();
    assertEquals(List.of(B), bench.dials);
    bench.join(B, 1);
    bench.forgetCalls();

    bench.advanceWithAnswers(Duration.ofMinutes(3), B);
    bench.input((core, now) -> core.discovery().handleFailed(now, "gossip", "no interface"));
    bench.advanceWithAnswers(Duration.ofMinutes(3), B);
    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
    assertEquals(List.of(), bench.disconnects);

    bench.disconnected(B);
    assertEquals(List.of(B), bench.dials, "it is dialed again without a new report");
  }
}
