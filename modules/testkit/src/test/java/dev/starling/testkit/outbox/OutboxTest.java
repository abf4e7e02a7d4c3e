package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.message.StoredMessage;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Outbox;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.OutboxFleet;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.HostClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the guide says about the delivery of stored messages. */
class OutboxTest {
  private static final String OTHER = "other@hill";
  private static final Value GO = Value.of("go");

  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualSwarm swarm = fleet.swarm;

  @BeforeEach
  void startBase() {
    swarm.start(BASE);
  }

  @Test
  void ordersOutlastPowerCutsAndArriveInOrderWithoutAMark() {
    String first = fleet.send("one");
    fleet.restartBase();
    String second = fleet.send("two");
    assertEquals(
        List.of(first, second), fleet.outbox().pending().stream().map(OutboxMessage::id).toList());
    fleet.listen(TRUCK);
    List<SwarmEvent> events = new ArrayList<>();
    swarm.node(TRUCK).subscribe(events::add);

    assertEquals(List.of("one", "two"), fleet.drain());
    assertTrue(fleet.handled.stream().noneMatch(MessageReceived::redelivered));
    assertTrue(events.containsAll(fleet.handled));
    fleet.restartBase();
    fleet.assertOutcome(first, State.DELIVERED, true);
  }

  @Test
  @Tag("long")
  void aRunningBaseWaitsForDays() {
    fleet.listen(TRUCK);
    fleet.pass(10);
    swarm.cutPower(TRUCK);
    fleet.pass(60);
    String stale = fleet.send("stale", DAY.multipliedBy(2));
    fleet.send("fresh", DAY.multipliedBy(4));
    swarm.advance(DAY.multipliedBy(3));
    fleet.listen(TRUCK);
    assertEquals(List.of("fresh"), fleet.drain());
    fleet.assertOutcome(stale, State.EXPIRED, false);
  }

  @Test
  void theReceiverConfirmsACancelBehindAMessageThatWaits() {
    swarm.start(TRUCK);
    fleet.send("kept");
    String id = fleet.send("canceled");
    fleet.pass(10);
    swarm.cut(BASE, TRUCK);
    fleet.result(fleet.outbox().cancel(id));
    fleet.assertOutcome(id, State.CANCELED, true);

    swarm.heal(BASE, TRUCK);
    fleet.pass(10);
    fleet.assertOutcome(id, State.CANCELED, false);
    fleet.listen(TRUCK);
    assertEquals(List.of("kept"), fleet.drain());
  }

