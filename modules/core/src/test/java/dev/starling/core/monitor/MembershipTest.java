package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.NodeDown;
import dev.starling.core.api.SwarmEvent.NodeForgotten;
import dev.starling.core.api.SwarmEvent.NodeUp;
import dev.starling.core.api.SwarmEvent.StatusChange;
import dev.starling.core.config.HealthConfig;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Nodes that join, go down, return and are forgotten. */
class MembershipTest {
  private static final String B = "b@h";

  private final MonitorBench bench = new MonitorBench();

  @Test
  void aNewConnectionAloneDoesNotEndDown() {
    goDown(B);
    bench.connect(B, 1);
    bench.advance(Duration.ofMillis(4_999));

    assertEquals(NodeStatus.DOWN, bench.status(B));
    assertTrue(bench.health(B).connected());
    assertEquals(List.of(), bench.events, "no event before the node answers");
  }

  @Test
  void anAnswerEndsDown() {
    goDown(B);
    bench.connect(B, 1);
    bench.answer(B);

    assertEquals(
        List.of(
            new StatusChange(millis(), B, NodeStatus.DOWN, NodeStatus.HEALTHY),
            new NodeUp(millis(), B, PeerKind.STARLING)),
        bench.events);
  }

  @Test
  void aDownNodeThatDoesNotAnswerOnItsNewConnectionIsDisconnected() {
    goDown(B);
    bench.connect(B, 1);
    bench.advance(HealthConfig.DEFAULT.suspectAfter());

    assertEquals(List.of(B), bench.disconnects);
    assertFalse(bench.health(B).connected());
    assertEquals(List.of(), bench.events);
  }

  @Test
  void aDownNodeWhoseBacklogArrivesGetsUntilDownAfterToAnswer() {
    goDown(B);
    bench.connect(B, 1);
    int seconds = 0;
    for (; seconds < 60 && bench.disconnects.isEmpty(); seconds++) {
      bench.traffic(B);
      bench.advance(Duration.ofSeconds(1));
    }

    assertTrue(seconds >= 30 && seconds <= 35, "closed after " + seconds + " s");
    assertEquals(NodeStatus.DOWN, bench.status(B));
  }

  @Test
  void aDownNodeWithoutAConnectionIsNotPinged() {
    goDown(B);
    int pings = bench.pings.size();
    bench.advance(Duration.ofMinutes(10));

    assertEquals(pings, bench.pings.size());
  }

  @Test
  void aDownNodeIsForgottenAfterItsTime() {
    goDown(B);
    bench.advance(HealthConfig.DEFAULT.forgetAfter().minus(Duration.ofSeconds(1)));
    assertEquals(NodeStatus.DOWN, bench.status(B));
    bench.advance(Duration.ofSeconds(1));

    assertEquals(List.of(), bench.monitor.members().snapshot(bench.now()));
    assertEquals(List.of(B), bench.forgotten);
    assertEquals(1, bench.events.size());
    assertTrue(bench.events.get(0) instanceof NodeForgotten gone && gone.node().equals(B));
    assertEquals(Long.MAX_VALUE, bench.monitor.untilNextNanos(bench.now()));
  }

  @Test
  void aNodeThatReturnsInTimeIsNotForgotten() {
    goDown(B);
    bench.advance(Duration.ofMinutes(59));
    bench.join(B, Duration.ofMillis(1));
    bench.advance(Duration.ofHours(2));

    assertEquals(List.of(), bench.forgotten);
    assertEquals(NodeStatus.HEALTHY, bench.status(B));
  }

