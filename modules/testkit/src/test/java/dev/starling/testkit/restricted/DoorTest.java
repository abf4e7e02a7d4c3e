package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.restricted.GuardedFleet.BASE;
import static dev.starling.testkit.restricted.GuardedFleet.GRANTS;
import static dev.starling.testkit.restricted.GuardedFleet.OFFICE;
import static dev.starling.testkit.restricted.GuardedFleet.OTHER;
import static dev.starling.testkit.restricted.GuardedFleet.TRUCK;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.session.Sessions;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.internal.host.StandingListener;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The messages, topics and tags of restricted leaves, as their programs see them. */
@Tag("slow")
class DoorTest {
  private final GuardedFleet fleet = new GuardedFleet();
  private final VirtualSwarm swarm = fleet.swarm;
  private final VirtualNode truck = swarm.node(TRUCK);

  private List<Integer> subscribe(String node, String topic) {
    List<Integer> values = new ArrayList<>();
    Duration before = swarm.elapsed();
    swarm.node(node).topic(topic, Integer.class).subscribe(values::add);
    assertTrue(swarm.elapsed().minus(before).toSeconds() < 4, "a member has not confirmed");
    return values;
  }

  private void publish(String node, String topic, int value) {
    var unused = swarm.node(node).topic(topic, Integer.class).publish(value, Priority.CRITICAL);
    fleet.settle();
  }

  private List<Integer> inbox(String node) {
    List<Integer> values = new ArrayList<>();
    swarm.node(node).comms().onMessage(message -> values.add(message.body().as(Integer.class)));
    return values;
  }

  private void store(String from, String to, int value) {
    swarm
        .node(from)
        .outbox()
        .send(to, Value.of(value), Duration.ofDays(1))
        .toCompletableFuture()
        .join();
  }

  private static void assertRefused(String words, Executable call) {
    String text = String.valueOf(assertThrows(RuntimeException.class, call).getMessage());
    assertTrue(text.contains(words), text);
  }

  @Test
  void grantedTrafficPassesAlsoBehindTheBase() {
    fleet.star.assertExchange(TRUCK, BASE);
    fleet.star.assertExchange(TRUCK, OFFICE);
    List<Integer> weather = subscribe(TRUCK, "weather");
    truck.setTag("firmware", "7");
    for (String node : List.of(BASE, OFFICE)) {

      List<Integer> alarms = subscribe(node, "alarms/truck1");
      List<Integer> reports = inbox(node);
      List<Integer> orders = inbox(TRUCK);
      store(TRUCK, node, 3);
      store(node, TRUCK, 4);
      publish(TRUCK, "alarms/truck1", 1);
      publish(node, "weather", 2);
      assertEquals(List.of(List.of(1), List.of(3), List.of(4)), List.of(alarms, reports, orders));
      assertEquals(Map.of("firmware", "7"), swarm.node(node).monitor().tags(TRUCK));
    }
    assertEquals(List.of(2, 2), weather);
    swarm.advance(ofMinutes(1));
    fleet.star.assertNoProblems();
    assertEquals(Readiness.READY, truck.readiness());
  }

  @Test
  void publicationsWithALifetimePass() {
    List<Integer> weather = subscribe(TRUCK, "weather");
    List<Integer> alarms = subscribe(OFFICE, "alarms/truck1");
    Map.of(OFFICE, "weather", TRUCK, "alarms/truck1")
        .forEach((node, topic) ->
            swarm
                .node(node)
                .topic(topic, Integer.class)
                .withLifetime(ofSeconds(5))
                .publish(1)
                .toCompletableFuture()
                .join());
    fleet.settle();

    assertEquals(List.of(1), weather);
    assertEquals(List.of(1), alarms);
  }

