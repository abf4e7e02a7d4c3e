package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.Depot.Base;
import dev.starling.core.Depot.Vehicle;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.Now;
import dev.starling.core.register.LeafCertificate;
import dev.starling.core.topic.Publication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No step of a base grows with its fleet, and all nodes still learn of each change at once. */
@Tag("slow")
class FleetStepsTest {
  @Test
  @Tag("full")
  void tenTimesTheVehiclesAtMostDoubleTheLargestStep() {
    assertAtMostDoubled(size -> new Day(size).largestSteps());
  }

  @Test
  @Tag("full")
  void thatAlsoHoldsWithARegisterInWhichAllCertificatesAreDue() {
    assertAtMostDoubled(size -> new Day(size, "vehicles").largestStepsOfRegister());
  }

  private static void assertAtMostDoubled(IntFunction<Map<String, Long>> largestSteps) {
    var unused = largestSteps.apply(400); // Loading classes allocates, too.
    Map<String, Long> few = largestSteps.apply(400);
    Map<String, Long> many = largestSteps.apply(4_000);
    List<String> grown = new ArrayList<>();
    few.forEach((event, bytes) -> {
      long ofMany = Objects.requireNonNull(many.get(event));
      if (ofMany > 2 * bytes) {
        grown.add(event + ": " + bytes + " and " + ofMany + " bytes");
      }
    });
    assertEquals(List.of(), grown);
  }

  @Test
  void aVehicleThatStartsCostsTheBasesOnlyItsOwnLabels() {
    Day day = new Day(1_000);
    day.gather();
    for (Vehicle vehicle : day.depot.vehicles.stream().limit(10).toList()) {
      day.depot.labelsBetweenBases = 0;
      day.depot.addVehicle(day.first);
      day.depot.run(0.01);
      vehicle.restart();
      day.depot.run(2);
      day.assertAllKnown();
      assertTrue(day.depot.labelsBetweenBases <= 24, day.depot.labelsBetweenBases + " records");
    }
  }

  @Test
  void aFewVehiclesOnAJammedRadioAreFoundAmongManyOthers() {
    Depot depot = new Depot();
    Base base = depot.start("a");
    for (int i = 0; i < 1_000; i++) {
      depot.addVehicle(base);
    }
    depot.run(30);
    List<Vehicle> onRadio = depot.vehicles.subList(500, 600);
    Predicate<Vehicle> isStretched = vehicle -> base.core.links().isCrowded(vehicle.name);
    for (int round = 0; round < 2; round++) {
      onRadio.forEach(vehicle -> vehicle.answerMillis = 3_000);
      onRadio.forEach(Vehicle::restart);
      depot.vehicles.forEach(
          vehicle -> vehicle.send(new SessionMessage.Crowd(1, SessionMessage.Crowd.WHOLE)));
      depot.run(10);
      assertEquals(onRadio, depot.vehicles.stream().filter(isStretched).toList());
      onRadio.forEach(vehicle -> vehicle.answerMillis = 1);
      depot.run(60);
      assertEquals(0, depot.vehicles.stream().filter(isStretched).count());
    }
  }

  @Test
  void ordersForManyParkedVehiclesExpireOnTime() {
    Day day = new Day(400);
    day.gather();
    double deadline = (double) day.first.core.comms().criticalDeadline().toSeconds();
    for (int round = 0; round < 2; round++) {
      List<SendOutcome> outcomes = day.order();
      day.depot.run(deadline - 0.01);
      assertEquals(0, outcomes.size());
      day.depot.run(0.02);
      assertEquals(400, outcomes.size());
      assertTrue(day.first.core.comms().links().stream().allMatch(link -> link.queued() == 0));
    }
  }

  /**
   * What happens to three bases and their vehicles. Each event checks that its news have spread.
   */
  private static final class Day {
    final Depot depot = new Depot();
    final Map<String, Long> steps = new LinkedHashMap<>();
    final int size;
    final Base first;
    final Base second;
    Base third;

    Day(int size) {
      this(size, null);
    }