  @Test
  void aNewCreationReplacesTheOldProcess() {
    bench.join(B, Duration.ofMillis(1));
    bench.advance(Duration.ofSeconds(10));
    bench.events.clear();
    bench.monitor.handleBroken(B);
    bench.connect(B, 2);

    assertEquals(
        List.of(
            new StatusChange(millis(), B, NodeStatus.HEALTHY, NodeStatus.DOWN),
            new NodeDown(millis(), B, DownReason.NEW_INCARNATION),
            new StatusChange(millis(), B, null, NodeStatus.HEALTHY),
            new NodeUp(millis(), B, PeerKind.STARLING)),
        bench.events);
    assertEquals(2, bench.health(B).creation());
    assertTrue(
        bench.health(B).rtt().isEmpty(), "the measurements of the previous process are discarded");
    assertEquals(List.of(), bench.disconnects, "the connection belongs to the new process");
    assertEquals(List.of(), bench.forgotten);
  }

  @Test
  void aNewCreationOfADownNodeEmitsNoSecondDownEvent() {
    goDown(B);
    bench.connect(B, 2);

    assertEquals(
        List.of(
            new StatusChange(millis(), B, null, NodeStatus.HEALTHY),
            new NodeUp(millis(), B, PeerKind.STARLING)),
        bench.events);
  }

  @Test
  void aReconnectOfTheSameProcessKeepsItsMeasurements() {
    bench.join(B, Duration.ofMillis(1));
    bench.advance(Duration.ofSeconds(10));
    long joined = bench.health(B).joinedAtMillis();
    bench.monitor.handleBroken(B);
    assertFalse(bench.health(B).connected());
    bench.connect(B, 1);

    assertTrue(bench.health(B).connected());
    assertEquals(joined, bench.health(B).joinedAtMillis());
    assertFalse(bench.health(B).rtt().isEmpty());
  }

  @Test
  void aNodeThatLeavesIsDownAndForgottenWithoutBeingSuspect() {
    bench.join(B, Duration.ofMillis(1));
    bench.events.clear();
    bench.monitor.handleLeft(bench.now(), B);

    assertEquals(
        List.of(
            new StatusChange(millis(), B, NodeStatus.HEALTHY, NodeStatus.DOWN),
            new NodeDown(millis(), B, DownReason.LEFT),
            new NodeForgotten(millis(), B)),
        bench.events);
    assertEquals(List.of(B), bench.forgotten);
  }

  @Test
  void aTimeoutClosesTheConnection() {
    bench.joinSilent(B);
    bench.advance(Duration.ofSeconds(31));

    assertEquals(List.of(B), bench.disconnects);
    assertTrue(
        bench.events.stream()
            .anyMatch(e -> e instanceof NodeDown down && down.reason() == DownReason.TIMEOUT));
  }

  @Test
  void incarnationsNeverGoBack() {
    bench.joinSilent(B);
    bench.monitor.handleIdentified(B, PeerKind.STARLING, 100);
    bench.monitor.handleIdentified(B, PeerKind.STARLING, 50);
    assertEquals(OptionalLong.of(100), bench.health(B).incarnation());

    bench.connect(B, 2);
    bench.monitor.handleIdentified(B, PeerKind.STARLING, 60);
    assertEquals(
        OptionalLong.empty(),
        bench.health(B).incarnation(),
        "the node is about to choose a higher one");
    assertEquals(OptionalLong.of(100), bench.monitor.members().incarnation(B));
    bench.monitor.handleIdentified(B, PeerKind.STARLING, 101);
    assertEquals(OptionalLong.of(101), bench.health(B).incarnation());
  }

  @Test
  void unknownNodesHaveNoIncarnation() {
    bench.monitor.handleIdentified(B, PeerKind.STARLING, 100);

    assertEquals(OptionalLong.empty(), bench.monitor.members().incarnation(B));
    assertEquals(List.of(), bench.monitor.members().snapshot(bench.now()));
  }

  @Test
  void aFullListOfLiveNodesAcceptsNoOther() {
    MonitorBench full = withMaxMembers(3);
    for (String node : List.of("c@h", "d@h", "e@h")) {
      full.join(node, Duration.ofMillis(1));
    }
    full.events.clear();

    assertFalse(full.connect(B, 1));
    assertEquals(3, full.monitor.members().snapshot(full.now()).size());
    assertEquals(List.of(), full.events);
    assertTrue(full.connect("d@h", 2), "a restarted member needs no further place");
  }