  @Test
  void otherLeavesCostALeafNothing() {
    subscribe(BASE, "alarms/truck1");
    subscribe(OFFICE, "alarms/truck1");
    fleet.settle();
    List<Message> news = new ArrayList<>();
    worldOf(swarm)
        .requireProcess(BASE)
        .lose((to, message) -> {
          if (to.equals(TRUCK)
              && !(message instanceof SessionMessage.Pong || message instanceof LinkMessage)) {
            news.add(message);
          }
          return false;
        });
    swarm.node(OTHER).setTag("firmware", "8");
    subscribe(OTHER, "weather");
    subscribe(BASE, "alarms/truck10");
    subscribe(OFFICE, "alarms/truck10");
    fleet.startTruck("truck2@fleet");
    fleet.start("van@hq", node -> node.leaf(true).tag("kind", "van"));
    swarm.kill(OTHER);
    swarm.advance(ofMinutes(2));
    swarm.node(BASE).monitor().forget(OTHER).toCompletableFuture().join();
    fleet.settle();

    assertEquals(List.of(), news);
    assertEquals(
        List.of(BASE, OFFICE), truck.monitor().all().stream().map(NodeHealth::node).toList());
    assertEquals(Set.of("alarms/truck1"), truck.topics().keySet());
    subscribe(TRUCK, "weather");
    assertFalse(news.isEmpty());
  }

  @Test
  void forbiddenCallsFailAtOnce() {
    swarm.cut(TRUCK, BASE);
    assertEquals(
        SendOutcome.rejected(SendOutcome.Reason.NOT_ALLOWED),
        truck
            .comms()
            .send("db@other", Value.of(1), Priority.CRITICAL)
            .outcome()
            .toCompletableFuture()
            .join());
    assertRefused("to:db@other", () -> store(TRUCK, "db@other", 1));
    assertRefused(
        "publish:alarms/truck10",
        () -> truck.topic("alarms/truck10", Integer.class).publish(1).toCompletableFuture().join());
    assertRefused("subscribe:wages", () -> subscribe(TRUCK, "wages"));
    assertRefused("tag:role", () -> truck.setTag("role", "base"));
    assertRefused("restricted leaf", () -> truck.locks().toCompletableFuture().join());
    assertRefused(
        "restricted leaf",
        () -> truck.call(BASE, "m", "f", List.of(), ofSeconds(5)).toCompletableFuture().join());
    assertRefused(
        "only a leaf",
        () -> fleet.start("truck3@fleet", node -> node.rights(GuardedFleet.OF_TRUCKS)));
  }

  @Test
  void grantsEndAndReturnOnTheOpenConnection() {
    List<Integer> weather = subscribe(TRUCK, "weather");
    List<Integer> alarms = subscribe(OFFICE, "alarms/truck1");
    truck.setTag("firmware", "7");
    long dials = fleet.star.dials(TRUCK);
    for (int round = 1; round <= 2; round++) {
      fleet.grant("");
      publish(OFFICE, "weather", -1);
      publish(TRUCK, "alarms/truck1", -1);
      assertEquals(Map.of(), swarm.node(OFFICE).monitor().tags(TRUCK));
      fleet.assertProblem(TRUCK, "not-granted", "tag:firmware");

      fleet.grant(GRANTS);
      publish(OFFICE, "weather", round);
      publish(TRUCK, "alarms/truck1", round);
      assertEquals(Map.of("firmware", "7"), swarm.node(OFFICE).monitor().tags(TRUCK));
      fleet.star.assertNoProblems();
    }
    assertEquals(List.of(1, 2), weather);
    assertEquals(List.of(1, 2), alarms);
    assertEquals(dials, fleet.star.dials(TRUCK));
  }

  @Test
  void waitingMessagesAnswerToTheNewGrants() {
    List<Integer> weather = subscribe(TRUCK, "weather");
    List<Integer> reports = inbox(BASE);
    for (int round = 1; round <= 2; round++) {
      swarm.cut(TRUCK, BASE);
      worldOf(swarm).reset(TRUCK, BASE);
      fleet.settle();
      store(TRUCK, BASE, round);
      var critical = truck.comms().send(BASE, Value.of(-1), Priority.CRITICAL).completion();
      publish(BASE, "weather", -1);
      fleet.grant("");
      swarm.healAll();
      assertEquals(SendOutcome.Reason.NOT_ALLOWED, critical.toCompletableFuture().join().reason());
      fleet.settle();
      fleet.assertProblem(TRUCK, "outbox-stalled", "");
      assertEquals(round - 1, reports.size());

      fleet.grant(GRANTS);
      publish(BASE, "weather", round);
    }
    assertEquals(List.of(1, 2), reports);
    assertEquals(List.of(1, 2), weather);
    fleet.star.assertExchange(TRUCK, BASE);
  }

