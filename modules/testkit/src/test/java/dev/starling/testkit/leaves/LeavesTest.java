package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.Self;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.CoreInput;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom leaves dial, and how they and the other members see and reach each other. */
class LeavesTest {
  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;

  private void startTwoTrucks(String... bases) {
    star.bases(Quorum.ONE, "base", "office");
    star.leaf("t1", bases);
    star.leaf("t2", bases);
    star.awaitAll();
  }

  private void assertAllSee(String node, @Nullable NodeStatus status) {
    for (String observer : List.of("base", "office", "t2")) {
      assertEquals(status, star.status(observer, node), observer);
    }
  }

  @Test
  void aLeafDialsOnlyItsBaseAndReachesAllThroughIt() {
    startTwoTrucks("base");
    swarm.advance(ofMinutes(2));

    star.assertExchange("t1", "t2");
    star.assertExchange("t1", "office");
    assertEquals(1, star.dials("t1"));
    for (String node : swarm.nodes()) {
      assertTrue(swarm.node(node).monitor().isLeaf("t1"), node);
      assertFalse(swarm.node(node).monitor().isLeaf("office"), node);
      assertEquals(2, swarm.node(node).monitor().withTag("kind", "truck").size(), node);
      assertEquals(Readiness.READY, swarm.node(node).readiness());
    }
    star.assertNoProblems();
  }

  @Test
  void aLeafThatIsReadyKnowsTheMembersAndHearsTheirTopics() {
    startTwoTrucks("base");
    star.leaf("t3", "base");
    swarm.node("t3").awaitReady(ofSeconds(1));
    assertEquals(4, swarm.node("t3").monitor().healthy().size());

    List<String> heard = new ArrayList<>();
    swarm.node("t3").topic("news", String.class).subscribe(heard::add);
    swarm.advance(ofSeconds(1));
    for (String node : List.of("t1", "office")) {
      var unused = swarm.node(node).topic("news", String.class).publish(node);
      swarm.advance(ofSeconds(1));
    }
    assertEquals(List.of("t1", "office"), heard);
  }

  @Test
  void aLeafThatLeavesIsForgottenEverywhereAndMayReturnWithAnEarlierClock() {
    startTwoTrucks("base");
    star.assertExchange("t1", "t2");
    assertEquals(Handover.COMPLETE, swarm.node("t1").leave());
    swarm.advance(ofSeconds(2));
    assertAllSee("t1", null);

    swarm.stepClock("t1", ofHours(-1));
    swarm.start("t1");
    star.awaitAll();
    star.assertExchange("t1", "t2");
    assertEquals(Map.of("kind", "truck"), swarm.node("t2").monitor().tags("t1"));
  }

  @Test
  void leavesOutlastTheLossOfOneBase() {
    startTwoTrucks("base", "office");
    List<SwarmEvent> events = new ArrayList<>();
    swarm.node("t2").monitor().subscribe(events::add);
    swarm.stop("base");
    swarm.advance(ofSeconds(45));

    star.assertExchange("t1", "t2");
    assertEquals("office", star.commander("t1"));
    assertFalse(events.toString().contains("t1"), events.toString());
  }

  @Test
  void aLeafThatLosesOneLinkIsReachedThroughItsOtherBase() {
    startTwoTrucks("base", "office");
    swarm.cut("t1", "base");
    for (int i = 0; i < 4; i++) {
      swarm.advance(ofSeconds(45));
      assertAllSee("t1", NodeStatus.HEALTHY);
      star.assertExchange("t1", "base");
      star.assertExchange("t1", "t2");
    }
  }

