package dev.starling.simulator.scenario;

import static dev.starling.simulator.scenario.ScriptedSwarm.KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.testkit.Starts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.function.Executable;

/**
 * Scripted histories of the upgrade. In most, only the leader has applied a call when it is killed.
 */
public enum UpgradeHistories {
  A_FOLLOWER_LEAVES_ONLY_WHEN_THE_HEAD_IS_CLOSED {
    @Override
    void play(ScriptedSwarm swarm, Set<String> older) {
      swarm.nodes.leave("c");
      claimAtLeader(swarm);
      older.add("c");
      Starts.begin(swarm.nodes, "c");
      swarm.advance(ofSeconds(3));
      Runnable repeatDelta =
          () -> {
            swarm.lose("a", message -> false);
            swarm.world.reset("a", "b");
          };
      swarm.world.eventQueue().after(ofMillis(500).toNanos(), repeatDelta);
      swarm.nodes.leave("b");
      swarm.nodes.cutPower("a");
      older.add("b");
      Starts.begin(swarm.nodes, "b");
      assertClaimed(swarm);
    }
  },

  NO_PROPOSAL_IS_LEFT_FOR_AN_OLDER_SUCCESSOR {
    @Override
    void play(ScriptedSwarm swarm, Set<String> older) {
      List.of("c", "b").forEach(node -> restart(swarm, node, () -> older.add(node)));
      assertEquals("a", swarm.leaderOf("a"));
      claimAtLeader(swarm);
      swarm.nodes.cutPower("a");
      assertClaimed(swarm);
    }
  },

  THE_OLD_ENGINE_WAITS_UNTIL_THE_PROPOSALS_ARE_ADOPTED {
    @Override
    void play(ScriptedSwarm swarm, Set<String> older) {
      swarm.nodes.leave("c");
      claimAtLeader(swarm);
      swarm.nodes.cutPower("a");
      older.add("c");
      Starts.begin(swarm.nodes, "c");
      assertClaimed(swarm);
    }
  },

  TRANSACTIONS_AND_OWNED_ENTRIES_WAIT_FOR_THE_END_OF_THE_UPGRADE {
    @Override
    void play(ScriptedSwarm swarm, Set<String> older) {
      Lease session = swarm.await(swarm.lock("b").acquireAsync(ofSeconds(30)));
      Runnable transaction =
          () ->
              swarm
                  .nodes
                  .node("b")
                  .transact(tx -> {
                    tx.put(swarm.map("b"), "one", 1);
                    return 0;
                  });
      Runnable owned = () -> swarm.map("b").ownedBy(session).putIfAbsent("two", 2);

      restart(swarm, "c", () -> older.add("c"));
      for (String leader : List.of("a", "c")) {
        swarm.await(swarm.nodes.node("b").topology().promote(leader, Role.COMMANDER));
        swarm.advance(ofSeconds(5));
        assertEquals(leader, swarm.leaderOf("b"));
        assertRefused(transaction::run);
        assertRefused(owned::run);
        swarm.map("a").update(KEY, old -> old.orElse(0) + 1);
        swarm.nodes.node("b").sync();
        assertEquals(Map.of(KEY, leader.equals("a") ? 1 : 2), swarm.map("b").entries());
      }

      restart(swarm, "c", () -> older.remove("c"));
      transaction.run();
      owned.run();
      assertEquals(Map.of(KEY, 2, "one", 1, "two", 2), swarm.map("b").entries());
    }
  };

  abstract void play(ScriptedSwarm swarm, Set<String> older);

  /**
   * Throws an {@link AssertionError} if the callers are told something wrong.
   *
   * @param older the core takes the nodes of this set for those of protocol 2
   */
  public void run(Set<String> older) {
    ScriptedSwarm swarm = new ScriptedSwarm();
    try {
      swarm.start(3);
      play(swarm, older);
    } finally {
      swarm.end();
    }
  }

  private static void restart(ScriptedSwarm swarm, String node, Runnable changeRelease) {
    swarm.nodes.leave(node);
    changeRelease.run();
    Starts.begin(swarm.nodes, node);
    swarm.advance(ofSeconds(15));
  }

  private static void claimAtLeader(ScriptedSwarm swarm) {
    swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
    assertEquals(Optional.empty(), swarm.map("a").putIfAbsent(KEY, 1));
  }

  private static void assertClaimed(ScriptedSwarm swarm) {
    swarm.advance(ofSeconds(20));
    assertEquals(Optional.of(1), swarm.map("b").getLatest(KEY), AtomicHistories.WRONG);
  }

  private static void assertRefused(Executable call) {
    LockException refused = assertThrows(LockException.class, call);
    assertEquals(LockException.Reason.NOT_ALLOWED, refused.reason());
    assertTrue(refused.getMessage().contains("upgrade"), refused.getMessage());
  }
}
