package dev.starling.testkit.durable;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static dev.starling.testkit.support.DurableFleet.BASES;
import static dev.starling.testkit.support.DurableFleet.C;
import static dev.starling.testkit.support.DurableFleet.LEAF;
import static dev.starling.testkit.support.DurableFleet.SPARE;
import static dev.starling.testkit.support.DurableFleet.VOTERS;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Value;
import dev.starling.testkit.support.DurableFleet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that neither fail nor answer, among three voters and a spare. */
@Tag("full")
class SilentDisksTest {
  private int writes;

  private static DurableFleet fleet(long seed, boolean durableAcks) {
    DurableFleet fleet = new DurableFleet(seed, durableAcks);
    fleet.start(SPARE, LEAF);
    return fleet;
  }

  private void write(DurableFleet fleet, String writer, int seconds) {
    for (int i = 0; i < seconds; i++) {
      var unused = fleet.map(writer).put("k", ++writes).exceptionally(refused -> null);
      fleet.swarm.advance(ofSeconds(1));
    }
  }

  private static boolean tells(DurableFleet fleet, String node, String code) {
    return fleet.swarm.node(node).problems().stream()
        .anyMatch(it -> it.kind() == Problem.Kind.DISK && it.code().equals(code));
  }

  @ParameterizedTest
  @ValueSource(strings = {SPARE, LEAF})
  void aLongStallIsAProblemWhoeverWritesAndAShortOneIsNot(String writer) {
    DurableFleet fleet = fleet(1, false);
    var journal = worldOf(fleet.swarm).requireProcess(SPARE).core().storage();
    for (int round = 0; round < 2; round++) {
      fleet.disks.stall(SPARE, ofSeconds(9));
      for (int i = 0; i < 15; i++) {
        write(fleet, writer, 1);
        assertFalse(tells(fleet, SPARE, "disk"));
      }
      long beforeMillis = journal.syncMillis();
      fleet.disks.stall(SPARE, ofSeconds(30));
      write(fleet, writer, 17);
      assertTrue(tells(fleet, SPARE, "disk"));
      assertTrue(journal.syncMillis() - beforeMillis >= 10_000);
      write(fleet, writer, 14);
      assertFalse(tells(fleet, SPARE, "disk"));
    }
  }

