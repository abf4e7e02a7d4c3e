package dev.starling.simulator;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.DurableAcks;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.Message;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.view.ViewConfig;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.simulator.check.CommanderChecker;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.check.WriteLog;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A swarm in which each node connects to only a few others behaves like a full mesh. */
@Tag("full")
class PartialViewTest {
  private static final int NODES = Boolean.getBoolean("starling.long") ? 150 : 40;
  private static final int MAX_NEIGHBORS = 8;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration SETTLED = Duration.ofSeconds(40);

  /** Vectors are compared rarely, so that only forwarding can deliver a change in time. */
  private static final OverlayConfig OVERLAY =
      new OverlayConfig(
          OverlayLimits.DEFAULT,
          OverlayConfig.DEFAULT.memory(),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          1_000,
          1 << 20,
          Duration.ofSeconds(16),
          DurableAcks.OFF);

  private List<String> names = IntStream.range(0, NODES).mapToObj(i -> "n" + i).toList();
  private final List<SwarmEvent> events = new ArrayList<>();
  private final WriteLog writes = new WriteLog();
  private final Set<MemberRecord> sentRecords = new HashSet<>();
  private int listRequests;
  private Consumer<String> onCloseRequestOfN0 = to -> {};
  private World world = world(Quorum.ONE);

  @Test
  void nodesKnowAllMembersAndTheirRolesButConnectToFew() {
    world.setRole("n7", Role.RELAY);
    form();

    assertFewConnections(names, MAX_NEIGHBORS);
    for (String node : names) {
      Now now = world.requireProcess(node).now();
      List<TopologyNode> members = core(node).topology().snapshot(now).nodes(now.nanos());
      assertEquals(
          NODES - 2, members.stream().filter(each -> each.role() == Role.WINGMATE).count());
      assertTrue(core(node).topology().isRelay("n7") || node.equals("n7"));
    }
  }