  @Test
  void theBaseDecidesWhateverTheLeafBelieves() {
    fleet.grant("subscribe:weather tag:t*");
    fleet.input(TRUCK, (core, now) -> ((Sessions) core.peers()).setOwnGrants(Grants.UNKNOWN));
    List<Integer> wages = subscribe(TRUCK, "wages");
    truck.setTag("role", "base");
    for (String node : List.of(BASE, OFFICE)) {
      List<Integer> received = inbox(node);
      truck.comms().send(node, Value.of(1), Priority.CRITICAL);
      store(TRUCK, node, 2);
      publish(node, "wages", 3);
      assertEquals(List.of(), received);
      assertEquals(Map.of(), swarm.node(node).monitor().tags(TRUCK));
    }
    assertEquals(List.of(), wages);
    fleet.assertProblem(BASE, "not-granted", "to:");

    truck.removeTag("role");
    fleet.input(
        TRUCK,
        (core, now) -> {
          for (int i = 0; i < 20; i++) {
            core.labels()
                .announce(now, core.labels().snapshot().own().with(LabelKind.TAG, "t" + i, ""));
          }
        });
    fleet.settle();
    assertEquals(16, swarm.node(BASE).monitor().tags(TRUCK).size());
    assertRefused("at most 16 tags", () -> truck.setTag("two", ""));
  }

  @Test
  void aPatternReachesOnlyAGrantedReceiver() {
    fleet.grant("to:" + OFFICE);
    List<Integer> atBase = inbox(BASE);
    List<Integer> atOffice = inbox(OFFICE);
    store(TRUCK, "*@hq", 1);
    assertRefused("to:base@*", () -> store(TRUCK, "base@*", 2));
    fleet.settle();
    fleet.grant("to:" + BASE);
    store(TRUCK, "*@hq", 3);
    fleet.settle();

    assertEquals(List.of(1), atOffice);
    assertEquals(List.of(3), atBase);
  }

  @Test
  void aDeclaredSubscriberWaitsForItsGrant() {
    List<TopicEvent<Integer>> events = new ArrayList<>();
    StandingListener<TopicEvent<Integer>> listener = events::add;
    truck.topic("news", Integer.class).listen(listener);
    fleet.settle();
    fleet.assertProblem(TRUCK, "not-granted", "subscribe:news");
    fleet.grant("subscribe:news");
    publish(BASE, "news", 1);
    assertEquals(
        List.of(TopicEvent.Missed.class, TopicEvent.Message.class),
        events.stream().map(Object::getClass).toList());
  }

  @Test
  void aRestartIsAGapOnlyForTheTopicsOfThatLeaf() {
    Set<String> gaps = new TreeSet<>();
    for (String topic : List.of("caches", "alarms/truck1", "alarms/truck10")) {
      for (String node : List.of(BASE, OFFICE)) {
        swarm.node(node).topic(topic, Integer.class).subscribe(value -> {}, gap -> gaps.add(topic));
      }
    }
    for (int seconds : List.of(1, 120)) {
      gaps.clear();
      swarm.cutPower(TRUCK);
      swarm.advance(ofSeconds(seconds));
      swarm.start(TRUCK);
      fleet.settle();
      assertEquals(Set.of("alarms/truck1"), gaps);
    }
  }

  @Test
  void trafficBetweenLeavesIsReported() {
    fleet.grant("to:*@* publish:hazards subscribe:hazards");
    assertRefused("another leaf", () -> store(TRUCK, OTHER, 1));
    subscribe(OTHER, "hazards");
    fleet.start("van@hq", node -> node.leaf(true));
    swarm.node("van@hq").comms().send(TRUCK, Value.of(1), Priority.HIGH);
    fleet.settle();
    fleet.assertProblem(BASE, "between-leaves", "hazards");
    fleet.assertProblem(BASE, "between-leaves", TRUCK);
  }