    Day(int size, @Nullable String register) {
      this.size = size;
      depot.register = register;
      first = depot.start("a");
      depot.run(10);
      second = depot.start("b");
      depot.run(1);
      third = depot.start("c");
      depot.run(5);
    }

    Map<String, Long> largestSteps() {
      measure("all join", this::gather);
      measure("idle", this::idle);
      publish();
      measure("one comes and goes", this::comeAndGo);
      measure("one falls silent", this::fallSilent);
      measure("all have a problem", this::complain);
      for (int round = 1; round <= 2; round++) {
        String tag = "round " + round;
        measure("a base changes a tag", () -> retag(tag));
        measure("a base dies", this::killThird);
        measure("a base joins", this::startThird);
        measure("all reconnect", this::reconnect);
      }
      measure(
          "orders wait",
          () -> {
            order();
            depot.run(30);
          });
      measure("the leader hands over", this::handOver);
      first.step((core, now) -> core.sessions().handleLeave(now));
      measure("a base has left", () -> depot.run(25));
      return steps;
    }

    Map<String, Long> largestStepsOfRegister() {
      long nowMillis = depot.now().epochMillis();
      for (int i = 0; i < size; i++) {
        String name = "truck" + i + "@fleet";
        depot.certificates.put(
            name, new LeafCertificate(name, "CN=ca", "1", 0, nowMillis + 86_400_000));
      }
      measure("all join", this::gather);
      measure("idle", this::idle);
      for (Base base : depot.bases.values()) {
        assertEquals(size, Objects.requireNonNull(base.core.register()).certificatesDue());
      }
      measure("all have a problem", this::complain);
      measure("a base dies", this::killThird);
      measure("a base joins", this::startThird);
      measure(
          "all reconnect",
          () -> {
            reconnect();
            depot.run(100);
          });
      order();
      measure("the leader hands over", this::handOver);
      return steps;
    }

    private void measure(String event, Runnable action) {
      depot.largestStepBytes = 0;
      action.run();
      steps.merge(event, depot.largestStepBytes, Math::max);
    }

    void gather() {
      for (int i = 0; i < size; i++) {
        depot.addVehicle(List.of(first, second, third).get(i % 3));
      }
      depot.run(3);
      assertAllKnown();
      depot.run(10);
    }

    private void idle() {
      depot.run(45);
      for (NodeHealth member : first.core.monitor().members().snapshot(depot.now())) {
        assertTrue(depot.now().epochMillis() - member.lastSeenMillis() <= 31_000, member.node());
      }
    }

    /** One publication makes all its copies in one step, so only what follows it is measured. */
    private void publish() {
      Publication news =
          new Publication(
              "news",
              List.of(Value.of(1)),
              Priority.HIGH,
              Publication.NO_TIMEOUT,
              CommsManager.NO_LIFETIME,
              () -> {},
              outcomes -> {},
              error -> {});
      first.step((core, now) -> core.topics().publish(now, news));
      measure(
          "after a publication",
          () -> {
            depot.run(0.1);
            depot.vehicles.forEach(vehicle -> assertEquals(1, vehicle.publications));
            depot.run(2);
          });
    }

    private void comeAndGo() {
      Vehicle vehicle = depot.addVehicle(second);
      depot.run(2);
      assertAllKnown();
      vehicle.send(new SessionMessage.Leave());
      depot.vehicles.remove(vehicle);
      depot.run(2);
      assertAllKnown();
      depot.run(30);
    }

    private void fallSilent() {
      Vehicle vehicle = depot.vehicles.get(0);
      vehicle.isSilent = true;
      for (int seconds = 0;
          seconds < 80 && first.statusOf(vehicle) == NodeStatus.HEALTHY;
          seconds++) {
        depot.run(1);
      }
      depot.run(2);
      depot
          .bases
          .values()
          .forEach(base -> assertEquals(NodeStatus.SUSPECT, base.statusOf(vehicle)));
      vehicle.isSilent = false;
      vehicle.restart();
      depot.run(2);
      assertAllKnown();
    }

