package dev.starling.testkit.locks;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A fixed quorum elects a commander, but further nodes can elect another, so it grants nothing. */
class FixedQuorumTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  @BeforeEach
  void elect() {
    for (String node : List.of("a", "b", "c")) {
      start(node, it -> it.quorumSize(2));
    }
  }

  private void start(String node, Consumer<SwarmBuilder> settings) {
    swarm.add(node);
    swarm.configure(node, settings);
    swarm.start(node);
    swarm.advance(ofSeconds(15));
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private int add(String node) {
    return map(node).update("n", n -> n.orElse(0) + 1);
  }

  private void assertCallsRefused(String node) {
    for (Executable call :
        List.<Executable>of(
            () -> add(node),
            () -> map(node).putIfAbsent("k", 1),
            () -> swarm.node(node).lock("l").tryAcquire())) {
      LockException refused = assertThrows(LockException.class, call, node);
      assertEquals(LockException.Reason.NOT_ALLOWED, refused.reason(), node);
      assertTrue(String.valueOf(refused.getMessage()).contains("majorityOf"), node);
    }
  }

  private void assertRefused(String node) {
    assertCallsRefused(node);
    for (Executable call :
        List.<Executable>of(
            () -> swarm.node(node).shards("g", 4).whileOwner((shard, term) -> {}),
            () -> swarm.node(node).singleton("s", term -> {}))) {
      String text = assertThrows(IllegalStateException.class, call, node).toString();
      assertTrue(text.contains("majorityOf"), text);
    }
  }

  @Test
  void everyKindOfNodeRefusesLocksShardsSingletonsAndAtomicCalls() {
    start("observer", it -> it.role(Role.OBSERVER));
    start("leaf", it -> it.leaf(true).discovery("epmd", Map.of("hosts", "b")));
    swarm.nodes().forEach(this::assertRefused);
  }

  @Test
  void theJobOfTheCommanderAndConfirmedWritesStay() {
    AtomicInteger runs = new AtomicInteger();
    swarm.node("a").topology().whileCommander(term -> runs.incrementAndGet());
    map("b").withAck(Ack.MAJORITY).put("n", 1).toCompletableFuture().join();
    assertTrue(swarm.advanceUntil(() -> runs.get() > 0, ofSeconds(5)));
  }

  @Test
  void aRolloutToVotersEndsTheRefusal() {
    start("leaf", it -> it.leaf(true).quorumSize(2).discovery("epmd", Map.of("hosts", "a2")));
    start("a2", it -> it.quorum(Quorum.majorityOf(3)));
    assertCallsRefused("a2");
    map("a2").withAck(Ack.MAJORITY).put("n", 1).toCompletableFuture().join();
    AtomicInteger runs = new AtomicInteger();
    swarm.node("a2").singleton("s", term -> runs.incrementAndGet());
    swarm.advance(ofSeconds(15));
    assertEquals(0, runs.get());

    start("b2", it -> it.quorum(Quorum.majorityOf(3)));
    start("c2", it -> it.quorum(Quorum.majorityOf(3)));
    for (String old : List.of("a", "b", "c")) {
      swarm.leave(old);
      swarm.advance(ofSeconds(15));
    }
    assertEquals(2, add("c2"));
    assertEquals(3, add("leaf"));
    assertTrue(runs.get() > 0);
  }
}
