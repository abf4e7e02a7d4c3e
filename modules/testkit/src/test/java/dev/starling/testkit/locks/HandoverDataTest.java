package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of handover carries the data, and whoever lacks them holds up nobody. */
@Tag("full")
class HandoverDataTest extends ThreeVoters {
  private final List<String> begun = new CopyOnWriteArrayList<>();

  private void addJob(String node) {
    swarm.node(node).topology().whileCommander(term -> begun.add(node + read(node)));
  }

  private void addSpare() {
    swarm.add("d");
    swarm.start("d");
    swarm.advance(ofSeconds(15));
  }

  @Test
  void aSpareThatLagsIsNoPartOfAMajorityWhenItGetsASeat() {
    addSpare();
    swarm.link("d").rate(128_000);
    overload("c", "a");
    add("a", 20);
    swarm.kill("b");
    swarm.advance(ofSeconds(12));
    add("c", 1);
    assertEquals(21, read("c"));
  }

  @Test
  void aVoterBehindARadioDelaysNoGrant() throws InterruptedException {
    overload("c", "c");
    assertTrue(lock("b").acquire(ofSeconds(2)).isCurrent());
  }

  @Test
  void aNodeThatReachesOnlyTheLeaderGetsTheDataAndReturnsItsOwn() {
    addSpare();
    swarm.cut("d", "b");
    swarm.cut("d", "c");
    for (int i = 0; i < 3; i++) {
      add("b", 1);
      add("d", 1);
    }
    swarm.kill("a");
    add("c", 1);
    assertEquals(7, read("c"));
  }

  @Test
  void waitersThatLagGiveWayAndGetTheLockLater() throws InterruptedException {
    overload("c", "a");
    add("a", 20);
    for (int i = 0; i < 10; i++) {
      var unused =
          lock("c")
              .acquireAsync(Duration.ofMinutes(5))
              .thenCompose(lease -> {
                begun.add("c" + read("c"));
                return lease.closeAsync();
              });
    }
    swarm.advance(ofSeconds(1));
    lock("b").acquire(ofSeconds(15)).close();
    assertTrue(swarm.advanceUntil(() -> begun.size() == 10, Duration.ofMinutes(2)));
    assertEquals(Set.of("c20"), Set.copyOf(begun));
  }

  @Test
  void aNodeThatLagsLeavesItsShardsToOneWithTheData() {
    overload("c", "a");
    write(map("a"), 20);
    for (String node : List.of("c", "b")) {
      swarm.node(node).singleton("s", term -> begun.add(node + read(node)));
      swarm.advance(ofSeconds(6));
    }
    assertEquals(List.of("b20"), begun);
  }

  @Test
  void aLeaderThatLagsLeavesTheJobToOneWithTheData() {
    overload("b", "a");
    write(map("a"), 20);
    addJob("b");
    addJob("c");
    swarm.leave("a");
    swarm.advance(ofSeconds(15));
    assertEquals(List.of("c20"), begun);
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMMANDER", "WINGMATE", "OBSERVER"})
  void aPromotionCarriesTheLastWriteOfTheJob(Role role) {
    swarm
        .node("a")
        .topology()
        .whileCommander(term -> {
          try {
            term.sleep(Duration.ofDays(1));
          } finally {
            var unused = map("a").put("n", 20);
          }
        });
    addJob("b");
    swarm.advance(ofSeconds(1));
    overload("a", "a");
    await(swarm.node("b").topology().promote(role == Role.COMMANDER ? "b" : "a", role));
    swarm.advance(ofSeconds(5));
    assertEquals(0, read("a"), "the job runs while the backlog drains");
    assertTrue(swarm.advanceUntil(() -> !begun.isEmpty(), Duration.ofMinutes(2)));
    assertEquals(List.of("b20"), begun);
  }

  @Test
  void aHolderWithoutSharedDataHidesNoMajorityWrite() throws InterruptedException {
    add("c", 0);
    overload("c", "a");
    Lease lease = lock("a").withoutSharedData().acquire(WAIT);
    write(map("a").withAck(Ack.MAJORITY), 20);
    lease.close();
    add("c", 1);
    assertEquals(21, read("c"));
  }

  @Test
  void waitersForOneNameLeaveRoomAndKeepTheirOrder() throws InterruptedException {
    Lease first = lock("b").acquire(WAIT);
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < 6_000; i++) {
      int place = i;
      var unused =
          lock("a")
              .acquireAsync(Duration.ofHours(1))
              .thenCompose(lease -> {
                order.add(place);
                return lease.closeAsync();
              });
    }
    swarm.node("a").lock("unrelated").acquire(WAIT).close();
    assertEquals(
        LockException.Reason.TAKEN,
        assertThrows(LockException.class, () -> lock("a").acquire(ofSeconds(1))).reason());
    first.close();
    assertTrue(swarm.advanceUntil(() -> order.size() == 6_000, Duration.ofHours(1)));
    assertEquals(order.stream().sorted().toList(), order);
  }

  @Test
  void aWaiterThatHasGivenWayCatchesUpThroughTheNextLeader() {
    addSpare();
    swarm.cut("d", "b");
    swarm.cut("d", "c");
    overload("d", "a");
    add("a", 20);
    var request = lock("d").acquireAsync(Duration.ofMinutes(4));
    swarm.advance(ofSeconds(7));
    swarm.cut("d", "a");
    swarm.heal("d", "b");
    await(swarm.node("a").topology().promote("b", Role.COMMANDER));
    assertTrue(await(request).isCurrent());
    assertEquals(20, read("d"));
  }
}
