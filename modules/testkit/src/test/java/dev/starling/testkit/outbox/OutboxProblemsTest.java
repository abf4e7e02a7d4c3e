package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.OutboxFleet;
import dev.starling.testkit.support.Star;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the operator learns of stored messages that do not arrive. */
class OutboxProblemsTest {
  private static final Value GO = Value.of("go");

  private final OutboxFleet fleet = new OutboxFleet();

  OutboxProblemsTest() {
    fleet.swarm.start(BASE);
  }

  private List<Problem> problems(String code) {
    return fleet.swarm.node(BASE).problems().stream().filter(it -> it.code().equals(code)).toList();
  }

  @Test
  void anExpiryWhileTheSenderWasOffIsAProblemForAWhile() {
    fleet.send("go", Duration.ofSeconds(30));
    fleet.result(fleet.outbox().cancel(fleet.send("canceled")));
    fleet.pass(5);
    assertFalse(fleet.hasProblem("outbox-expired"));
    fleet.swarm.cutPower(BASE);
    fleet.pass(60);
    fleet.swarm.start(BASE);
    fleet.pass(100);
    assertEquals(List.of(TRUCK), problems("outbox-expired").stream().map(Problem::about).toList());
    fleet.pass(30);
    assertFalse(fleet.hasProblem("outbox-expired"));
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1000, 33"})
  @Tag("full")
  void manyExpiriesAreCountedInFewProblems(int receivers, int expected) {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 10_000; i++) {
        var unused =
            fleet
                .outbox()
                .send("unit" + i % receivers + "@road", GO, Duration.ofSeconds(1 + i % 7));
      }
      fleet.pass(10);
      List<Problem> all = problems("outbox-expired");
      assertEquals(expected, all.size());
      assertEquals(
          10_000, all.stream().mapToInt(it -> Integer.parseInt(it.text().split(" ", 2)[0])).sum());
      fleet.pass(125);
    }
  }

  @Test
  void aLeafTellsOfMessagesForAnAbsentBaseOnlyWhileAnotherOneWorks() {
    Star star = new Star(1);
    VirtualSwarm swarm = star.swarm;
    star.bases(Quorum.ONE, "east", "north");
    star.leaf("parked", "east");
    star.start("van", node -> node.leaf(true).dataDirectory(Path.of("data")), "east");
    swarm.advance(Duration.ofSeconds(10));
    IntFunction<List<String>> absentAfter =
        seconds -> {
          swarm.advance(Duration.ofSeconds(seconds));
          return swarm.node("van").problems().stream()
              .filter(it -> it.code().equals("outbox-base-absent"))
              .map(Problem::about)
              .toList();
        };
    for (String node : List.of("north", "parked")) {
      swarm.leave(node);
      var unused = swarm.node("van").outbox().send(node, GO, DAY);
    }
    assertEquals(List.of(), absentAfter.apply(20));
    assertEquals(List.of("north"), absentAfter.apply(20));
    swarm.kill("east");
    assertEquals(List.of(), absentAfter.apply(5));
    swarm.start("east");
    assertEquals(List.of("north"), absentAfter.apply(60));
    swarm.start("north");
    assertEquals(List.of(), absentAfter.apply(10));
  }

  @Test
  void aMisspelledNameIsAProblemFromTheMembersArrivalUntilItsMessagesEnd() {
    String id = fleet.result(fleet.outbox().send("Truck@road", GO, DAY));
    fleet.result(fleet.outbox().send("truck2@road", GO, DAY));
    fleet.send("go");
    assertFalse(fleet.hasProblem("outbox-name"));
    fleet.swarm.start(TRUCK);
    fleet.pass(10);
    assertEquals(
        List.of("Truck@road"), problems("outbox-name").stream().map(Problem::about).toList());
    assertTrue(problems("outbox-name").get(0).text().contains(TRUCK));
    fleet.result(fleet.outbox().cancel(id));
    fleet.pass(2);
    assertFalse(fleet.hasProblem("outbox-name"));
  }
}