  @Test
  void anOutboxThatWaitsForASilentDiskSaysSo() {
    DurableFleet fleet = fleet(1, false);
    for (int round = 0; round < 2; round++) {
      fleet.disks.stall(SPARE, ofSeconds(20));
      var stored = fleet.swarm.node(SPARE).outbox().send(A, Value.of(round), ofDays(1));
      fleet.swarm.advance(ofSeconds(9));
      assertFalse(tells(fleet, SPARE, "outbox-disk"));
      fleet.swarm.advance(ofSeconds(4));
      assertTrue(tells(fleet, SPARE, "outbox-disk"));
      fleet.swarm.advance(ofSeconds(10));
      assertFalse(tells(fleet, SPARE, "outbox-disk"));
      assertFalse(stored.toCompletableFuture().join().isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({B + ", false", B + ", true", A + ", false", A + ", true"})
  void aVoterThatOnlyReceivesGivesItsSeatToASpare(String first, boolean durableAcks) {
    DurableFleet fleet = fleet(1, durableAcks);
    for (String silent : List.of(first, C)) {
      fleet.disks.stall(silent, ofSeconds(50));
      write(fleet, LEAF, 45);
      assertEquals(
          BASES.stream().filter(node -> !node.equals(silent)).toList(), fleet.commandedVoters());
      write(fleet, LEAF, 15);
    }
    fleet.disks.stall(C, ofMinutes(5));
    fleet.swarm.kill(BASES.stream().filter(fleet::commands).findFirst().orElseThrow());
    write(fleet, LEAF, 20);
    assertFalse(fleet.commandedVoters().isEmpty());
  }

  @Test
  void twoSilentVotersDoNotCostTheCommand() {
    DurableFleet fleet = fleet(1, false);
    for (int round = 0; round < 2; round++) {
      fleet.commandedVoters().stream()
          .filter(node -> !node.equals(A))
          .forEach(node -> fleet.disks.stall(node, ofSeconds(45)));
      for (int i = 0; i < 70; i++) {
        write(fleet, LEAF, 1);
        assertTrue(fleet.commands(A));
      }
    }
  }

  /**
   * The second disk hangs just before the first voter is replaced, so nobody has noticed that yet.
   * If the first voter is the commander, it cannot vote for its successor.
   */
  @ParameterizedTest
  @CsvSource({
    B + ", 14, false",
    B + ", 18, true",
    B + ", 22, false",
    A + ", 22, false",
    A + ", 26, true",
    A + ", 30, false"
  })
  void threeWorkingDisksElectAfterOverlappingStalls(String first, int offset, boolean durableAcks) {
    DurableFleet fleet = fleet(1, durableAcks);
    fleet.disks.stall(first, ofSeconds(45));
    write(fleet, LEAF, offset);
    fleet.disks.stall(C, ofDays(1));
    write(fleet, LEAF, 45 - offset + 60);
    assertEquals(List.of(A, B, SPARE), fleet.commandedVoters().stream().sorted().toList());
  }

  @Test
  void aSilentVoterGoesAfterItsReplacementHasCome() {
    DurableFleet fleet = fleet(1, false);
    fleet.disks.slowDown(A, ofMillis(100));
    for (String silent : List.of(B, C)) {
      fleet.disks.stall(silent, ofSeconds(40));
      for (int step = 0; step < 4_000; step++) {
        if (step % 100 == 0) {
          var unused = fleet.map(LEAF).put("k", step);
        }
        fleet.swarm.advance(ofMillis(10));
        assertTrue(fleet.voters(A).size() >= 3, fleet.voters(A).toString());
      }
      assertFalse(fleet.voters(A).contains(silent));
      write(fleet, LEAF, 40);
    }
  }

  @ParameterizedTest
  @CsvSource({B + ", " + C, C + ", " + B})
  void withoutASpareASilentVoterDoesNotKeepAnotherFromLeaving(String silent, String leaver) {
    DurableFleet fleet = new DurableFleet(1, false);
    fleet.start(LEAF);
    fleet.disks.stall(silent, ofDays(1));
    write(fleet, LEAF, 30);
    fleet.swarm.leave(leaver);
    write(fleet, LEAF, 30);
    assertEquals(List.of(A), fleet.commandedVoters());
  }

  @ParameterizedTest
  @CsvSource({B + ", " + C, C + ", " + B})
  void aSpareForADeadVoterDoesNotCostTheCommandWhileAnotherIsFull(String full, String dead) {
    DurableFleet fleet = new DurableFleet(1, false);
    fleet.start(LEAF);
    fleet.disks.fill(full);
    write(fleet, LEAF, 20);
    fleet.swarm.kill(dead);
    fleet.swarm.start(SPARE);
    for (int i = 0; i < 40; i++) {
      write(fleet, LEAF, 1);
      assertTrue(fleet.commands(A));
    }
    fleet.disks.heal(full);
    write(fleet, LEAF, 30);
    assertEquals(List.of(A, full, SPARE), fleet.commandedVoters());
  }

  /** Such disks could elect no successor, although each of them looks sound now and then. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void disksThatAreAllSlowKeepTheCommandAndTheSeats(long seed) {
    DurableFleet fleet = fleet(seed, false);
    for (int round = 0; round < 2; round++) {
      BASES.forEach(node -> fleet.disks.slowDown(node, ofSeconds(14)));
      for (int i = 0; i < 300; i++) {
        write(fleet, LEAF, 1);
        assertTrue(fleet.commands(A));
        assertEquals(VOTERS, fleet.commandedVoters());
      }
      BASES.forEach(fleet.disks::heal);
      write(fleet, LEAF, 60);
    }
  }

  /** The writes of a stalled node reach nobody, so with such a writer the others notice nothing. */
  @ParameterizedTest
  @CsvSource({LEAF + ", false", LEAF + ", true", B + ", false", A + ", true"})
  void aStallOfAllDisksMovesNoSeat(String writer, boolean durableAcks) {
    DurableFleet fleet = fleet(2, durableAcks);
    Random random = new Random(1);
    for (int seconds : List.of(12, 17, 21, 26, 60, 60, 60)) {
      long version = fleet.swarm.node(C).topology().voters().version();
      var commander = fleet.swarm.node(C).topology().commander();
      BASES.forEach(
          node -> fleet.disks.stall(node, ofSeconds(seconds).plusMillis(random.nextInt(1_500))));
      write(fleet, writer, seconds + 25);
      assertEquals(VOTERS, fleet.commandedVoters());
      if (!writer.equals(A)) {
        assertEquals(commander, fleet.swarm.node(C).topology().commander(), seconds + " s");
        assertEquals(version, fleet.swarm.node(C).topology().voters().version());
      }
    }
  }
}