    private void complain() {
      ProblemMessage.Entry full = new ProblemMessage.Entry(0, Problem.Kind.DISK, "/data", "full");
      depot.vehicles.forEach(vehicle -> vehicle.send(new ProblemMessage(List.of(full), 0)));
      depot.run(1);
      assertEquals(at(first).size(), first.core.leafProblems().all().size());
      depot.vehicles.forEach(vehicle -> vehicle.send(new ProblemMessage(List.of(), 0)));
      depot.run(1);
      assertEquals(Map.of(), first.core.leafProblems().all());
      depot.run(30);
    }

    private void retag(String value) {
      first.tag(value);
      depot.run(1);
      depot.vehicles.forEach(
          vehicle -> assertEquals(Map.of("state", value), vehicle.tags.get(first.name)));
      depot.run(30);
    }

    private void killThird() {
      third.kill();
      depot.run(1);
      at(first)
          .forEach(vehicle -> assertEquals(RosterEntry.State.GONE, vehicle.roster.get(third.name)));
      at(third).forEach(vehicle -> assertFalse(first.core.comms().hasPathTo(vehicle.name)));
      depot.run(91);
      at(third).forEach(vehicle -> assertEquals(NodeStatus.DOWN, first.statusOf(vehicle)));
    }

    private void startThird() {
      third = depot.start("c");
      depot.run(2);
      for (Vehicle vehicle : at(first)) {
        assertEquals(RosterEntry.State.HEALTHY, vehicle.roster.get(third.name));
        assertEquals(NodeStatus.HEALTHY, third.statusOf(vehicle));
        assertNotNull(third.core.labels().snapshot().of(vehicle.name));
      }
    }

    private void reconnect() {
      at(third).forEach(vehicle -> vehicle.call(third));
      depot.run(3);
      assertAllKnown();
    }

    List<SendOutcome> order() {
      List<SendOutcome> outcomes = new ArrayList<>();
      for (Vehicle vehicle : depot.vehicles) {
        first.step((core, now) ->
            core.comms()
                .send(
                    now,
                    vehicle.name,
                    Value.of(1),
                    Priority.CRITICAL,
                    CommsManager.NO_LIFETIME,
                    outcomes::add));
      }
      return outcomes;
    }

    private void handOver() {
      assertTrue(first.core.topology().commands());
      first.step((core, now) -> core.lifecycle().handleLeaving(now, Duration.ofSeconds(25)));
      first.step((core, now) -> core.lifecycle().handleTasksEnded(now));
      depot.run(1);
      assertTrue(second.core.topology().commands());
      depot.vehicles.forEach(
          vehicle -> assertEquals(second.core.topology().commander(), vehicle.commander));
      first.step((core, now) -> core.lifecycle().handleLastWrite(now));
      first.step((core, now) -> assertFalse(core.lifecycle().isHandoverOver()));
      depot.run(20);
    }

    private List<Vehicle> at(Base base) {
      return depot.vehicles.stream()
          .filter(vehicle -> vehicle.base.name.equals(base.name))
          .toList();
    }

    void assertAllKnown() {
      int others = depot.vehicles.size() + 2;
      for (Base base : depot.bases.values()) {
        SwarmCore core = base.core;
        Now now = depot.now();
        assertEquals(
            others,
            core.monitor().members().snapshot(now).stream()
                .filter(member -> member.status() == NodeStatus.HEALTHY)
                .count());
        assertEquals(others + 1, core.topology().snapshot(now).nodes(now.nanos()).size());
        assertEquals(others, core.labels().snapshot().others().size());
        assertEquals(others, core.comms().links().size());
        assertEquals(at(base).size() + 2, core.links().traffic(now).size());
        for (Vehicle vehicle : depot.vehicles) {
          assertTrue(core.comms().hasPathTo(vehicle.name));
          assertEquals(
              vehicle.creation,
              Objects.requireNonNull(core.labels().snapshot().of(vehicle.name)).creation());
        }
      }
    }
  }
}
