package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.Copies;
import dev.starling.crdt.VersionVector;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters that run, but whose disks take no votes. */
@Tag("full")
class FailingVoterTest {
  private final Service service = new Service(1, Quorum.majorityOf(3), false, true);

  /** A node notices the state of its disk when it next writes. */
  private void write() {
    for (int i = 0; i < 20; i++) {
      String id = "e" + i;
      Value.Dictionary value = Value.map(Map.of("text", Value.of("x".repeat(2_000))));
      service.on("b", (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, id, value));
    }
  }

  @Test
  void aSpareTakesTheSeatOfAVoterWithAFullDisk() {
    service.start("a", "b", "c", "d").world.disks().fill("c");
    write();
    assertEquals(List.of("a", "b", "d"), service.seats("a"));
    assertEquals(1, service.checker.terms());

    service.world.kill("a");

    assertEquals("b", service.await(8).commander());
  }

  @Test
  void aRefusedWriteDoesNotEndTheWaitForEarlierOnes() {
    Copies copies =
        service.start("a", "b", "c").world.requireProcess("b").core().overlay().copies();
    Value.Dictionary value = Value.map(Map.of());
    service.on("b", (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, "kept", value));
    VersionVector awaited = copies.ownChanges();
    long incarnation = service.world.requireProcess("b").core().incarnation();

    service.world.disks().makeReadOnly("b");
    service.on("b", (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, "refused", value));

    assertNotEquals(incarnation, service.world.requireProcess("b").core().incarnation());
    assertNotEquals(VersionVector.EMPTY, awaited);
    assertEquals(awaited, copies.ownChanges());
  }

  @Test
  void aCommanderWithoutAWorkingDiskPassesOnItsCommandAndSeat() {
    service.start("a", "b", "c", "d").world.disks().makeReadOnly("a");
    write();

    assertEquals("b", service.commander());
    assertEquals(List.of("b", "c", "d"), service.seats("b"));
  }

  @Test
  void withoutASpareItRenewsItsVoteAndTheReasonNamesTheDisk() {
    service.start("a", "b", "c").world.disks().fill("c");
    write();
    service.world.kill("b");
    assertEquals("a", service.await(20).commander());

    service.start("b").world.kill("a");

    assertEquals("nobody", service.await(30).commander());
    for (String host : List.of("b", "c")) {
      String problem = service.problems(host, Problem.Kind.QUORUM);
      assertTrue(problem.contains("the disk of c cannot store a vote"), problem);
    }
    service.world.disks().heal("c");
    assertNotEquals("nobody", service.await(15).commander());
  }
}