  @Test
  void aReceiverOutOfReachKeepsToLifetimesAndTellsWhatItHasHandled() {
    swarm.stepClock(TRUCK, DAY.negated());
    swarm.start(TRUCK);
    String stale = fleet.send("stale", Duration.ofSeconds(20));
    String late = fleet.send("canceled too late");
    fleet.pass(10);
    swarm.cut(BASE, TRUCK);
    fleet.result(fleet.outbox().cancel(late));
    fleet.pass(10);
    fleet.listen(TRUCK);
    assertEquals(List.of("canceled too late"), fleet.drain());
    fleet.assertOutcome(stale, State.EXPIRED, true);

    swarm.heal(BASE, TRUCK);
    fleet.pass(60);
    fleet.assertOutcome(stale, State.EXPIRED, false);
    fleet.assertOutcome(late, State.DELIVERED, true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnconfirmedMessageIsRepeatedWithAMarkUnlessTheReceiverRemembersIt(boolean remembers) {
    swarm.start(TRUCK);
    fleet.send("go");
    fleet.pass(10);
    swarm.cutPower(BASE);
    fleet.listen(TRUCK);
    fleet.pass(1);
    swarm.cutPower(TRUCK);
    if (!remembers) {
      fleet.world.disks().lose(TRUCK);
    }
    swarm.start(BASE);
    fleet.listen(TRUCK);
    fleet.drain();
    assertEquals(
        remembers ? List.of(false) : List.of(false, true),
        fleet.handled.stream().map(MessageReceived::redelivered).toList());
  }

  @Test
  void aClockThatStartsIn1970HoldsMessagesUntilAPeerTellsTheTime() {
    String stale = fleet.send("stale");
    fleet.send("fresh", DAY.multipliedBy(3));
    swarm.cutPower(BASE);
    fleet.world.skip(DAY.multipliedBy(2));
    fleet.world.clockOf(BASE).step(-fleet.world.clockOf(BASE).millis());
    swarm.start(BASE);
    fleet.send("new");
    fleet.await(() -> fleet.hasProblem("outbox-clock"));

    fleet.listen(TRUCK);
    assertEquals(List.of("fresh", "new"), fleet.drain());
    fleet.assertOutcome(stale, State.EXPIRED, false);
    assertFalse(fleet.hasProblem("outbox-clock"));
  }

  @Test
  void aClockThatWasAheadHoldsNothingOnceAPeerConfirmsIt() {
    swarm.stepClock(BASE, DAY.multipliedBy(365));
    fleet.send("go");
    swarm.cutPower(BASE);
    fleet.world.clockOf(BASE).correct();
    swarm.start(BASE);
    fleet.listen(TRUCK);
    assertEquals(List.of("go"), fleet.drain());
  }

  @Test
  void aClockThatWasNeverSetSaysNothingOfTheTimeOff() {
    HostClock clock = fleet.world.clockOf(BASE);
    clock.step(40_000 - clock.millis());
    fleet.send("of unknown age");
    swarm.cutPower(BASE);
    fleet.world.skip(DAY.multipliedBy(7));
    clock.step(45_000 - clock.millis());
    swarm.start(BASE);
    fleet.listen(TRUCK);
    assertEquals(List.of("of unknown age"), fleet.drain());
    fleet.await(() -> fleet.hasProblem("outbox-age-unknown"));
  }

  @Test
  void aWrongClockIsConfirmedNeitherByItselfNorByAPeerWithoutADate() {
    swarm.node(BASE).outbox().send(BASE, GO, DAY);
    fleet.send("stale");
    swarm.cutPower(BASE);
    fleet.world.skip(DAY.multipliedBy(7));
    swarm.stepClock(BASE, DAY.multipliedBy(-8));
    fleet.world.clockOf(TRUCK).step(-fleet.world.clockOf(TRUCK).millis());
    fleet.listen(BASE);
    fleet.listen(TRUCK);
    fleet.pass(130);
    fleet.world.clockOf(BASE).correct();
    assertEquals(List.of(), fleet.drain());
  }

  @Test
  void aFleetWithoutAnyDateCountsNoTimeOff() {
    HostClock clock = fleet.world.clockOf(BASE);
    clock.step(DAY.toMillis() - clock.millis());
    fleet.send("go");
    swarm.cutPower(BASE);
    clock.step(-clock.millis());
    fleet.world.clockOf(TRUCK).step(-fleet.world.clockOf(TRUCK).millis());
    swarm.start(BASE);
    fleet.listen(TRUCK);
    assertEquals(List.of("go"), fleet.drain());
  }

  /** Uses the channel as the outbox does for a BEAM node. */
  @Test
  void aWithdrawnPlainMessageDoesNotLeaveAgainAfterARestart() {
    swarm.start(TRUCK);
    fleet.pass(10);
    swarm.stop(TRUCK);
    swarm.node(BASE).comms().send(TRUCK, Value.of("fresh"), Priority.CRITICAL);
    fleet
        .world
        .requireProcess(BASE)
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, BASE),
            (core, now) ->
                core.comms()
                    .outbox()
                    .sendPlain(now, TRUCK, GO, false, outcome -> {})
                    .withdraw(now));
    swarm.kill(TRUCK);
    fleet.listen(TRUCK);
    fleet.pass(30);
    assertEquals(List.of("fresh"), fleet.drain());
  }

  @Test
  void aReceiverWhoseClockHasLaggedKeepsToTheNextLifetime() {
    fleet.world.start(TRUCK);
    fleet.world.requireProcess(TRUCK).setClockRate(0.8);
    fleet.send("first");
    fleet.pass(300);
    fleet.send("stale", Duration.ofSeconds(10));
    fleet.pass(3);
    swarm.cut(BASE, TRUCK);
    fleet.pass(25);
    fleet.listen(TRUCK);
    assertEquals(1, fleet.handled.size());
  }

