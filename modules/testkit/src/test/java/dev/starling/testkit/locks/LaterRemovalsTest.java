package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.support.ThreeVoters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A key that a later holder has removed stays removed, whenever an earlier one writes it. */
class LaterRemovalsTest extends ThreeVoters {
  enum Held {
    LOCK,
    LOCK_WITH_MAXIMUM,
    SHARD,
    JOB
  }

  private final Map<String, TaskTerm> terms = new HashMap<>();

  private void keep(String node, TaskTerm term) throws InterruptedException {
    terms.putIfAbsent(node, term);
    while (true) {
      term.sleep(ofSeconds(1));
    }
  }

  private Lease acquire(String node) {
    return await(lock(node).acquireAsync(WAIT));
  }

  private static String firstHolder(Held held) {
    return held == Held.JOB ? "a" : "c";
  }

  /** Returns the view of the first holder of a map that has the key. */
  private SharedMap<String, Integer> hold(Held held) {
    await(map("b").withAck(Ack.ALL).put("n", 1));
    if (held == Held.LOCK) {
      return map("c").guardedBy(acquire("c"));
    } else if (held == Held.LOCK_WITH_MAXIMUM) {
      return map("c").guardedBy(await(lock("c").atMost(ofSeconds(10)).acquireAsync(WAIT)));
    }
    for (String node : List.of("c", "b", "a")) {
      if (held == Held.JOB) {
        swarm.node(node).topology().whileCommander(term -> keep(node, term));
      } else if (!node.equals("a")) {
        swarm.node(node).shards("s", 1).whileOwner((_, term) -> keep(node, term));
      }
      swarm.advance(ofSeconds(10));
    }
    String first = firstHolder(held);
    return map(first).guardedBy(Objects.requireNonNull(terms.remove(first)));
  }

  private void removeAsNextHolder(Held held) {
    if (held == Held.SHARD || held == Held.JOB) {
      assertTrue(swarm.advanceUntil(() -> !terms.isEmpty(), WAIT));
      String next = terms.keySet().iterator().next();
      TaskTerm term = Objects.requireNonNull(terms.get(next));
      await(map(next).guardedBy(term).withAck(Ack.MAJORITY).remove("n"));
    } else {
      try (Lease next = acquire("b")) {
        await(map("b").guardedBy(next).withAck(Ack.MAJORITY).remove("n"));
      }
    }
  }

  private void assertAllHave(Optional<Integer> value) {
    heal();
    swarm.nodes().forEach(node -> assertEquals(value, map(node).get("n"), node));
  }

  private void pauseMachine(String node, Runnable meanwhile) {
    worldOf(swarm).requireProcess(node).pauseMachine(meanwhile);
  }

  @ParameterizedTest
  @EnumSource(names = "JOB", mode = EnumSource.Mode.EXCLUDE)
  void aPausedMachineThatHasTheRemovalRefusesTheWrite(Held held) {
    SharedMap<String, Integer> guarded = hold(held);
    pauseMachine(
        "c",
        () -> {
          swarm.cut("c", "a");
          removeAsNextHolder(held);
          swarm.advance(ofMillis(100));
        });
    assertTrue(swarm.advanceUntil(() -> read("c") == 0, ofSeconds(5)));

    assertThrows(CompletionException.class, () -> write(guarded, 2));
    assertAllHave(Optional.empty());
  }

  @ParameterizedTest
  @EnumSource
  void aPausedMachineWritesBeforeItHearsAnything(Held held) {
    SharedMap<String, Integer> guarded = hold(held);
    pauseMachine(firstHolder(held), () -> removeAsNextHolder(held));
    await(guarded.withAck(Ack.MAJORITY).put("n", 2).exceptionally(_ -> null));
    assertAllHave(Optional.empty());
  }

  @ParameterizedTest
  @EnumSource
  void aSuspendedProcessWritesBeforeItHearsAnything(Held held) {
    SharedMap<String, Integer> guarded = hold(held);
    swarm.stop(firstHolder(held));
    isolate(firstHolder(held));
    removeAsNextHolder(held);
    swarm.resume(firstHolder(held));
    write(guarded, 2);
    assertAllHave(Optional.empty());
  }

