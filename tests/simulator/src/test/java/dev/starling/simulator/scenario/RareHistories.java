package dev.starling.simulator.scenario;

import static dev.starling.simulator.scenario.ScriptedSwarm.KEY;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.lock.table.Transfers;
import dev.starling.core.message.LockMessage;
import dev.starling.testkit.Starts;
import dev.starling.testkit.world.LeaseServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Situations of locks, elections and shared data that few seeds reach. Each history throws an
 * {@link AssertionError} with {@link #WRONG} if a program sees a broken promise, and one without it
 * if its situation has not occurred.
 */
public enum RareHistories {
  A_LOCK_OUTLASTS_A_POWER_CUT_OF_ALL_VOTERS {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      assertTrue(takes(swarm, "a", KEY, ofHours(1)));
      restartAll(swarm);
      assertFalse(takes(swarm, "b", KEY, ofHours(1)), WRONG);
    }
  },

  /** The second grant tells the journal that more than half of the first one's time is over. */
  A_LOCK_KEEPS_THE_REST_OF_ITS_TIME_THROUGH_A_RESTART {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      Duration hold = ofMinutes(3);
      Duration end = swarm.nodes.elapsed().plus(hold);
      assertTrue(takes(swarm, "a", KEY, hold));
      swarm.advance(ofSeconds(100));
      assertTrue(takes(swarm, "a", "second", hold));
      restartAll(swarm);
      boolean taken = takes(swarm, "b", KEY, hold);
      assertTrue(swarm.nodes.elapsed().compareTo(end) < 0);
      assertFalse(taken, WRONG);
    }
  },

  A_VOTER_THAT_GOT_THE_LOCKS_IN_PARTS_LEADS_WITH_ALL_OF_THEM {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      List<String> locks =
          IntStream.rangeClosed(0, Transfers.PART_ENTRIES).mapToObj(i -> "lock-" + i).toList();
      swarm.lose(
          "a",
          (to, message) ->
              to.equals("b")
                  && (message instanceof LockMessage.Store || message instanceof LockMessage.Part));
      locks.forEach(lock -> assertTrue(takes(swarm, "a", lock, ofHours(1))));

      List<Long> offsets = new ArrayList<>();
      swarm.lose(
          "a",
          (to, message) -> {
            if (to.equals("b") && message instanceof LockMessage.Part part) {
              offsets.add(part.offset());
            }
            return false;
          });
      swarm.advance(ofSeconds(15));
      assertTrue(offsets.contains((long) Transfers.PART_ENTRIES), offsets.toString());

      swarm.nodes.cutPower("a");
      swarm.awaitSuccessor("a", "c");
      assertEquals("b", swarm.leaderOf("c"));
      locks.forEach(lock -> assertFalse(takes(swarm, "c", lock, ofHours(1)), WRONG));
    }
  },

  VOTERS_WITH_A_SHORT_LEASE_WAIT_FOR_THE_LONG_ONE_OF_THE_LEADER {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.world.setQuorum(Quorum.majorityOf(3));
      start(swarm, "a", ofSeconds(20));
      List.of("b", "c").forEach(node -> start(swarm, node, ofSeconds(2)));
      swarm.advance(ofMinutes(1));
      assertTrue(leads(swarm, "a"));
      swarm.isolate("a");
      assertSuccessorWaitsForA(swarm);
    }
  },

  THE_TAKER_OF_A_DELETED_LEASE_WAITS_FOR_ITS_LAST_HOLDER {
    @Override
    void play(ScriptedSwarm swarm) {
      LeaseServer store = new LeaseServer(swarm.world, 1);
      swarm.world.setLeases(store);
      List.of("a", "b", "c").forEach(node -> start(swarm, node, ofSeconds(30)));
      swarm.advance(ofMinutes(1));
      assertTrue(leads(swarm, "a"));
      store.setCutOff("a", true);
      swarm.isolate("a");
      store.delete();
      assertSuccessorWaitsForA(swarm);
    }
  },

  /** The node b meets only c, so no third clock tells it which of theirs is right. */
  A_CLOCK_THAT_IS_AHEAD_DOES_NOT_DECIDE_BETWEEN_THE_WRITES_OF_OTHERS {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.nodes.add("a", "b", "c");
      List.of("a", "c").forEach(swarm::isolate);
      swarm.nodes.stepClock("c", ofDays(365));
      swarm.nodes.start("a", "b", "c");
      swarm.await(swarm.map("c").put("ahead", 0));
      swarm.nodes.heal("b", "c");
      assertTrue(swarm.nodes.advanceUntil(() -> swarm.map("b").get("ahead").isPresent(), LIMIT));

      swarm.await(swarm.map("b").put(KEY, 1));
      swarm.advance(ofSeconds(5));
      assertEquals(Optional.empty(), swarm.map("a").get(KEY));
      swarm.await(swarm.map("a").put(KEY, 2));
      swarm.recover();
      assertEquals(Optional.of(2), swarm.map("b").get(KEY), WRONG);
    }
  },

  A_WRITE_THAT_A_HUNG_DISK_LOSES_WAS_NOT_CONFIRMED {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.startEmpty(Quorum.ONE, 1);
      swarm.await(swarm.map("a").put(KEY, 1));
      swarm.advance(ofSeconds(5));
      swarm.world.disks().stall("a", ofMinutes(1));
      var write = swarm.map("a").put(KEY, 2).thenApply(_ -> true).toCompletableFuture();
      swarm.advance(ofSeconds(1));
      Optional<Boolean> confirmed = ScriptedSwarm.resultOf(write);
      swarm.nodes.cutPower("a");
      swarm.world.disks().heal("a");
      swarm.recover();
      assertEquals(Optional.of(1), swarm.map("a").get(KEY));
      assertEquals(Optional.empty(), confirmed, WRONG);
    }
  };

  /** Is in the message of each broken promise. */
  public static final String WRONG = "a program sees a broken promise";

  private static final Duration LIMIT = ofMinutes(3);

  abstract void play(ScriptedSwarm swarm);

  /** Plays this history in a new swarm. */
  public void run() {
    ScriptedSwarm swarm = new ScriptedSwarm();
    try {
      play(swarm);
    } finally {
      swarm.end();
    }
  }

  private static void start(ScriptedSwarm swarm, String node, Duration lease) {
    swarm.nodes.add(node);
    swarm.world.setLease(lease);
    Starts.begin(swarm.nodes, node);
    swarm.advance(ofSeconds(1));
  }

  private static void restartAll(ScriptedSwarm swarm) {
    swarm.advance(ofSeconds(2));
    swarm.running().forEach(swarm.nodes::cutPower);
    swarm.recover();
  }

  /** With a maximum, the lock stays taken when the process of its holder ends. */
  private static boolean takes(ScriptedSwarm swarm, String node, String lock, Duration atMost) {
    return swarm.nodes.node(node).lock(lock).atMost(atMost).tryAcquire().isPresent();
  }

  private static boolean leads(ScriptedSwarm swarm, String node) {
    return swarm.nodes.node(node).topology().role() == Role.COMMANDER;
  }

  private static void assertSuccessorWaitsForA(ScriptedSwarm swarm) {
    assertTrue(swarm.nodes.advanceUntil(() -> leads(swarm, "b") || leads(swarm, "c"), LIMIT));
    assertFalse(leads(swarm, "a"), WRONG);
  }
}