  @Test
  void aFullListForgetsTheNodeThatHasBeenDownForLongest() {
    MonitorBench full = withMaxMembers(2);
    for (String node : List.of("z@h", "c@h")) {
      full.connect(node, 1);
      full.monitor.handleBroken(node);
      full.monitor.handleConfirmedDown(full.now(), node, DownReason.REFUSED);
      full.advance(Duration.ofSeconds(1));
    }

    assertTrue(full.connect(B, 1));
    assertEquals(List.of("z@h"), full.forgotten);
    assertTrue(full.connect("d@h", 1));
    assertEquals(List.of("z@h", "c@h"), full.forgotten);
    assertFalse(full.connect("e@h", 1));
  }

  @Test
  void aFullListDoesNotForgetADownNodeThatIsJustTried() {
    MonitorBench full = withMaxMembers(1);
    full.connect("c@h", 1);
    full.monitor.handleBroken("c@h");
    full.monitor.handleConfirmedDown(full.now(), "c@h", DownReason.REFUSED);
    full.connect("c@h", 1);

    assertFalse(full.connect(B, 1), "a member that is being connected must not be forgotten");
  }

  @Test
  void snapshotsAreImmutableAndOrderedByName() {
    bench.join("c@h", Duration.ofMillis(1));
    bench.join(B, Duration.ofMillis(1));
    List<NodeHealth> before = bench.monitor.members().snapshot(bench.now());
    assertEquals(List.of(B, "c@h"), before.stream().map(NodeHealth::node).toList());
    NodeHealth b = before.get(0);
    bench.stopAnswering(B);
    bench.advance(Duration.ofSeconds(40));

    assertEquals(NodeStatus.HEALTHY, before.get(0).status());
    assertEquals(b, before.get(0));
    assertTrue(before.get(0).rtt().isEmpty());
    assertThrows(UnsupportedOperationException.class, () -> before.remove(0));
    assertThrows(UnsupportedOperationException.class, () -> before.set(0, b));
  }

  @Test
  void aSnapshotIsSharedUntilSomethingChanges() {
    bench.joinSilent(B);
    List<NodeHealth> first = bench.monitor.members().snapshot(bench.now());

    assertTrue(first == bench.monitor.members().snapshot(bench.now()));
    bench.answer(B);
    assertFalse(first == bench.monitor.members().snapshot(bench.now()));
  }

  @Test
  void inputsAboutUnknownNodesHaveNoEffect() {
    bench.monitor.handleAnswered(bench.now(), B, 1);
    bench.monitor.handleBroken(B);
    bench.monitor.handleUnreachable(bench.now(), B);
    bench.monitor.handleConfirmedDown(bench.now(), B, DownReason.REFUSED);
    bench.monitor.handleLeft(bench.now(), B);
    bench.monitor.handleIncarnation(bench.now(), B, 1);
    bench.advance(Duration.ofMinutes(1));

    assertEquals(List.<SwarmEvent>of(), bench.events);
    assertEquals(List.of(), bench.forgotten);
  }

  /** Joins a node, lets it go down, and forgets what was recorded. */
  private void goDown(String node) {
    bench.joinSilent(node);
    bench.advance(Duration.ofMillis(30_500));
    assertEquals(NodeStatus.DOWN, bench.status(node));
    bench.events.clear();
    bench.disconnects.clear();
  }

  private long millis() {
    return bench.now().epochMillis();
  }

  private static MonitorBench withMaxMembers(int maxMembers) {
    HealthConfig usual = HealthConfig.DEFAULT;
    return new MonitorBench(
        new HealthConfig(
            usual.pingInterval(),
            usual.suspectAfter(),
            usual.downAfter(),
            usual.forgetAfter(),
            maxMembers),
        0);
  }
}