  @ParameterizedTest
  @CsvSource({"base, true", "base, false", "base office, true", "base office, false"})
  void anAbsentLeafGoesDownAtItsOwnPaceAndIsNotDialed(String bases, boolean closes) {
    startTwoTrucks(bases.split(" "));
    long dials = star.dials("base") + star.dials("office") + star.dials("t2");
    if (!closes) {
      swarm.cut("t1", "base");
      swarm.cut("t1", "office");
    }
    swarm.kill("t1");

    swarm.advance(ofSeconds(9));
    assertAllSee("t1", NodeStatus.HEALTHY);
    swarm.advance(ofSeconds(50));
    assertAllSee("t1", NodeStatus.SUSPECT);
    swarm.advance(ofSeconds(60));
    assertAllSee("t1", NodeStatus.DOWN);
    assertEquals(dials, star.dials("base") + star.dials("office") + star.dials("t2"));
    star.assertNoProblems();

    swarm.healAll();
    star.awaitAll();
    star.assertExchange("t1", "t2");
  }

  @Test
  void aLeafDoesNotJoinBasesThatAreCutOffFromEachOther() {
    startTwoTrucks("base", "office");
    swarm.cut("base", "office");
    swarm.advance(ofSeconds(60));
    Optional<Commander> commander = swarm.node("office").topology().commander();
    swarm.advance(ofSeconds(30));

    assertEquals(NodeStatus.DOWN, star.status("base", "office"));
    assertEquals(commander, swarm.node("t1").topology().commander());
  }

  @Test
  void leavesThatAreGivenEachOtherMeetOnce() {
    star.bases(Quorum.ONE, "base");
    for (String leaf : List.of("t1", "t2")) {
      star.start(leaf, builder -> builder.leaf(true), "base", "t1", "t2");
    }
    star.awaitAll();
    long dials = star.dials("t1") + star.dials("t2");
    swarm.advance(ofMinutes(2));

    assertEquals(dials, star.dials("t1") + star.dials("t2"));
    assertEquals(Set.of("base"), worldOf(swarm).requireProcess("t1").connectedTo());
    star.assertExchange("t1", "t2");
    star.assertNoProblems();
  }

