package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** {@link SharedMap#expireAfterWrite}, {@link SharedMap#putIfAbsent}, and the time of an update. */
class ExpiringUpdatesTest extends ThreeVoters {
  private static final Duration MINUTE = ofMinutes(1);

  private SharedMap<String, Integer> minute(String node) {
    return map(node).expireAfterWrite(MINUTE);
  }

  private void assertKeysAfter(int seconds, String... keys) {
    swarm.advance(ofSeconds(seconds));
    swarm.nodes().forEach(node -> assertEquals(Set.of(keys), map(node).entries().keySet(), node));
  }

  @Test
  void eachWriteThroughTheViewStartsTheTimeAnew() {
    map("a").update("stays", old -> 1);
    map("a").update("n", old -> 1);
    for (int round = 0; round < 2; round++) {
      minute("b").update("n", old -> 1);
      assertKeysAfter(50, "stays", "n");
      minute("c").update("n", Optional::orElseThrow);
      assertKeysAfter(50, "stays", "n");
      await(minute("a").put("n", 1));
      assertKeysAfter(58, "stays", "n");
      assertKeysAfter(5, "stays");
    }
  }

  @Test
  void theViewCombinesWithTheOthersInAnyOrder() {
    Lease lease = await(lock("c").acquireAsync(WAIT));
    minute("a").withAck(Ack.ALL).update("1", old -> 1);
    await(map("a").withAck(Ack.ALL).expireAfterWrite(MINUTE).put("2", 1));
    assertEquals(Optional.of(1), map("c").get("2"));
    minute("b").asMap().put("3", 1);
    minute("c").guardedBy(lease).update("4", old -> 1);
    SharedMap<String, Integer> guarded = map("c").guardedBy(lease).expireAfterWrite(MINUTE);
    guarded.putIfAbsent("5", 1);
    lease.close();
    assertThrows(OverlayException.class, () -> guarded.putIfAbsent("late", 1));
    await(minute("a").put("own", 1, ofMinutes(2)));
    minute("a").expireAfterWrite(ofMinutes(2)).update("inner", old -> 1);

    assertKeysAfter(58, "1", "2", "3", "4", "5", "own", "inner");
    assertKeysAfter(5, "own", "inner");
    assertKeysAfter(60);
  }

  @Test
  void aTimeOutOfRangeIsRefusedAtOnce() {
    for (Duration ttl : List.of(Duration.ZERO, ofSeconds(-1), Duration.ofDays(3_651))) {
      assertThrows(IllegalArgumentException.class, () -> map("a").expireAfterWrite(ttl));
    }
  }

  @Test
  void aPutWithinTheFunctionGivesItsTimeAlsoIfItHasExpiredByThen() {
    for (int sleepSeconds : List.of(0, 70)) {
      map("b")
          .update(
              "n",
              old -> {
                await(map("b").put("n", 1, MINUTE));
                await(map("c").put("other", 1, ofSeconds(1)));
                swarm.advance(ofSeconds(sleepSeconds));
                return 2;
              });
      assertKeysAfter(58, "n");
      assertKeysAfter(5);
    }
  }

  @Test
  void aPutWithoutATimeWithinTheFunctionLeavesTheTimeOfTheEntry() {
    minute("a").update("n", old -> 1);
    map("b")
        .update(
            "n",
            old -> {
              write(map("b"), 2);
              return 3;
            });
    assertKeysAfter(58, "n");
    assertKeysAfter(5);
  }

  @Test
  void aRefusedClaimLeavesTheValueAndItsDeadline() {
    for (int round = 0; round < 2; round++) {
      assertEquals(Optional.empty(), minute("c").putIfAbsent("n", 1));
      for (int i = 0; i < 5; i++) {
        assertEquals(Optional.of(1), minute(i % 2 == 0 ? "a" : "b").putIfAbsent("n", 2));
        assertKeysAfter(11, "n");
      }
      assertKeysAfter(8);
    }
    assertEquals(Optional.empty(), map("a").putIfAbsent("n", 3));
    assertKeysAfter(600, "n");
  }

  @Test
  void aPresentValueIsReturnedOnlyOnceAMajorityHasIt() {
    swarm.link("b").rate(128_000);
    overload("b", "b");
    write(map("b"), 1);
    assertEquals(0, read("a") + read("c"));

    assertEquals(Optional.of(1), await(map("b").async(WAIT).putIfAbsent("n", 2)));
    assertTrue(read("a") + read("c") > 0);
  }

  @Test
  void aPresentValueThatNoMajorityGetsIsNotReturned() {
    overload("b", "b");
    write(map("b"), 1);
    worldOf(swarm).eventQueue().after(ofSeconds(3).toNanos(), () -> isolate("b"));

    LockException e = assertThrows(LockException.class, () -> map("b").putIfAbsent("n", 2));
    assertEquals(LockException.Reason.UNAVAILABLE, e.reason());
  }

  @Test
  void aRepeatedClaimRecognizesItsOwnValue() {
    swarm.link("c").roundTrip(ofMillis(600));
    isolate("c");
    SharedMap<String, Integer> all = minute("b").withAck(Ack.ALL, ofSeconds(1));
    assertThrows(OutcomeUnknownException.class, () -> all.putIfAbsent("n", 7));
    assertEquals(Optional.of(7), minute("b").putIfAbsent("n", 7));
  }

  @Test
  @SuppressWarnings("NullAway") // Programs without the annotations can pass null.
  void aClaimHasTheRefusalsOfAnUpdate() {
    assertThrows(NullPointerException.class, () -> map("b").putIfAbsent("n", null));
    swarm.node("b").map("m", String.class, String.class).update("text", old -> "one");
    assertThrows(ValueException.class, () -> map("c").putIfAbsent("text", 1));
    map("b")
        .update(
            "n",
            old -> {
              assertThrows(IllegalStateException.class, () -> map("b").putIfAbsent("n", 1));
              assertThrows(LockException.class, () -> map("c").putIfAbsent("n", 1));
              return 2;
            });
    assertEquals(Optional.of(2), map("c").putIfAbsent("n", 1));
  }
}
