package dev.starling.testkit.locks;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A fixed quorum of 2 suits three nodes. With a fourth, two halves could each grant a lock. */
class FixedQuorumTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  @BeforeEach
  void elect() {
    for (String node : List.of("a", "b", "c")) {
      start(node, it -> it.quorumSize(2));
    }
    assertEquals(1, add("c"));
  }

  private void start(String node, Consumer<SwarmBuilder> settings) {
    swarm.add(node);
    swarm.configure(node, settings);
    swarm.start(node);
    swarm.advance(ofSeconds(15));
  }

  private int add(String node) {
    return swarm.node(node).map("m", String.class, Integer.class).update("n", n -> n.orElse(0) + 1);
  }

  private void assertRefused(String node) {
    for (Executable call :
        List.<Executable>of(() -> add(node), () -> swarm.node(node).lock("l").tryAcquire())) {
      LockException refused = assertThrows(LockException.class, call, node);
      assertEquals(LockException.Reason.NOT_ALLOWED, refused.reason(), node);
      assertTrue(String.valueOf(refused.getMessage()).contains("4 nodes could vote"), node);
    }
  }

  @Test
  void neitherHalfOfFourNodesGrantsALock() {
    start("d", it -> it.quorumSize(2));
    swarm.nodes().forEach(this::assertRefused);
    for (String near : List.of("a", "b")) {
      swarm.cut(near, "c");
      swarm.cut(near, "d");
    }
    swarm.advance(ofMinutes(5));
    assertEquals(Role.COMMANDER, swarm.node("c").topology().role());
    swarm.nodes().forEach(this::assertRefused);

    swarm.healAll();
    swarm.advance(ofMinutes(1));
    swarm.leave("d");
    swarm.advance(ofSeconds(10));
    assertEquals(2, add("b"));
  }

  @Test
  void aHolderKeepsItsLockWhileAFourthNodeRuns() throws InterruptedException {
    Lease lease = swarm.node("b").lock("held").acquire(ofSeconds(5));
    start("d", it -> it.quorumSize(2));
    swarm.advance(ofMinutes(1));
    assertTrue(lease.isCurrent());
    lease.close();
    assertTrue(lease.handedOver().toCompletableFuture().join());
  }

  @Test
  void aNodeThatIsDownCountsUntilItIsForgotten() {
    swarm.cutPower("c");
    start("d", it -> it.quorumSize(2));
    swarm.advance(ofMinutes(1));
    assertRefused("a");
    for (String node : List.of("a", "b")) {
      swarm.node(node).monitor().forget("c").toCompletableFuture().join();
    }
    assertEquals(2, add("a"));
  }

  @Test
  void observersAndLeavesDoNotCountButAreRefusedToo() {
    start("observer", it -> it.role(Role.OBSERVER));
    start("leaf", it -> it.leaf(true).discovery("epmd", Map.of("hosts", "a,b")));
    assertEquals(2, add("observer"));
    assertEquals(3, add("leaf"));

    start("d", it -> it.quorumSize(2).discovery("epmd", Map.of("hosts", "a,b,c,observer")));
    assertRefused("observer");
    LockException refused = assertThrows(LockException.class, () -> add("leaf"));
    assertTrue(String.valueOf(refused.getMessage()).contains("quorum"), refused.getMessage());
  }

  @Test
  void aRolloutToVotersEndsTheRefusal() {
    for (String old : List.of("a", "b", "c")) {
      start(old + "2", it -> it.quorum(Quorum.majorityOf(3)));
      swarm.leave(old);
      swarm.advance(ofSeconds(15));
    }
    start("d", it -> it.quorum(Quorum.majorityOf(3)));
    assertEquals(2, add("d"));
  }
}