  @ParameterizedTest
  @EnumSource
  void aWriteInTimeIsCutOffUntilAfterTheRemoval(Held held) {
    SharedMap<String, Integer> guarded = hold(held);
    isolate(firstHolder(held));
    write(guarded, 2);
    write(guarded, 3);
    await(guarded.put("other", 4));
    removeAsNextHolder(held);
    assertAllHave(Optional.empty());
    assertEquals(Optional.of(4), map("b").get("other"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHolderThatIsCutOffWritesAndCloses(boolean catchesUpBySnapshot) {
    await(map("b").withAck(Ack.ALL).put("n", 1));
    Lease lease = acquire("c");
    isolate("c");
    write(map("c").guardedBy(lease), 2);
    var _ = lease.closeAsync();
    removeAsNextHolder(Held.LOCK);
    if (catchesUpBySnapshot) {
      // A node that has restarted has no log of deltas.
      for (String node : List.of("a", "b")) {
        swarm.leave(node);
        swarm.advance(ofSeconds(40));
        swarm.start(node);
        swarm.advance(ofSeconds(20));
      }
    }
    assertAllHave(Optional.empty());
  }

  @Test
  void setsAndTheOverlayAreCovered() {
    Value.Dictionary value = new Value.Dictionary(Map.of());
    await(swarm.node("b").set("s", String.class).withAck(Ack.ALL).add("e"));
    await(swarm.node("b").overlay().withAck(Ack.ALL).updateEntity("e", value));
    Lease lease = acquire("c");
    isolate("c");
    try (Lease next = acquire("b")) {
      await(swarm.node("b").set("s", String.class).guardedBy(next).remove("e"));
      await(swarm.node("b").overlay().guardedBy(next).removeEntity("e"));
    }
    await(swarm.node("c").set("s", String.class).guardedBy(lease).add("e"));
    await(swarm.node("c").overlay().guardedBy(lease).updateEntity("e", value));
    heal();
    for (String node : swarm.nodes()) {
      assertFalse(swarm.node(node).set("s", String.class).contains("e"), node);
      assertEquals(Map.of(), swarm.node(node).overlay().entities(), node);
    }
  }

  @ParameterizedTest
  @CsvSource({"holds, false", "closes, false", "expires, true"})
  void theRemovalOfAnEarlierHolderTakesNoConfirmedWrite(String end, boolean confirms) {
    SharedMap<String, Integer> earlier = hold(Held.LOCK);
    isolate("c");
    Lease next = await(lock("b").atMost(ofSeconds(100)).acquireAsync(WAIT));
    write(map("b").guardedBy(next).withAck(confirms ? Ack.MAJORITY : Ack.LOCAL), 2);
    if (end.equals("closes")) {
      next.close();
    } else if (end.equals("expires")) {
      isolate("b");
      swarm.advance(ofSeconds(110));
    }
    await(earlier.remove("n"));
    assertAllHave(Optional.of(2));
  }

  @Test
  void aWriteWithoutAGuardStillSurvivesAConcurrentRemoval() {
    SharedMap<String, Integer> guarded = hold(Held.LOCK);
    isolate("c");
    removeAsNextHolder(Held.LOCK);
    write(guarded, 2);
    write(map("c"), 3);
    assertAllHave(Optional.of(3));
  }

  @ParameterizedTest
  @CsvSource({"b, 0", "b, 3600", "a, 3600", "c, -3600", "b, 30"})
  void aHolderRefillsAKeyThatOthersRemoveBesideAWrongClock(String wrong, int seconds) {
    Lease lease = acquire("c");
    for (int round = 0; round < 40; round++) {
      if (round == 10) {
        swarm.stepClock(wrong, ofSeconds(seconds));
      }
      write(map("c").guardedBy(lease), 1);
      swarm.advance(ofSeconds(1));
      assertEquals(1, read("b"));
      await(map("b").withAck(Ack.ALL).remove("n"));
    }
    assertTrue(lease.isCurrent());
  }
}