  @Test
  void aBaseFromConnectIsDialedAgainAfterItHasLeft() {
    star.bases(Quorum.ONE, "base");
    star.leaf("t1", "t1");
    swarm.advance(ofSeconds(10));
    assertTrue(swarm.node("t1").problems().toString().contains("none of its bases"));
    var unused = swarm.node("t1").connect("base");
    star.awaitAll();
    swarm.leave("base");
    swarm.advance(ofMinutes(5));
    swarm.start("base");

    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, ofSeconds(11)));
  }

  @Test
  void settingsThatContradictALeafAreRefused() {
    Map<String, SwarmBuilder> builders =
        Map.of(
            "role: a leaf",
            Swarm.builder().role(Role.RELAY),
            "mesh: a leaf",
            Swarm.builder().mesh(Mesh.FULL),
            "accepted: 200ms to 60m",
            Swarm.builder().downAfter(ofHours(2)));
    builders.forEach((text, builder) -> {
      String why =
          assertThrows(IllegalArgumentException.class, builder.leaf(true)::start).getMessage();
      assertTrue(why.contains(text), why);
    });
  }

  @Test
  void aBaseThatWasStartedAsALeafByMistakeIsFoundAgain() {
    star.start("base", builder -> builder.leaf(true), "base");
    star.leaf("t1", "base");
    swarm.advance(ofMinutes(5));
    swarm.kill("base");
    star.start("base", builder -> builder.leaf(false), "base");

    star.awaitAll();
    star.assertExchange("base", "t1");
  }

  @Test
  void aSeedThatWasStartedAsALeafByMistakeIsFoundAgain() {
    star.start("seed", builder -> builder.leaf(true), "seed");
    star.start("office", builder -> {}, "seed");
    swarm.advance(ofSeconds(10));
    swarm.kill("seed");
    star.start("seed", builder -> builder.leaf(false), "seed");
    swarm.advance(ofMinutes(10));

    star.awaitAll();
  }

  @Test
  void aLeafKeepsItsPaceWhenItsBaseFails() {
    startTwoTrucks("base");
    swarm.kill("base");

    swarm.advance(ofSeconds(60));
    assertEquals(NodeStatus.SUSPECT, star.status("office", "t1"));
    swarm.advance(ofSeconds(35));
    assertEquals(NodeStatus.DOWN, star.status("office", "t1"));
    assertEquals(1, star.core("office").monitor().members().missing());
  }

  @Test
  void aRosterCannotRemoveAnOrdinaryMember() {
    startTwoTrucks("base");
    star.start("depot", builder -> {}, "base", "office");
    star.awaitAll();
    swarm.cut("depot", "office");
    worldOf(swarm).reset("depot", "office");
    swarm.advance(ofSeconds(10));
    Self depot = swarm.node("depot").self();
    RosterEntry wrong =
        new RosterEntry(
            "depot",
            depot.creation(),
            depot.incarnation(),
            true,
            "base",
            null,
            RosterEntry.State.HEALTHY,
            null);
    for (RosterEntry entry : List.of(wrong, wrong.gone(DownReason.LEFT))) {
      worldOf(swarm)
          .requireProcess("office")
          .input(
              CoreInput.TIMER,
              (core, now) ->
                  core.sessions()
                      .handleMessage(now, "base", new RosterMessage.Changes(List.of(entry))));
      swarm.advance(ofSeconds(1));

      assertFalse(swarm.node("office").monitor().isLeaf("depot"));
      assertEquals(NodeStatus.HEALTHY, star.status("office", "depot"));
    }
  }

  @Test
  void aBaseThatLeavesSendsItsLastWritesAtOnce() {
    star.bases(Quorum.ONE, "base");
    star.leaf("t1", "base");
    star.awaitAll();
    for (String gate : List.of("north", "south")) {
      var unused = swarm.node("base").set("gates", String.class).add(gate);
      swarm.advance(ofMillis(100));
    }
    swarm.node("base").leave();
    swarm.advance(ofSeconds(1));

    assertEquals(2, swarm.node("t1").set("gates", String.class).size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aVehicleThatRebootsAsALeafReplacesItsEarlierProcess(boolean wasLeaf) {
    star.bases(Quorum.ONE, "base", "office");
    swarm.add("t1");
    swarm.nat("t1");
    star.start("t1", builder -> builder.leaf(wasLeaf), "base");
    swarm.advance(ofSeconds(20));
    swarm.kill("t1");
    swarm.kill("base");
    swarm.stepClock("t1", ofHours(-1));
    swarm.start("base");
    star.leaf("t1", "base");

    star.awaitAll();
    star.assertExchange("office", "t1");
    star.assertNoProblems();
  }

  @Test
  void aFormerLeafJoinsTheMesh() {
    star.bases(Quorum.ONE, "base", "office");
    star.start("t1", builder -> builder.leaf(true), "base");
    star.awaitAll();
    swarm.kill("t1");
    star.start("t1", builder -> builder.leaf(false), "base");
    star.awaitAll();

    assertFalse(swarm.node("office").monitor().isLeaf("t1"));
  }

  @Test
  void leavesAtTheEndsOfAChainReachEachOther() {
    star.start("a", builder -> builder.mesh(Mesh.PARTIAL), "b");
    star.start("b", builder -> builder.mesh(Mesh.PARTIAL), "c");
    star.start("c", builder -> builder.mesh(Mesh.PARTIAL), "b");
    star.leaf("t1", "a");
    star.leaf("t2", "c");
    swarm.advance(ofSeconds(20));
    star.assertExchange("t1", "t2");

    swarm.kill("c");
    swarm.advance(ofSeconds(95));
    assertEquals(NodeStatus.DOWN, star.status("t1", "t2"));
  }

  @Test
  @Tag("full")
  void basesMayBePartOfALargeSwarm() {
    star.bases(Quorum.ONE, IntStream.range(0, 36).mapToObj(i -> "n" + i).toArray(String[]::new));
    star.leaf("t1", "n7");
    star.leaf("t2", "n23");
    star.awaitAll();
    List<SwarmEvent> events = new ArrayList<>();
    swarm.nodes().forEach(node -> swarm.node(node).monitor().subscribe(events::add));
    swarm.advance(ofSeconds(45));

    assertTrue(star.core("n7").view().isActive());
    for (String node : swarm.nodes()) {
      star.assertExchange("t1", node);
      assertEquals(2, swarm.node(node).monitor().withTag("kind", "truck").size(), node);
    }
    assertEquals(List.of(), events);
    star.assertNoProblems();
  }

  @Test
  @Tag("full")
  void leavesCostEachOtherLittle() {
    assertCheapAmong(40);
  }

  @Test
  @Tag("long")
  void twoHundredLeavesCostEachOtherLittle() {
    assertCheapAmong(200);
  }

  @Test
  @Tag("long")
  void thirtyLeavesOnOneRadioFindTheirBaseAgain() {
    star.bases(Quorum.ONE, "base");
    List<String> trucks = IntStream.range(0, 30).mapToObj(i -> "t" + i).toList();
    trucks.forEach(swarm::add);
    swarm.channel(swarm.nodes().toArray(String[]::new)).rate(64_000).roundTrip(ofMillis(200));
    trucks.forEach(truck -> star.leaf(truck, "base"));

    star.awaitAll();
    swarm.advance(ofMinutes(2));
    List<String> told = new ArrayList<>();
    worldOf(swarm)
        .requireProcess("base")
        .lose((to, message) -> {
          if (message instanceof RosterMessage) {
            told.add(to);
          }
          return false;
        });
    swarm.kill("t1");
    swarm.start("t1");
    swarm.advance(ofMinutes(1));
    assertEquals(trucks.size(), told.size(), "a reboot costs each leaf one roster message");

    swarm.kill("base");
    swarm.advance(ofSeconds(10));
    swarm.start("base");
    star.awaitAll();
    swarm.advance(ofSeconds(30));
    star.assertExchange("t1", "t2");
  }

  private void assertCheapAmong(int leaves) {
    long few = idleBytes(new Star(1), leaves / 10);
    long many = idleBytes(star, leaves);
    assertTrue(many <= few * 3 / 2, many + " bytes against " + few);
    assertFalse(star.core("base").view().isActive());

    long before = swarm.link("t0").bytes();
    swarm.leave("t1");
    swarm.advance(ofSeconds(60));
    swarm.start("t1");
    swarm.advance(ofSeconds(60));
    long extra = swarm.link("t0").bytes() - before - many;
    assertTrue(extra < 1_000, extra + " bytes for the restart of another leaf");
  }

  /** Returns the bytes on the link of one leaf in two minutes. */
  private static long idleBytes(Star star, int leaves) {
    star.bases(Quorum.majorityOf(3), "base", "b2", "b3");
    star.swarm.add("t0");
    VirtualLink link =
        star.swarm.link("t0").roundTrip(ofMillis(80)).jitter(ofMillis(0), ofMillis(200));
    IntStream.range(0, leaves).forEach(i -> star.leaf("t" + i, "base"));
    star.awaitAll();
    star.swarm.advance(ofSeconds(60));
    Set<Class<?>> sent = new HashSet<>();
    worldOf(star.swarm)
        .requireProcess("base")
        .lose((to, message) -> {
          if (to.equals("t0")) {
            sent.add(message.getClass().getEnclosingClass());
          }
          return false;
        });
    long before = link.bytes();
    star.swarm.advance(ofMinutes(2));
    sent.removeAll(Set.of(LinkMessage.class, OverlayMessage.class));
    assertEquals(Set.of(SessionMessage.class), sent);
    return link.bytes() - before;
  }
}