  @Test
  void aBacklogHoldsUpNeitherFreshMessagesNorAnotherReceiver() {
    swarm.add(OTHER);
    swarm.link(BASE).rate(64_000).roundTrip(Duration.ofMillis(200));
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] body = new byte[200];
      random.nextBytes(body);
      var unused = fleet.outbox().send(TRUCK, new Value.Bytes(body), DAY);
    }
    fleet.listen(TRUCK);
    fleet.listen(OTHER);
    fleet.await(() -> fleet.handled.size() >= 300);

    swarm.node(BASE).comms().send(TRUCK, GO, Priority.CRITICAL);
    swarm.node(BASE).comms().send(TRUCK, GO, Priority.HIGH);
    fleet.result(fleet.outbox().send(OTHER, GO, DAY));
    fleet.await(() -> fleet.handled.stream().filter(each -> each.body().equals(GO)).count() == 3);
    assertTrue(fleet.handled.size() < 400, "handled meanwhile: " + fleet.handled.size());
  }

  @Test
  void aFreshCriticalMessageOvertakesThoseThatWaitForTheHandler() {
    swarm.start(TRUCK);
    fleet.send("go");
    fleet.pass(10);
    swarm.node(BASE).comms().send(TRUCK, Value.of("stop"), Priority.CRITICAL);
    fleet.pass(1);
    fleet.listen(TRUCK);
    assertEquals(List.of("stop", "go"), fleet.drain());
  }

  @Test
  @Tag("long")
  void reachesAllMembersOfASwarmWithPartialViews() {
    List<String> units = IntStream.range(0, 40).mapToObj(i -> "unit" + i + "@road").toList();
    units.forEach(swarm::add);
    units.forEach(fleet::listen);
    fleet.await(() -> swarm.node(BASE).monitor().healthy().size() == units.size());
    fleet.await(() -> fleet.world.requireProcess(BASE).connectedTo().size() < units.size());
    units.forEach(unit -> fleet.result(fleet.outbox().send(unit, Value.of(unit), DAY)));
    assertEquals(units.stream().sorted().toList(), fleet.drain().stream().sorted().toList());
  }

  @Test
  void aMissingHandlerIsAProblemAndLosesNothing() {
    swarm.start(TRUCK);
    List<String> orders = IntStream.range(0, 1_100).mapToObj(i -> "order " + i).toList();
    orders.forEach(fleet::send);
    fleet.await(() -> fleet.hasProblem("outbox-stalled"));
    assertEquals(
        StoredMessage.WINDOW,
        fleet.outbox().pending().stream().filter(OutboxMessage::mayHaveArrived).count());
    fleet.listen(TRUCK);
    assertEquals(orders, fleet.drain());
    fleet.await(() -> !fleet.hasProblem("outbox-stalled"));
  }

  @Test
  void aLeafReachesAnotherThroughItsBase() {
    swarm.add(OTHER);
    for (String leaf : List.of(TRUCK, OTHER)) {
      swarm.configure(
          leaf,
          node ->
              node.leaf(true)
                  .dataDirectory(Path.of("data"))
                  .discovery("epmd", Map.of("hosts", BASE)));
    }
    swarm.start(OTHER);
    fleet.result(swarm.node(OTHER).outbox().send(TRUCK, GO, DAY));
    fleet.listen(TRUCK);
    fleet.await(() -> swarm.node(OTHER).outbox().pending().isEmpty());
    assertEquals(OTHER, fleet.handled.get(0).from());
    assertEquals(BASE, Comms.via(fleet.handled.get(0)));
  }

  @Test
  void onlyTheSenderNeedsTheRightToSend() {
    fleet.send("go");
    fleet.listen(TRUCK);
    allowOnly(TRUCK);
    fleet.pass(30);
    assertTrue(fleet.handled.isEmpty() && fleet.hasProblem("outbox-stalled"));
    assertEquals(Reason.NOT_ALLOWED, fleet.refusal(fleet.outbox().send(TRUCK, GO, DAY)));
    allowOnly(BASE);
    assertEquals(List.of("go"), fleet.drain());
  }

  private void allowOnly(String sender) {
    Rights rights = Rights.parse(sender + " send\n");
    for (String node : List.of(BASE, TRUCK)) {
      fleet
          .world
          .requireProcess(node)
          .input(
              CoreInput.of(CoreInput.Kind.WRITE, node),
              (core, now) -> core.sessions().handleRights(rights));
    }
  }

  @Test
  void badRequestsAreRefused() {
    Outbox outbox = fleet.outbox();
    assertThrows(IllegalArgumentException.class, () -> outbox.send("", GO, DAY));
    assertThrows(IllegalArgumentException.class, () -> outbox.send(TRUCK, GO, Duration.ZERO));
    assertThrows(
        IllegalArgumentException.class, () -> outbox.send(TRUCK, GO, DAY.multipliedBy(91)));
    Value large = new Value.Bytes(new byte[1_000_001]);
    assertEquals(Reason.TOO_LARGE, fleet.refusal(outbox.send(TRUCK, large, DAY)));
    assertEquals(Reason.BAD_VALUE, fleet.refusal(outbox.send(TRUCK, Value.of("\ud800"), DAY)));
    for (String id : List.of("", "-", "7", "a-1", "x-y")) {
      assertEquals(Optional.empty(), fleet.result(outbox.cancel(id)));
    }
  }

  @Test
  void aNodeWithoutADiskOnlyReceives() {
    swarm.add("short");
    fleet.listen("short");
    Outbox none = swarm.node("short").outbox();
    assertEquals(Reason.NO_DIRECTORY, fleet.refusal(none.send(BASE, GO, DAY)));
    fleet.result(fleet.outbox().send("short", GO, DAY));
    assertEquals(List.of("go"), fleet.drain());
  }
}
