package dev.starling.simulator.scenario;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Quorum;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.LockMessage;
import dev.starling.swarm.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One history for each hard rule of {@code docs/internals/protocols/atomic.md}. Each throws an
 * {@link AssertionError} with {@link #WRONG} if a caller or reader gets a wrong result. The node a
 * leads first.
 */
public enum AtomicHistories {
  A_CLAIM_THAT_LOSES_IS_NEVER_SHOWN {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      List<Integer> shown = new ArrayList<>();
      var _ = swarm.map("a").subscribe(change -> shown.add(change.after()));
      swarm.lose("a", ScriptedSwarm::carriesData);
      var _ = swarm.claim("a", 1);
      swarm.isolate("a");
      assertEquals(Optional.empty(), swarm.map("b").putIfAbsent(KEY, 2));
      swarm.recover();
      assertEquals(List.of(2), shown, WRONG);
    }
  },

  /** The proposal is late, and so is all else from which a could learn of its successor. */
  AN_ACKNOWLEDGEMENT_WITH_A_LATER_TERM_CONFIRMS_NOTHING {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      for (String node : List.of("b", "c")) {
        swarm.lose(node, (to, message) -> to.equals("a") && ScriptedSwarm.tellsOfLeader(message));
      }
      swarm.lose(
          "a",
          (to, message) -> {
            if (ScriptedSwarm.carriesData(message)) {
              swarm.nodes.cutOneWay("a", to);
            }
            return false;
          });
      var first = swarm.claim("a", 1);
      swarm.freeze("a", () -> assertEquals(Optional.empty(), swarm.map("b").putIfAbsent(KEY, 2)));
      swarm.lose("a", message -> false);
      swarm.nodes.healAll();
      swarm.advance(ofSeconds(4));
      swarm.recover();
      assertNotEquals(Optional.of(Optional.empty()), ScriptedSwarm.resultOf(first), WRONG);
    }
  },

  /** The voter e answers while its disk hangs, so that it never stores the new term. */
  A_SURVEY_COUNTS_ONLY_VOTERS_THAT_HAVE_STORED_THE_TERM {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(5);
      swarm.lose("d", (to, message) -> !to.equals("a") && ScriptedSwarm.isOfOverlay(message));
      swarm.lose("a", (to, message) -> !to.equals("d") && ScriptedSwarm.carriesData(message));
      var first = swarm.claim("a", 1);
      swarm.isolate("a");
      List<CompletableFuture<Optional<Integer>>> second = new ArrayList<>();
      swarm.freeze(
          "a",
          () -> {
            swarm.advance(ofSeconds(3));
            swarm.world.disks().stall("e", ofSeconds(30));
            swarm.awaitSuccessor("a", "b");
            second.add(swarm.claim("b", 2));
            swarm.lose("d", message -> false);
            List.of("b", "c", "e").forEach(other -> swarm.world.reset("d", other));
            swarm.advance(ofSeconds(3));
            swarm.restartBeside("a", "e");
          });
      swarm.lose("a", message -> false);
      swarm.advance(ofSeconds(4));
      swarm.recover();
      assertEquals(Optional.of(Optional.empty()), ScriptedSwarm.resultOf(first), WRONG);
      assertEquals(Optional.of(Optional.of(1)), ScriptedSwarm.resultOf(second.getFirst()), WRONG);
    }
  },

  A_CONFIRMED_CALL_OUTLASTS_THE_PLAIN_WRITE_THAT_IT_HAS_READ {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3, "d");
      swarm.lose("d", (to, message) -> !to.equals("a") && ScriptedSwarm.carriesData(message));
      swarm.await(swarm.map("d").put(KEY, 1));
      swarm.advance(ofMillis(15));
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      assertTrue(swarm.map("a").replace(KEY, 1, 2));
      List.of("a", "d").forEach(swarm.nodes::cutPower);
      assertEquals(Optional.of(2), swarm.map("b").getLatest(KEY), WRONG);
    }
  },

  A_PROPOSAL_THAT_A_HEAD_HAS_LEFT_OUT_STAYS_VOID {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", ScriptedSwarm::carriesData);
      var _ = swarm.claim("a", 1);
      swarm.nodes.kill("a");
      assertEquals(Optional.empty(), swarm.map("b").putIfAbsent(KEY, 2));
      assertEquals(Optional.of(2), swarm.map("b").take(KEY));
      swarm.advance(ofSeconds(1));
      swarm.nodes.kill(swarm.leaderOf("b"));
      swarm.nodes.start("a");
      assertEquals(Optional.empty(), swarm.map("a").getLatest(KEY), WRONG);
    }
  },

  /** Its batch times out, so the leader begins a further ballot, which finds its own proposal. */
  NOTHING_IS_APPLIED_BEFORE_THE_HEAD_IS_CONFIRMED {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", ScriptedSwarm::carriesData);
      var _ = swarm.claim("a", 1);
      swarm.advance(ofSeconds(130));
      Optional<Integer> shown = swarm.map("a").get(KEY);
      swarm.nodes.kill("a");
      assertEquals(swarm.map("b").getLatest(KEY), shown, WRONG);
    }
  },

  /** Three leaders in a row die with the only copy of their applied deltas. */
  ADOPTED_DELTAS_REACH_A_MAJORITY_BEFORE_THE_NEXT_PROPOSAL {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(7);
      swarm.running().forEach(node -> swarm.lose(node, ScriptedSwarm::carriesAppliedDelta));
      assertEquals(Optional.empty(), swarm.map("a").putIfAbsent(KEY, 1));
      for (int i = 0; i < 3; i++) {
        String leader = swarm.leaderOf("g");
        swarm.nodes.cutPower(leader);
        swarm.awaitSuccessor(leader, "g");
        swarm.advance(ofMillis(200));
      }
      swarm.endLosses();
      assertEquals(Optional.of(1), swarm.map(swarm.leaderOf("g")).getLatest(KEY), WRONG);
    }
  },

  THE_NEXT_JOB_READS_A_CALL_THAT_ONLY_ITS_LEADER_HAS_APPLIED {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      List<Optional<Integer>> read = new ArrayList<>();
      for (String node : List.of("b", "c")) {
        var _ =
            swarm
                .nodes
                .node(node)
                .topology()
                .whileCommander(term -> {
                  read.add(swarm.map(node).get(KEY));
                  term.sleep(ofDays(1));
                });
      }
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      assertEquals(Optional.empty(), swarm.map("a").putIfAbsent(KEY, 1));
      swarm.nodes.cutPower("a");
      swarm.advance(ofSeconds(20));
      assertEquals(List.of(Optional.of(1)), read, WRONG);
    }
  },

  A_HOLDER_WAITS_FOR_THE_PROPOSALS_THAT_ITS_SURVEY_FINDS {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      assertEquals(Optional.empty(), swarm.map("a").putIfAbsent(KEY, 1));
      assertHolderReadsWhatStays(swarm, ofSeconds(3));
    }
  },

  /** The leader wins a further term, and only it has the proposal that it then adopts. */
  A_HOLDER_WAITS_FOR_WHAT_A_NEW_LEADER_ADOPTS {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", ScriptedSwarm::carriesData);
      var _ = swarm.claim("a", 1);
      long term = swarm.termOf("a");
      swarm.nodes.nodes().forEach(node -> swarm.nodes.stepClock(node, ofSeconds(30)));
      swarm.advance(ofSeconds(3));
      assertTrue(swarm.leaderOf("b").equals("a") && swarm.termOf("b") > term);
      assertHolderReadsWhatStays(swarm, ofSeconds(3));
    }
  },

  A_GRANT_WAITS_FOR_THE_WRITE_OF_THE_LAST_HOLDER {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      Lease lease = swarm.await(swarm.lock("c").atMost(ofSeconds(1)).acquireAsync(ofSeconds(5)));
      swarm.lose("a", ScriptedSwarm::carriesData);
      var _ = swarm.map("c").guardedBy(lease).async().putIfAbsent(KEY, 1);
      assertHolderReadsWhatStays(swarm, ofSeconds(4));
    }
  },

  /** The holder releases while its write is under way, so the next one needs no survey. */
  A_GRANT_NAMES_THE_WRITE_OF_THE_LAST_HOLDER {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.await(swarm.lock("b").acquireAsync(ofSeconds(5))).close();
      Lease lease = swarm.await(swarm.lock("c").acquireAsync(ofSeconds(5)));
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      var _ = swarm.map("c").guardedBy(lease).async().putIfAbsent(KEY, 1);
      swarm.advance(ofMillis(100));
      assertEquals(Optional.of(1), swarm.map("a").get(KEY));
      swarm.await(lease.closeAsync());
      assertHolderReadsWhatStays(swarm, ofSeconds(3));
    }
  },

  /**
   * The holder's machine is frozen, so it still believes in its lease when it repeats the write.
   */
  THE_LEADER_REFUSES_A_WRITE_UNDER_A_LEASE_THAT_HAS_ENDED {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.map("a").putIfAbsent(KEY, 100);
      Lease lease = swarm.await(swarm.lock("c").acquireAsync(ofSeconds(5)));
      swarm.lose("a", (to, message) -> to.equals("c") && message instanceof LockMessage);
      swarm.lose("c", message -> message instanceof AtomicMessage);
      var late =
          swarm.map("c").guardedBy(lease).async().replace(KEY, 100, 70).toCompletableFuture();
      swarm.advance(ofMillis(50));
      swarm.freeze("c", () -> swarm.await(swarm.lock("b").acquireAsync(ofSeconds(30))));
      swarm.lose("c", message -> false);
      swarm.advance(ofSeconds(8));
      assertEquals(Optional.of(100), swarm.map("b").get(KEY), WRONG);
      assertInstanceOf(OverlayException.class, late.exceptionNow());
    }
  },

  A_CALLER_THAT_WAS_FROZEN_FOR_LONG_FINDS_ITS_RECEIPT {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", (to, message) -> to.equals("c") && message instanceof AtomicMessage);
      var claim = swarm.claim("c", 1);
      swarm.isolate("c");
      swarm.freeze(
          "c",
          () -> {
            assertEquals(Optional.of(1), swarm.map("b").take(KEY));
            swarm.advance(ScriptedSwarm.FORGET_AFTER.multipliedBy(3));
          });
      swarm.recover();
      assertEquals(Optional.empty(), swarm.map("b").getLatest(KEY), WRONG);
      assertEquals(Optional.of(Optional.empty()), ScriptedSwarm.resultOf(claim));
    }
  },

  AN_ADOPTED_VALUE_KEEPS_ITS_AGE {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      var first = swarm.map("a").expireAfterWrite(ofSeconds(30)).async().putIfAbsent(KEY, 1);
      swarm.map("a").expireAfterWrite(ofMinutes(5)).putIfAbsent("longer", 1);
      swarm.await(first);
      swarm.nodes.cutPower("a");
      swarm.isolate("b");
      swarm.advance(ofSeconds(40));
      List.of("b", "c").forEach(node -> swarm.nodes.stepClock(node, ofDays(1)));
      swarm.nodes.healAll();
      assertEquals(Optional.empty(), swarm.map("b").take(KEY), WRONG);
      assertEquals(Optional.of(1), swarm.map("b").take("longer"), WRONG);
    }
  },

  WITHOUT_VOTERS_A_CALL_IS_ANSWERED_WHEN_ITS_DELTA_IS_STORED {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(Quorum.ONE, 3);
      swarm.isolate("a");
      swarm.advance(ofSeconds(45));
      assertEquals(Optional.empty(), swarm.map("a").putIfAbsent(KEY, 1));
      swarm.nodes.cutPower("a");
      swarm.map("b").putIfAbsent("other", 1);
      swarm.recover();
      assertEquals(Optional.of(1), swarm.map("b").get(KEY), WRONG);
    }
  },

  /** Only the leader has the restored write, which a ballot of another swarm has made. */
  A_CONFIRMED_CALL_OUTLASTS_THE_RESTORE_THAT_IT_HAS_READ {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.start(3);
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      swarm.await(swarm.nodes.node("a").overlay().raw().merge(backupOf("b", ofDays(-1))));
      var call = swarm.map("a").async().replace(KEY, 1, 2).toCompletableFuture();
      swarm.advance(ofSeconds(1));
      Optional<Integer> promised = ScriptedSwarm.resultOf(call).map(replaced -> 2);
      swarm.nodes.cutPower("a");
      assertEquals(promised, swarm.map("b").getLatest(KEY), WRONG);
    }
  },

  /** The restored swarm had the same names, and its clocks were a month ahead. */
  A_BALLOT_EXCEEDS_THOSE_OF_A_RESTORE {
    @Override
    void play(ScriptedSwarm swarm) {
      swarm.startEmpty(Quorum.majorityOf(3), 3);
      swarm.await(swarm.nodes.node("a").overlay().raw().merge(backupOf("a", ofDays(30))));
      assertEquals(Optional.of(1), swarm.map("b").take(KEY));
      swarm.advance(ScriptedSwarm.RETENTION.multipliedBy(4));
      var claim = swarm.claim("b", 2);
      swarm.advance(ofSeconds(5));
      assertEquals(Optional.of(Optional.empty()), ScriptedSwarm.resultOf(claim), WRONG);
      assertEquals(Optional.of(2), swarm.map("c").get(KEY), WRONG);
    }
  };

  public static final String WRONG = "a wrong result";
  static final String KEY = ScriptedSwarm.KEY;

  abstract void play(ScriptedSwarm swarm);

  public void run() {
    ScriptedSwarm swarm = new ScriptedSwarm();
    try {
      play(swarm);
    } finally {
      swarm.end();
    }
  }

  /** Returns the data of a swarm with other clocks, whose leader has claimed the key. */
  private static OverlaySnapshot backupOf(String leader, Duration ahead) {
    ScriptedSwarm other = new ScriptedSwarm();
    other.nodes.add(leader);
    other.nodes.configure(leader, it -> it.quorum(Quorum.ONE));
    other.nodes.stepClock(leader, ahead);
    other.nodes.start(leader);
    other.map(leader).putIfAbsent(KEY, 1);
    OverlaySnapshot backup = other.nodes.node(leader).overlay().snapshot();
    other.end();
    return backup;
  }

  /** The node b asks for the lock while a loses messages, and must never read an absent key. */
  private static void assertHolderReadsWhatStays(ScriptedSwarm swarm, Duration loss) {
    var read =
        swarm
            .lock("b")
            .acquireAsync(ofMinutes(1))
            .thenApply(lease -> swarm.map("b").get(KEY))
            .toCompletableFuture();
    swarm.advance(loss);
    swarm.recover();
    assertEquals(Optional.of(1), swarm.map("b").getLatest(KEY));
    assertEquals(Optional.of(1), swarm.await(read), WRONG);
  }
}
