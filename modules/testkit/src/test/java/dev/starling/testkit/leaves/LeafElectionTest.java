package dev.starling.testkit.leaves;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Commanders and locks in a fleet behind NAT. */
class LeafElectionTest {
  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;

  /** Counts under a lock, and returns the new number. */
  private int count(String node) throws InterruptedException {
    SharedMap<String, Integer> map = swarm.node(node).map("gate", String.class, Integer.class);
    Lease lease = swarm.node(node).lock("gate").acquire(ofSeconds(5));
    int next = map.get("passed").orElse(0) + 1;
    var unused = map.put("passed", next);
    lease.close();
    return next;
  }

  private void assertLockFails(String node, String cure) {
    String why = assertThrows(LockException.class, () -> count(node)).getMessage();
    assertTrue(why.contains(cure), why);
  }

  @Test
  void aBaseCommandsAgainAfterARestartEvenWithAnEarlierClock() throws InterruptedException {
    star.bases(Quorum.ONE, "base");
    star.leaf("t1", "base");
    star.leaf("t2", "base");
    star.awaitAll();
    assertEquals(1, count("t1"));
    assertEquals(2, count("t2"));
    swarm.leave("base");
    swarm.advance(ofSeconds(20));
    assertEquals("nobody", star.commander("t1"));

    swarm.stepClock("base", ofHours(-1));
    swarm.start("base");
    swarm.advance(ofSeconds(45));
    assertEquals("base", star.commander("t1"));
    assertEquals(3, count("t1"));
    assertEquals(4, count("t2"));
  }

  @Test
  void aLeafTakesTheVotersFromItsBases() throws InterruptedException {
    star.bases(Quorum.majorityOf(3), "a", "b", "c");
    String commander = star.commander("a");
    star.leaf("t1", "a", "b", "c");
    star.leaf("t2", commander);
    star.awaitAll();
    assertEquals(swarm.node("a").topology().voters(), swarm.node("t2").topology().voters());
    assertEquals(2, swarm.node("t2").topology().quorum().size());
    assertEquals(List.of(1, 2, 3, 4), List.of(count("t1"), count("t2"), count("b"), count("t2")));

    swarm.advance(ofSeconds(1));
    swarm.kill(commander);
    swarm.advance(ofSeconds(10));
    assertEquals(5, count("t1"));
    swarm.kill(star.commander("t1"));
    swarm.advance(ofSeconds(20));
    assertEquals("nobody", star.commander("t1"));
  }

  @Test
  void theLockOfASlowLeafEndsAsSoonAsAnyOther() throws InterruptedException {
    star.bases(Quorum.ONE, "base");
    star.leaf("t1", "base");
    star.awaitAll();
    swarm.node("t1").lock("gate").acquire(ofSeconds(1));
    swarm.advance(ofSeconds(60));
    assertTrue(swarm.node("base").lock("gate").tryAcquire().isEmpty());

    swarm.stop("t1");
    swarm.advance(ofSeconds(15));
    assertEquals(1, count("base"));
  }

  @Test
  void aLeafCannotBePromoted() {
    star.bases(Quorum.ONE, "base");
    star.leaf("t1", "base");
    star.awaitAll();
    for (String node : swarm.nodes()) {
      var promotion =
          swarm.node(node).topology().promote("t1", Role.COMMANDER).toCompletableFuture();
      assertTrue(
          assertThrows(CompletionException.class, promotion::join)
              .getMessage()
              .contains("t1 is a leaf"));
    }
  }

  @Test
  void aBaseDoesNotWaitForASilentLeafWhenItLeaves() {
    star.bases(Quorum.ONE, "base");
    star.leaf("t1", "base");
    star.awaitAll();
    swarm.stop("t1");
    var unused = swarm.node("base").set("gates", String.class).add("north");

    assertEquals(Handover.COMPLETE, swarm.node("base").leave());
  }

  @Test
  void aLeafWhoseBasesDoNotCommandIsToldSo() {
    star.bases(Quorum.ONE, "office", "base");
    star.leaf("t1", "base");
    star.awaitAll();

    assertEquals("office", star.commander("t1"));
    assertLockFails("t1", "every node that may command");
  }

  @Test
  void withoutLeavesTheErrorAndAProblemNameThem() throws InterruptedException {
    star.bases(Quorum.ONE, "base");
    for (String truck : List.of("t1", "t2")) {
      swarm.add(truck);
      swarm.nat(truck);
      star.start(truck, builder -> {}, "base");
      swarm.advance(ofSeconds(10));
    }
    swarm.leave("base");
    swarm.start("base");
    swarm.advance(ofSeconds(40));
    assertEquals("t1", star.commander("t2"));
    assertLockFails("t2", "--leaf");
    assertTrue(isReported());

    var unused = swarm.node("base").topology().promote("base", Role.COMMANDER);
    swarm.advance(ofSeconds(5));
    assertFalse(isReported());
    assertEquals(1, count("t2"));
  }

  private boolean isReported() {
    return swarm.node("t2").problems().stream()
        .anyMatch(problem ->
            problem.code().equals("commander-relayed") && problem.text().contains("--leaf"));
  }
}
