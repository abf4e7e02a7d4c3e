package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.crdt.CausalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that wait for other nodes, and the reads on which readiness and leaving depend. */
@Tag("full")
class AcknowledgedWritesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int SEEDS = Boolean.getBoolean("starling.long") ? 1_000 : 12;

  private final DataWorld swarm = new DataWorld(1);
  private int ids;

  private boolean isAcknowledged(String node, Ack ack) {
    DataWorld.Outcome outcome = swarm.put(node, "k" + ids++, ack, TIMEOUT);
    swarm.await("an outcome", outcome::isDone);
    return outcome.acknowledged;
  }

  @Test
  void aNodeWithoutMembersIsAMajorityButHasNoOtherNode() {
    swarm.join("a");
    assertTrue(isAcknowledged("a", Ack.LOCAL));
    assertTrue(isAcknowledged("a", Ack.MAJORITY));
    DataWorld.Outcome outcome = swarm.put("a", "x", Ack.ONE, TIMEOUT);
    swarm.world.advance(TIMEOUT.minusMillis(10));
    assertFalse(outcome.isDone());
    swarm.world.advance(Duration.ofMillis(20));
    assertTrue(
        String.valueOf(outcome.unknown).contains("0 of 0 connected members"), outcome.unknown);
    assertTrue(swarm.has("a", "x"), "the write is not undone");
  }

  @Test
  void aMinorityDoesNotAcknowledgeEvenAfterTheOthersAreDown() {
    swarm.join("a", "b", "c", "d", "e");
    assertTrue(isAcknowledged("a", Ack.ALL));
    swarm.isolate(List.of("a", "b"));
    assertFalse(isAcknowledged("c", Ack.ALL));
    for (int i = 0; i < 2; i++) {
      assertTrue(isAcknowledged("a", Ack.ONE));
      assertFalse(isAcknowledged("a", Ack.MAJORITY));
      assertFalse(isAcknowledged("a", Ack.ALL));
      assertTrue(isAcknowledged("c", Ack.MAJORITY));
      swarm.world.advance(Duration.ofMinutes(2));
    }
    assertTrue(isAcknowledged("c", Ack.ALL), "members that are down do not count");
  }

  @Test
  void aSingleVoterIsItsOwnMajority() {
    DataWorld voting = new DataWorld(1, OverlayConfig.DEFAULT, Quorum.majorityOf(3), false);
    voting.join("a", "b", "c");
    voting.world.advance(Duration.ofSeconds(15));
    voting.input("a", (core, now) -> core.topology().voterAdmin(now).resize(now, 1, why -> {}));
    voting.world.advance(Duration.ofSeconds(1));

    for (String node : List.of("a", "b", "c")) {
      DataWorld.Outcome outcome = voting.put(node, node, Ack.MAJORITY, TIMEOUT);
      voting.await("an outcome", outcome::isDone);
      assertTrue(outcome.acknowledged, node);
    }
  }

  @Test
  void aNodeThatStartsAloneNeedsItsQuorum() {
    DataWorld voting = new DataWorld(1, OverlayConfig.DEFAULT, Quorum.majorityOf(3), false);
    voting.join("a");
    DataWorld.Outcome outcome = voting.put("a", "x", Ack.MAJORITY, Duration.ofMinutes(1));
    voting.world.advance(Duration.ofSeconds(20));
    assertFalse(outcome.isDone());
    voting.join("b", "c");
    voting.await("the acknowledgement", () -> outcome.acknowledged);
  }

  @Test
  void instancesThatWereReplacedOrHaveLeftDoNotCount() {
    swarm.join("n0", "n1", "n2");
    for (int i = 3; i < 10; i++) {
      swarm.world.kill("n" + (i - 3));
      swarm.world.advance(Duration.ofSeconds(1));
      swarm.join("n" + i);
      assertTrue(isAcknowledged("n" + (i - 1), Ack.MAJORITY));
    }
    swarm.leave("n7");
    swarm.leave("n8");
    assertTrue(isAcknowledged("n9", Ack.MAJORITY));
  }

  @Test
  void aMemberThatCannotPassAWriteOnDoesNotCount() {
    swarm.world.setRights(Rights.NONE.grant("a@*", Right.values()));
    swarm.join("a@h", "b@h");
    assertFalse(isAcknowledged("a@h", Ack.ONE));
    assertTrue(swarm.has("b@h", "k0"));
    assertFalse(swarm.overlay("a@h").isDataHeldBy("b@h"));
  }

  @Test
  void aWriteThatAMemberDropsIsNotAcknowledged() {
    swarm.start("a@h");
    swarm.world.setRights(Rights.NONE.grant("b@*", Right.values()));
    swarm.join("b@h");
    assertFalse(isAcknowledged("a@h", Ack.ONE));
  }

  @Test
  void waitingCallsAreBoundedAndEndWhenTheNodeLeaves() {
    swarm.join("a");
    DataWorld.Outcome first = swarm.put("a", "x", Ack.ONE, TIMEOUT);
    DataWorld.Outcome others = new DataWorld.Outcome();
    swarm.input(
        "a",
        (core, now) -> {
          for (int i = 0; i < 65_536; i++) {
            core.overlay().awaitAck(now, Ack.ONE, TIMEOUT, others);
          }
        });
    assertTrue(String.valueOf(others.unknown).contains("already wait"));
    assertFalse(first.isDone());
    swarm.world.leave("a");
    assertTrue(String.valueOf(first.unknown).contains("has left"));
  }

  @Test
  void aLargeMeshAcknowledgesAlthoughWritesFollowATree() {
    for (int i = 0; i < 20; i++) {
      swarm.start("n" + i);
    }
    swarm.awaitMesh();
    assertTrue(isAcknowledged("n3", Ack.ALL));
    assertTrue(swarm.running().stream().allMatch(node -> swarm.has(node, "k0")));
  }

  @Test
  void dataArrivesAndIsHandedOverWhileAnotherNodeKeepsWriting() {
    DataWorld busy =
        new DataWorld(2, OverlayConfig.DEFAULT.withRecords(8, 1 << 20), Quorum.ONE, false);
    busy.join("old", "writer");
    for (int i = 0; i < 3_000; i++) {
      busy.put("old", "k" + i);
    }
    busy.start("new");
    assertFalse(busy.overlay("new").hasDataOf("old"));
    busy.input("old", (core, now) -> core.overlay().markForHandover(now));
    boolean held = false;
    for (int i = 0; i < 5_000 && !held; i++) {
      busy.put("writer", "w" + i);
      busy.world.advance(Duration.ofMillis(1));
      held = busy.overlay("old").isDataHeldBy("new");
      assertTrue(busy.has("new", "k2999") || !(held || busy.overlay("new").hasDataOf("old")));
    }
    assertTrue(held && busy.has("new", "k2999") && busy.overlay("new").hasDataOf("old"));
  }

  /** Nodes have no disks. A minority is cut off and killed at a random moment, again and again. */
  @Test
  void noWriteThatAMajorityHasAcknowledgedIsLostWhileAMinorityFails() {
    int acknowledged = 0;
    for (long seed = Seeds.FIRST; seed < Seeds.FIRST + SEEDS; seed++) {
      acknowledged += loseMinorities(seed);
    }
    assertTrue(acknowledged > 50 * SEEDS, acknowledged + " writes were acknowledged");
  }

  private static int loseMinorities(long seed) {
    Random random = new Random(seed);
    int size = 3 + random.nextInt(3);
    DataWorld swarm =
        new DataWorld(
            seed,
            OverlayConfig.DEFAULT,
            random.nextBoolean() ? Quorum.ONE : Quorum.majorityOf(size),
            false);
    Map<String, DataWorld.Outcome> outcomes = new HashMap<>();
    int names = 0;
    for (int round = 0; round < 4; round++) {
      while (swarm.running().size() < size) {
        swarm.join("n" + names++);
      }
      swarm.world.advance(Duration.ofSeconds(10));
      List<String> nodes = new ArrayList<>(swarm.running());
      Collections.shuffle(nodes, random);
      List<String> minority = nodes.subList(0, (size - 1) / 2);
      int cutAt = random.nextInt(60);
      for (int i = 0; i < 40; i++) {
        if (i == cutAt) {
          swarm.isolate(minority);
        }
        String id = round + "-" + i;
        outcomes.put(id, swarm.put(nodes.get(random.nextInt(size)), id, Ack.MAJORITY, TIMEOUT));
        swarm.world.advance(
            Duration.ofNanos(
                random.nextLong(random.nextInt(20) == 0 ? 9_000_000_000L : 2_000_000)));
      }
      minority.forEach(swarm.world::kill);
      swarm.world.advance(Duration.ofSeconds(6));
    }
    swarm.awaitEqual();
    outcomes.values().removeIf(outcome -> !outcome.acknowledged);
    outcomes
        .keySet()
        .forEach(id ->
            assertTrue(swarm.has(swarm.running().get(0), id), "seed " + seed + " lost " + id));
    return outcomes.size();
  }

  @Test
  void aBackupThatWouldEraseLiveWritesIsRefused() {
    swarm.join("a", "b");
    swarm.put("b", "x");
    swarm.awaitEqual();
    for (String name : List.of("a", "b")) {
      var backup =
          CausalStore.<OverlayKey, Value.Dictionary>empty().withRetired(name, Long.MAX_VALUE / 4);
      swarm.input(
          "a",
          (core, now) ->
              assertThrows(
                  OverlayException.class,
                  () -> core.overlay().merge(now, backup, WriteCallback.IGNORED)));
    }
    assertTrue(swarm.has("a", "x"));
  }
}
