package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clocks of a paused virtual machine stand still, so only the data show a lost lease. */
class PausedMachineTest extends ThreeVoters {
  private void pause(String node, Runnable meanwhile) {
    worldOf(swarm).requireProcess(node).pauseMachine(meanwhile);
  }

  /** The node does not hear the commander, which would tell it of the loss. */
  private void pauseApart(String node, Runnable meanwhile) {
    pause(
        node,
        () -> {
          swarm.cut(node, "a");
          meanwhile.run();
          swarm.advance(ofSeconds(2));
        });
  }

  private Lease acquire(String node) {
    return await(lock(node).acquireAsync(WAIT));
  }

  private void assertAllHave(int value) {
    heal();
    swarm.nodes().forEach(node -> assertEquals(value, read(node), node));
  }

  @ParameterizedTest
  @CsvSource({"c, 0", "c, 300", "c, 2000", "a, 0", "a, 5", "a, 300"})
  void anUpdateReplacesNoLaterOne(String paused, int millisAfter) {
    List<Integer> results = new ArrayList<>();
    Runnable later = () -> results.add(map("b").update("n", old -> 20));
    assertThrows(
        RuntimeException.class,
        () ->
            map(paused)
                .update(
                    "n",
                    old -> {
                      if (paused.equals("a")) {
                        pause(paused, later);
                      } else {
                        pauseApart(paused, later);
                      }
                      swarm.advance(ofMillis(millisAfter));
                      return 1;
                    }));
    assertEquals(List.of(20), results);
    assertAllHave(20);
  }