  @Test
  void bothEndsSayWhyANodeIsRefused() {
    swarm
        .node(BASE)
        .map("wages", String.class, Integer.class)
        .put("driver", 3)
        .toCompletableFuture()
        .join();
    fleet.start("truck2@fleet", node -> node.leaf(true));
    fleet.start("guest@home", node -> node.joinOnly(true));
    fleet.start("van@hq", node -> node.leaf(true).rights(Rights.parse("van@hq restricted")));
    Map.of(
            "truck2@fleet",
            "is no restricted leaf",
            "guest@home",
            "unlisted refuse",
            "van@hq",
            "do not restrict it")
        .forEach((node, why) -> {
          fleet.assertProblem(BASE, "refused", why);
          fleet.assertProblem(node, "refused", why);
          assertNull(fleet.star.status(BASE, node));
          assertEquals(0, swarm.node(node).map("wages", String.class, Integer.class).size());
        });
  }

  @Test
  void aNameLosesItsLineAndGetsItBack() {
    swarm.leave(OTHER);
    fleet.settle();
    for (int round = 0; round < 2; round++) {
      fleet.apply(Rights.parse("*@hq all\nunlisted refuse"));
      fleet.assertProblem(TRUCK, "refused", "unlisted");
      fleet.apply(Rights.parse("unlisted allow\n*@hq all\ntruck*@fleet restricted " + GRANTS));
      swarm.advance(ofSeconds(15));
      fleet.star.assertExchange(TRUCK, OFFICE);
      assertEquals(List.of(), fleet.codes(TRUCK));
      assertEquals(List.of("unlisted-read"), fleet.codes(BASE));
    }
  }

  @Test
  void aNewGrantShowsSubscribersBehindTheBaseAfterAReconnect() {
    List<Integer> news = subscribe(OFFICE, "news");
    for (int round = 1; round <= 2; round++) {
      fleet.grant(GRANTS);
      fleet.input(TRUCK, (core, now) -> core.sessions().closeUnneeded(now, BASE));
      fleet.settle();
      fleet.grant("publish:news");
      publish(TRUCK, "news", round);
    }
    assertEquals(List.of(1, 2), news);
  }

  @Test
  void aBaseWithOldRightsHidesNoSubscriberOnceItIsGone() {
    fleet.grant("publish:news");
    List<Integer> atBase = subscribe(BASE, "news");
    List<Integer> atOffice = subscribe(OFFICE, "news");
    for (int round = 1; round <= 2; round++) {
      String old = "old" + round + "@hq";
      fleet.start(old, node -> node.rights(GuardedFleet.rights("")));
      truck.connect(old).toCompletableFuture().join();
      fleet.settle();
      swarm.node(BASE).setTag("round", "" + round);
      swarm.node(OFFICE).setTag("round", "" + round);
      fleet.settle();
      swarm.leave(old);
      fleet.settle();
      publish(TRUCK, "news", round);
    }
    assertEquals(List.of(List.of(1, 2), List.of(1, 2)), List.of(atBase, atOffice));
  }

  @Test
  void aLeafReportsBasesWhoseGrantsKeepDiffering() {
    truck.connect(OFFICE).toCompletableFuture().join();
    for (String more : List.of("publish:news", "subscribe:news")) {
      Rights next = GuardedFleet.rights(GRANTS + " " + more);
      fleet.input(BASE, (core, now) -> core.sessions().handleRights(next));
      swarm.advance(ofSeconds(30));
      assertEquals(List.of(), fleet.codes(TRUCK));
      swarm.advance(ofMinutes(1));
      fleet.assertProblem(TRUCK, "grants-differ", OFFICE + " lacks the grant " + more);
      Rights reordered = GuardedFleet.rights(more + " " + GRANTS);
      fleet.input(OFFICE, (core, now) -> core.sessions().handleRights(reordered));
      fleet.settle();
      assertEquals(List.of(), fleet.codes(TRUCK));
      fleet.grant(GRANTS);
    }
  }