  @Test
  void nodesThatStartTogetherPublishOneRecordEach() {
    world = world(Quorum.ONE, true);

    form();

    assertEquals(NODES, sentRecords.stream().filter(record -> record.term() == 0).count());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowNodesThatStartTogetherBecomeReadyAlthoughConnectionsEnd(boolean staticHosts) {
    world = world(Quorum.ONE, staticHosts);
    names.forEach(world::add);
    names.forEach(world::start);
    names.forEach(node -> world.slowDown(node, Duration.ofMillis(100)));
    for (int step = 0; step < 300; step++) {
      world.advance(Duration.ofMillis(10));
      names.forEach(this::resetSomeNewConnections);
    }
    names.forEach(node -> world.slowDown(node, Duration.ZERO));
    world.advance(SETTLED.multipliedBy(2));

    for (String node : names) {
      Now now = world.requireProcess(node).now();
      assertEquals(List.of(), core(node).lifecycle().readiness(now).waitingFor(), node);
    }
  }

  /** For a third of the members, ends a connection on which their state has not arrived. */
  private void resetSomeNewConnections(String node) {
    var own = core(node).topology().participation(world.requireProcess(node).now());
    for (String other : List.copyOf(connections(node))) {
      if (own.stageOf(other) == null && (node + other).hashCode() % 3 == 0) {
        world.reset(node, other);
      }
    }
  }

  @Test
  void nodeThatFindsAllOthersAtOnceDialsItsNeighborsWithoutDelay() {
    world = world(Quorum.ONE, true);
    form();

    world.add("late");
    world.start("late");
    world.advance(Duration.ofMillis(20));

    assertTrue(connections("late").size() >= 2, connections("late").toString());
  }

  @Test
  void nodeJoinsAlthoughOneOfItsNeighborsDoesNotAnswer() {
    world = world(Quorum.ONE, true);
    form();
    String neighbor = connections("n0").iterator().next();
    world.leave("n0");
    world.advance(SETTLED);
    world.cut("n0", neighbor);

    world.start("n0");
    world.advance(SECOND);

    assertSee(without("n0"), "n0", NodeStatus.HEALTHY);
  }

  @Test
  @Tag("long")
  void nodesThatJoinOneByOneDisturbNobody() {
    for (String node : names) {
      world.add(node);
      world.start(node);
      world.advance(Duration.ofMillis(400));
    }
    world.advance(SETTLED);

    assertTrue(world.isFullyConnected());
    assertFewConnections(names, MAX_NEIGHBORS);
    assertTrue(events(SwarmEvent.StatusChange.class).allMatch(change -> change.from() == null));
    assertEquals(NODES, events(SwarmEvent.CommanderChanged.class).count());
  }

  @Test
  void membersDoNotAskEachOtherForTheLinksThatTheirRecordsContain() {
    form();
    listRequests = 0;

    world.leave("n9");
    world.advance(Duration.ofSeconds(10));

    assertEquals(0, listRequests);
  }

  @Test
  void killedCommanderIsReplacedByTheNextOldestOnly() {
    form();
    String killed = commander("n0");
    world.kill(killed);
    world.advance(SECOND);

    List<String> others = without(killed);
    assertSee(others, killed, NodeStatus.DOWN);
    assertTrue(CommanderChecker.agree(world, others));
    assertEquals(CommanderChecker.firstJoined(world, others), commander(others.get(0)));
    assertEquals(0, events(SwarmEvent.CommanderConflict.class).count());
  }

  @Test
  void suspendedNodeIsSuspectAndDownInTime() {
    form();
    world.stop("n5");
    world.advance(Duration.ofMillis(4_400));
    assertSee(without("n5"), "n5", NodeStatus.HEALTHY);
    world.advance(Duration.ofMillis(1_600));
    assertSee(without("n5"), "n5", NodeStatus.SUSPECT);
    world.advance(Duration.ofMillis(23_400));
    assertSee(without("n5"), "n5", NodeStatus.SUSPECT);
    world.advance(Duration.ofMillis(1_600));
    assertSee(without("n5"), "n5", NodeStatus.DOWN);

    world.resume("n5");
    assertTrue(world.advanceUntil(world::isFullyConnected, SETTLED));
    assertTrue(events(SwarmEvent.NodeDown.class).allMatch(down -> down.node().equals("n5")));
  }

  @Test
  @Tag("long")
  void allNodesForgetOneThatLeaves() {
    form();
    world.leave("n5");
    world.advance(SECOND);

    assertEquals(
        NODES - 1,
        events(SwarmEvent.NodeDown.class).filter(down -> down.reason() == DownReason.LEFT).count());
    assertEquals(NODES - 1, events(SwarmEvent.NodeForgotten.class).count());
  }

  @Test
  void partitionsDetectEachOtherAndMergeAgain() {
    form();
    List<String> few = names.subList(0, 5);
    List<String> many = names.subList(5, NODES);
    few.forEach(a -> many.forEach(b -> world.cut(a, b)));
    world.advance(Duration.ofSeconds(32));
    few.forEach(node -> assertSee(many, node, NodeStatus.DOWN));
    many.forEach(node -> assertSee(few, node, NodeStatus.DOWN));
    assertTrue(CommanderChecker.agree(world, few) && CommanderChecker.agree(world, many));

    world.healAll();
    world.advance(SETTLED.multipliedBy(3));
    assertTrue(world.isFullyConnected() && CommanderChecker.agree(world, names));
    assertFewConnections(names, MAX_NEIGHBORS);
  }

  @Test
  @Tag("long")
  void brokenLinkBetweenNeighborsChangesNoStatus() {
    form();
    world.cut("n0", connections("n0").iterator().next());
    world.advance(Duration.ofSeconds(80));

    assertEquals(List.of(), events(SwarmEvent.StatusChange.class).toList());
  }

  @Test
  void messagesOpenAConnectionThatClosesWhenIdle() {
    form();
    String to = unconnected("n0");
    for (Priority priority : Priority.values()) {
      send(to, priority);
    }
    world.advance(Duration.ofMillis(50));
    assertEquals(List.of(Priority.values()), received());

    world.advance(Duration.ofSeconds(55));
    assertTrue(connections("n0").contains(to));
    world.advance(Duration.ofSeconds(10));
    assertFalse(connections("n0").contains(to));
    assertTrue(world.health("n0", to).orElseThrow().rtt().isEmpty());
    assertEquals(connections("n0").size(), core("n0").comms().links().size());
  }

  @Test
  @Tag("long")
  void messageIsNotLostWhileItsConnectionCloses() {
    form();
    onCloseRequestOfN0 = to -> send(to, Priority.LOW);
    send(unconnected("n0"), Priority.NORMAL);
    world.advance(Duration.ofSeconds(65));

    assertEquals(List.of(Priority.NORMAL, Priority.LOW), received());
  }

  @Test
  void importantMessagesAreRelayedIfNoConnectionIsPossible() {
    form();
    String to = unconnected("n0");
    world.cut("n0", to);
    for (Priority priority : Priority.values()) {
      send(to, priority);
    }
    world.advance(Duration.ofSeconds(3));

    assertEquals(List.of(Priority.CRITICAL, Priority.HIGH), received());
    assertTrue(core("n0").comms().isIdle(to));
  }

  @Test
  void changesAreForwardedAtOnce() {
    form();
    write("n3");
    world.advance(Duration.ofMillis(50));

    assertTrue(writes.isEqualEverywhere(), writes::differences);
  }

  @Test
  @Tag("long")
  void oldIncarnationsAreRetired() {
    form();
    String node = unconnected(commander("n0"));
    Replica old = Replica.of(node, core(node).incarnation());
    write(node);
    world.advance(SECOND);
    world.kill(node);
    world.advance(SECOND);
    world.start(node);

    assertTrue(
        world.advanceUntil(
            () ->
                names.stream()
                    .allMatch(each ->
                        core(each).overlay().staged().vector().get(old) == VersionVector.ALL),
            Duration.ofMinutes(3)));
    world.advance(SETTLED.multipliedBy(2));
    assertFewConnections(names, MAX_NEIGHBORS);
  }

  @Test
  void unconnectedMemberCanBePromoted() {
    form();
    String next =
        without(commander("n0")).stream()
            .filter(node -> !node.equals("n0") && !connections("n0").contains(node))
            .findFirst()
            .orElseThrow();
    world
        .requireProcess("n0")
        .input(
            CoreInput.of(CoreInput.Kind.PROMOTE, next),
            (core, now) -> core.topology().promote(now, next, Role.COMMANDER));
    world.advance(Duration.ofSeconds(2));

    names.forEach(node -> assertEquals(next, commander(node)));
  }

  @Test
  @Tag("long")
  void onlyVotersConnectToAll() {
    world = world(Quorum.majorityOf(3));
    List<String> observers = names.subList(3, NODES);
    observers.forEach(node -> world.setRole(node, Role.OBSERVER));
    form();

    assertEquals(NODES - 1, connections("n0").size());
    assertFewConnections(observers, MAX_NEIGHBORS + 3);
  }

  @Test
  void nodeWithoutPartialViewsConnectsToAll() {
    world.setViews(node -> node.equals("n0") ? ViewConfig.OFF : ViewConfig.DEFAULT);
    form();
    write("n0");
    world.advance(Duration.ofMillis(50));
    write("n1");
    world.advance(Duration.ofMillis(50));

    assertTrue(writes.isEqualEverywhere(), writes::differences);
    assertEquals(NODES - 1, connections("n0").size());
    assertFewConnections(without("n0"), MAX_NEIGHBORS + 1);
  }

  /** Such a node receives no records any more, and must not rely on the ones that it has. */
  @Test
  @Tag("long")
  void nodeThatLosesARightStillDetectsFailures() {
    String robot = "robot@host";
    names = Stream.concat(Stream.of(robot), names.stream().map(name -> name + "@host")).toList();
    form();
    String killed = unconnected(robot);
    Rights rights = Rights.parse("n*@host all");
    for (String node : without(robot)) {
      world
          .requireProcess(node)
          .input(
              CoreInput.of(CoreInput.Kind.DISCONNECTED, robot),
              (core, now) -> {
                core.sessions().handleRights(rights);
                core.sessions().handleDisconnected(now, robot);
              });
    }
    world.advance(SETTLED);
    world.kill(killed);
    world.advance(SECOND);

    assertSee(List.of(robot), killed, NodeStatus.DOWN);
  }

  @Test
  void noPathLeadsToASuspendedNodeUntilItIsReadmitted() {
    names = names.stream().map(name -> name + "@host").toList();
    form();
    String strict = names.get(NODES / 2);
    String refused = unconnected(strict);
    for (int round = 0; round < 2; round++) {
      for (Rights rights : List.of(Rights.ALL.refuse(refused), Rights.ALL)) {
        world
            .requireProcess(strict)
            .input(
                CoreInput.of(CoreInput.Kind.WRITE, strict),
                (core, now) -> core.sessions().handleRights(rights));
        world.advance(SETTLED);
        boolean isAdmitted = rights.equals(Rights.ALL);
        assertSee(List.of(strict), refused, isAdmitted ? NodeStatus.HEALTHY : NodeStatus.DOWN);
      }
    }
  }

  @Test
  void swarmThatShrinksBecomesAFullMeshAgain() {
    form();
    names.subList(16, NODES).forEach(world::kill);
    world.advance(SETTLED);

    names.subList(0, 16).forEach(node -> assertEquals(15, connections(node).size(), node));
  }

  @Test
  void nodeBeyondTheLimitOfMembersIsRefusedAndReported() {
    world.setMaxMembers(NODES - 1);
    form();
    world.start("extra");
    world.advance(Duration.ofSeconds(20));

    assertTrue(CommanderChecker.agree(world, names));
    assertTrue(names.stream().allMatch(node -> world.health(node, "extra").isEmpty()));
    assertTrue(
        names.stream()
            .flatMap(node -> core(node).problems().all().stream())
            .anyMatch(problem -> problem.toString().contains("is full, so extra was refused")));
  }

  private World world(Quorum quorum) {
    return world(quorum, false);
  }

  private World world(Quorum quorum, boolean staticHosts) {
    return new World(
        new WorldSettings(
            7,
            staticHosts,
            false,
            OVERLAY,
            TopologyConfig.DEFAULT.withQuorum(quorum),
            false,
            false,
            List.of(HealthChecker::new, writes::observe, this::observe)));
  }

  private Observer observe(SimulatedProcess process) {
    return new Observer() {
      @Override
      public void eventEmitted(SwarmEvent event) {
        events.add(event);
      }

      @Override
      public void messageSent(String to, Message message) {
        listRequests += message instanceof CommsMessage.LinksPull ? 1 : 0;
        if (message instanceof ViewMessage.Close && process.node().equals("n0")) {
          onCloseRequestOfN0.accept(to);
        } else if (message instanceof ViewMessage.Records sent) {
          sentRecords.addAll(sent.records());
        }
      }
    };
  }

  private void form() {
    names.forEach(world::add);
    names.forEach(world::start);
    world.advance(SETTLED);
    assertTrue(world.isFullyConnected(), () -> world.missingLinks().get(0));
    assertTrue(CommanderChecker.agree(world, names));
    events.clear();
  }

  private void send(String to, Priority priority) {
    world
        .requireProcess("n0")
        .input(
            CoreInput.of(CoreInput.Kind.SEND, to),
            (core, now) ->
                core.comms()
                    .send(now, to, Value.of(1), priority, CommsManager.NO_LIFETIME, outcome -> {}));
  }

  private void write(String node) {
    SimulatedProcess process = world.requireProcess(node);
    Value.Dictionary value = WriteLog.value(process.creation(), "");
    process.input(
        CoreInput.of(CoreInput.Kind.WRITE, node),
        (core, now) -> writes.checker(process).write(now, OverlayKind.ENTITY, node, value));
  }

  private List<Priority> received() {
    return events(SwarmEvent.MessageReceived.class)
        .map(message -> requireNonNull(message.priority()))
        .toList();
  }

  private <E> Stream<E> events(Class<E> type) {
    return events.stream().filter(type::isInstance).map(type::cast);
  }

  private SwarmCore core(String node) {
    return world.requireProcess(node).core();
  }

  private String commander(String observer) {
    return requireNonNull(core(observer).topology().commander()).node();
  }

  private Set<String> connections(String node) {
    return world.requireProcess(node).connectedTo();
  }

  private String unconnected(String from) {
    return without(from).stream()
        .filter(node -> !connections(from).contains(node))
        .findFirst()
        .orElseThrow();
  }

  private List<String> without(String node) {
    return names.stream().filter(other -> !other.equals(node)).toList();
  }

  private void assertFewConnections(List<String> nodes, int most) {
    nodes.forEach(
        node -> assertTrue(connections(node).size() <= most, node + ": " + connections(node)));
  }

  private void assertSee(List<String> observers, String node, NodeStatus status) {
    for (String observer : observers) {
      assertEquals(
          status, world.health(observer, node).orElseThrow().status(), observer + " of " + node);
    }
  }
}