  @Test
  void anUpdateSaysThatItHasWrittenNothing() {
    List<Integer> seen = new ArrayList<>();
    LockException lost =
        assertThrows(
            LockException.class,
            () ->
                map("c")
                    .update(
                        "n",
                        old -> {
                          pauseApart("c", () -> map("b").update("n", none -> 20));
                          swarm.healAll();
                          swarm.advanceUntil(() -> read("c") == 20, ofSeconds(5));
                          seen.add(read("c"));
                          return 1;
                        }));
    assertEquals(List.of(20), seen);
    assertEquals(LockException.Reason.UNAVAILABLE, lost.reason());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterWriteEndsTheLeaseAlsoAfterAWriteOfAnotherKey(boolean clockIsSet) {
    Lease lease = acquire("c");
    SharedMap<String, Integer> guarded = map("c").guardedBy(lease);
    pauseApart("c", () -> add("b", 20));
    assertTrue(swarm.advanceUntil(() -> read("c") == 20, ofSeconds(5)));
    await(guarded.put("other", 1));
    assertTrue(lease.isCurrent());
    if (clockIsSet) {
      swarm.stepClock("c", ofSeconds(20));
    }

    assertThrows(CompletionException.class, () -> write(guarded, 1));
    assertFalse(lease.isCurrent());
    assertAllHave(20);
  }

  /** The answer to a renewal waits through the pause, and arrives after the later write. */
  @Test
  void anOldRenewalDoesNotVouchForLaterWrites() {
    Lease lease = acquire("c");
    swarm.advance(ofSeconds(2));
    swarm.cutOneWay("a", "c");
    swarm.advance(ofSeconds(1));
    var commander = worldOf(swarm).requireProcess("a");
    commander.lose(
        (to, message) -> message instanceof Answer answer && answer.result() == Result.GONE);
    pause("c", () -> add("b", 20));
    assertTrue(swarm.advanceUntil(() -> read("c") == 20, ofSeconds(5)));
    var before = lease.remaining();
    swarm.heal("a", "c");
    swarm.cutOneWay("c", "a");
    assertTrue(swarm.advanceUntil(() -> lease.remaining().compareTo(before) > 0, ofSeconds(5)));

    assertThrows(CompletionException.class, () -> write(map("c").guardedBy(lease), 1));
    assertAllHave(20);
  }

  /** A removal has no timestamp, so only the commander can tell the holder. */
  @Test
  void aLaterRemovalIsNotUndone() {
    add("b", 1);
    Lease lease = acquire("c");
    pause(
        "c",
        () -> {
          Lease next = acquire("b");
          await(map("b").withAck(Ack.MAJORITY).remove("n"));
          next.close();
          swarm.advance(ofSeconds(2));
        });
    swarm.advance(ofMillis(100));
    assertEquals(0, read("c"));
    assertFalse(lease.isCurrent());

    assertThrows(CompletionException.class, () -> write(map("c").guardedBy(lease), 2));
    heal();
    assertEquals(Optional.empty(), map("a").get("n"));
  }

  @Test
  void aLaterWriteEndsTheTermOfAShard() {
    Map<String, TaskTerm> terms = new HashMap<>();
    ownShard("c", terms);
    swarm.advance(ofSeconds(10));
    ownShard("b", terms);
    swarm.advance(ofSeconds(5));
    assertFalse(terms.containsKey("b"));
    pauseApart(
        "c",
        () -> {
          assertTrue(swarm.advanceUntil(() -> terms.containsKey("b"), WAIT));
          write(map("b").guardedBy(Objects.requireNonNull(terms.get("b"))), 20);
        });
    assertTrue(swarm.advanceUntil(() -> read("c") == 20, ofSeconds(5)));
    TaskTerm term = Objects.requireNonNull(terms.get("c"));
    assertTrue(term.isCurrent());

    assertThrows(CompletionException.class, () -> write(map("c").guardedBy(term), 1));
    assertFalse(term.isCurrent());
    assertAllHave(20);
  }

  private void ownShard(String node, Map<String, TaskTerm> terms) {
    swarm.node(node).shards("s", 1).whileOwner((shard, term) -> keep(node, term, terms));
  }

  private static void keep(String node, TaskTerm term, Map<String, TaskTerm> terms)
      throws InterruptedException {
    terms.putIfAbsent(node, term);
    while (true) {
      term.sleep(ofSeconds(1));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 5, 300})
  void aJobReplacesNoWriteOfTheNextCommander(int millisAfter) {
    Map<String, TaskTerm> terms = new HashMap<>();
    for (String node : swarm.nodes()) {
      swarm.node(node).topology().whileCommander(term -> keep(node, term, terms));
    }
    swarm.advance(ofSeconds(2));
    SharedMap<String, Integer> guarded =
        map("a").guardedBy(Objects.requireNonNull(terms.remove("a")));
    pause(
        "a",
        () -> {
          assertTrue(swarm.advanceUntil(() -> !terms.isEmpty(), WAIT));
          terms.forEach((node, term) -> write(map(node).guardedBy(term), 20));
          swarm.advance(ofSeconds(2));
        });
    swarm.advance(ofMillis(millisAfter));
    await(guarded.put("n", 1).exceptionally(refused -> null));
    assertAllHave(20);
  }

  @ParameterizedTest
  @CsvSource({
    "b, 0",
    "b, 4900",
    "b, 30000",
    "b, 3600000",
    "a, 4900",
    "a, 3600000",
    "a, -30000",
    "c, 4900",
    "c, -30000",
    "c, -3600000"
  })
  void plainWritesAndAWrongClockEndNoLease(String wrong, long millis) {
    Lease lease = acquire("c");
    swarm.stepClock(wrong, ofMillis(millis));
    writeTogether(lease, 40);
    lease.close();
    assertTrue(await(lease.handedOver()));
  }

  @ParameterizedTest
  @CsvSource({"0, 18", "3600, 100"})
  void plainWritesEndNoLeaseWhoseRenewalIsOverdue(int atMostSeconds, int rounds) {
    var lock = atMostSeconds == 0 ? lock("c") : lock("c").atMost(ofSeconds(atMostSeconds));
    Lease lease = await(lock.acquireAsync(WAIT));
    swarm.advance(ofSeconds(6));
    swarm.cut("a", "c");
    writeTogether(lease, rounds);
  }

  @Test
  void aClockThatIsALittleAheadEndsNoShortLease() {
    swarm.stepClock("b", ofMillis(4_900));
    writeTogether(await(lock("c").atMost(ofSeconds(3)).acquireAsync(WAIT)), 4);
  }

  private void writeTogether(Lease lease, int rounds) {
    SharedMap<String, Integer> guarded = map("c").guardedBy(lease);
    for (int i = 0; i < rounds; i++) {
      write(map("b"), -1);
      swarm.advance(ofMillis(500));
      await(guarded.remove("n"));
      write(guarded, i);
      assertTrue(lease.isCurrent(), "round " + i);
    }
  }
}