  /** Hands the base receipts for the office, as if the truck had sent them at once. */
  private void flood(int round, int count, Supplier<CommsMessage.Relayable> receipt) {
    long process = fleet.star.core(TRUCK).incarnation();
    fleet.input(
        BASE,
        (core, now) -> {
          for (int i = 0; i < count; i++) {
            long number = round * 1_000_000L + i;
            var relayed =
                new CommsMessage.Relayed(TRUCK, process, number, OFFICE, 1, receipt.get());
            core.sessions().handleMessage(now, TRUCK, relayed);
          }
        });
  }

  @Test
  void aFloodOfRelayedReceiptsHoldsUpNoOtherLeaf() {
    swarm.link(BASE, OFFICE).rate(64_000).roundTrip(Duration.ofMillis(200));
    List<Integer> alarms = subscribe(OFFICE, "alarms/truck10");
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 1; round <= 2; round++) {
      flood(
          round, 10_000, () -> new CommsMessage.TopicSync(0, random.nextLong(1L << 31), 0, false));
      publish(OTHER, "alarms/truck10", round);
      assertEquals(round, alarms.size());
      swarm.advance(ofMinutes(4));
    }
    fleet.star.assertExchange(TRUCK, OFFICE);
  }

  @Test
  void aRelayedReceiptPassesALargeCriticalMessage() {
    swarm.link(BASE, OFFICE).rate(64_000).roundTrip(Duration.ofMillis(200));
    byte[] photo = new byte[100_000];
    new SplittableRandom(1).nextBytes(photo);
    List.of(TRUCK, OFFICE).forEach(node -> swarm.node(node).comms().onMessage(message -> {}));
    for (String sender : List.of(TRUCK, OTHER)) {
      swarm.node(sender).comms().send(OFFICE, Value.from(photo), Priority.CRITICAL);
      swarm.advance(ofSeconds(2));
      var order = swarm.node(OFFICE).comms().send(TRUCK, Value.of(1), Priority.CRITICAL);
      swarm.advance(ofSeconds(3));
      assertEquals(SendOutcome.DELIVERED, order.completion().toCompletableFuture().getNow(null));
      swarm.advance(ofMinutes(1));
    }
  }

  @Test
  void theListsInRelayedReceiptsCountAsMemory() {
    List<Long> numbers = LongStream.rangeClosed(1, 1_000).boxed().toList();
    Map<Long, StoredMessage.Verdict> verdicts = new HashMap<>();
    numbers.forEach(number -> verdicts.put(number, StoredMessage.Verdict.SKIPPED));
    int round = 0;
    for (CommsMessage.Relayable large :
        List.of(
            new CommsMessage.CriticalAck(1, 1, 1_000, 1_000, Set.copyOf(numbers), 0, 0),
            new StoredMessage.Answer(1, 1, 1, 1_000, 0, verdicts, 0, 0),
            new StoredMessage.Ask(1, 1, 1, numbers))) {
      long before = fleet.star.core(BASE).comms().relayDrops();
      flood(++round, 200, () -> large);
      fleet.settle();
      long dropped = fleet.star.core(BASE).comms().relayDrops() - before;
      assertTrue(dropped > 100 && dropped < 200, dropped + " of " + large.getClass());
    }
  }

  @Test
  void aNodeBehindTheBaseReportsThatItGrantsLess() {
    subscribe(TRUCK, "weather");
    for (int round = 0; round < 2; round++) {
      fleet.input(OFFICE, (core, now) -> core.sessions().handleRights(GuardedFleet.rights("")));
      fleet.settle();
      fleet.assertProblem(OFFICE, "not-granted", "subscribe:weather");
      fleet.grant("");
      assertEquals(List.of(), fleet.codes(OFFICE));
      fleet.grant(GRANTS);
      fleet.star.assertNoProblems();
    }
  }
}
