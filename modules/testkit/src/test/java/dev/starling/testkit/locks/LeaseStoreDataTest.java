package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.LeaseServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With a lease store, locks cannot protect shared data, so what relies on that is refused. */
@SuppressWarnings("LockNotBeforeTry") // One test loses its lock on purpose.
class LeaseStoreDataTest {
  private static final Duration WAIT = ofSeconds(30);
  private static final List<String> OLD = List.of("a", "b", "c");
  private static final List<String> NEW = List.of("x", "y", "z");

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  @BeforeEach
  void elect() {
    worldOf(swarm).setLeases(new LeaseServer(worldOf(swarm), 1));
    for (String node : OLD) {
      swarm.add(node);
      swarm.start(node);
      swarm.advance(ofSeconds(10));
    }
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
    put("a", 1);
  }

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  private void put(String node, int value) {
    map(node).put("n", value).toCompletableFuture().join();
    swarm.advance(ofSeconds(1));
  }

  private static void assertRefused(Executable write) {
    OverlayException refused = assertThrows(OverlayException.class, write);
    assertEquals(OverlayException.Reason.NOT_ALLOWED, refused.reason());
    assertTrue(String.valueOf(refused.getMessage()).contains("--voters"));
  }

  private void assertEachWriteRefused(String name) {
    VirtualNode node = swarm.node(name);
    Value.Dictionary value = Value.map(Map.of());
    assertRefused(() -> map(name).put("n", 2));
    assertRefused(() -> map(name).remove("n"));
    assertRefused(() -> map(name).asMap().clear());
    assertRefused(() -> node.set("s", String.class).add("e"));
    assertRefused(() -> node.set("s", String.class).remove("e"));
    assertRefused(() -> node.counter("c").add(1));
    assertRefused(() -> node.counter("c").remove());
    assertRefused(() -> node.overlay().updateEntity("e", value));
    assertRefused(() -> node.overlay().removeEntity("e"));
    assertRefused(() -> node.overlay().raw().put(new OverlayKey(OverlayKind.ENTITY, "e"), value));
    assertEquals(Map.of("n", 1), map(name).entries());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c", "observer", "leaf"})
  void updatesAndWritesUnderALockAreRefused(String name) throws InterruptedException {
    if (!OLD.contains(name)) {
      swarm.add(name);
      swarm.configure(name, it -> it.role(Role.OBSERVER).leaf(name.equals("leaf")));
      swarm.start(name);
      swarm.advance(ofSeconds(20));
    }
    for (Executable update :
        List.<Executable>of(
            () -> map(name).update("n", old -> 2), () -> map(name).putIfAbsent("other", 2))) {
      LockException refused = assertThrows(LockException.class, update);
      assertEquals(LockException.Reason.NOT_ALLOWED, refused.reason());
      assertTrue(String.valueOf(refused.getMessage()).contains("Use voters"));
    }

    Lock lock = swarm.node(name).lock("l").asLock();
    lock.lock();
    try {
      assertEachWriteRefused(name);
    } finally {
      lock.unlock();
    }
    try (Lease lease = swarm.node(name).lock("l").acquire(WAIT)) {
      assertEachWriteRefused(name);
      assertRefused(() -> map(name).guardedBy(lease));
      assertRefused(() -> swarm.node(name).set("s", String.class).guardedBy(lease));
      assertRefused(() -> swarm.node(name).overlay().guardedBy(lease));
    }
    put(name, 2);
    assertEquals(Map.of("n", 2), map("b").entries());
  }

  @Test
  void aLockOfAnotherThreadOrNodeOrOneThatIsOverRefusesNothing() throws InterruptedException {
    swarm.node("b").lock("async").acquireAsync(WAIT).join();
    swarm.node("c").lock("elsewhere").acquire(WAIT);
    var unused = swarm.node("b").lock("closed").acquire(WAIT).closeAsync();
    put("b", 2);

    swarm.node("b").lock("short").atMost(ofSeconds(1)).asLock().lock();
    swarm.advance(ofSeconds(2));
    assertRefused(() -> map("b").put("n", 0));
    assertFalse(swarm.node("b").lock("short").leaseOfThread().orElseThrow().isCurrent());
    map("b").put("other", 3).toCompletableFuture().join();
    assertThrows(LockException.class, swarm.node("b").lock("short").asLock()::unlock);
    assertEquals(Map.of("n", 2, "other", 3), map("b").entries());
  }

  @Test
  void locksWithoutDataAreExempt() throws InterruptedException {
    try (Lease lease = swarm.node("b").lock("l").withoutSharedData().acquire(WAIT)) {
      map("b").guardedBy(lease).put("n", 2).toCompletableFuture().join();
    }
    var process = worldOf(swarm).requireProcess("c");
    process.core().locks().carryNoData(process.now());
    try (Lease lease = swarm.node("c").lock("l").acquire(WAIT)) {
      map("c").guardedBy(lease).put("other", 3).toCompletableFuture().join();
    }
    swarm.advance(ofSeconds(1));
    assertEquals(Map.of("n", 2, "other", 3), map("a").entries());
  }

  @Test
  void jobsAndShardsAreExempt() {
    swarm
        .node("a")
        .topology()
        .whileCommander(
            term -> map("a").guardedBy(term).put("job", 2).toCompletableFuture().join());
    swarm
        .node("b")
        .shards("s", 1)
        .whileOwner((shard, term) -> map("b").put("shard", 3).toCompletableFuture().join());
    swarm.advance(ofSeconds(10));
    assertEquals(Map.of("n", 1, "job", 2, "shard", 3), map("c").entries());
  }

  /** The steps of the reference on leadership. */
  @Test
  void anObserverCarriesTheDataToVotersAndThereIsNeverASecondLeader() {
    worldOf(swarm).setLeases(null);
    swarm.add("carrier");
    swarm.configure("carrier", it -> it.role(Role.OBSERVER));
    swarm.start("carrier");
    awaitReady("carrier");
    put("c", 2);
    for (String node : OLD) {
      swarm.leave(node);
      swarm.advance(ofSeconds(2));
    }
    swarm.advance(ofSeconds(60));
    for (String node : NEW) {
      startVoter(node);
    }
    swarm.leave("carrier");
    assertVotersHave(2);
  }

  @Test
  void aRollingDeploymentToVotersKeepsTheData() {
    worldOf(swarm).setLeases(null);
    for (int i = 0; i < 3; i++) {
      startVoter(NEW.get(i));
      put(OLD.get(i), 2 + i);
      swarm.leave(OLD.get(i));
    }
    assertVotersHave(4);
  }

  private void startVoter(String node) {
    swarm.add(node);
    swarm.configure(node, it -> it.quorum(Quorum.majorityOf(3)));
    swarm.start(node);
    awaitReady(node);
  }

  private void awaitReady(String node) {
    swarm.advance(ofMillis(10));
    assertTrue(
        swarm.advanceUntil(() -> swarm.node(node).readiness().isReady(), ofSeconds(60)),
        () -> node + ": " + swarm.node(node).readiness());
  }

  private void assertVotersHave(int value) {
    swarm.advance(ofSeconds(20));
    for (int i = 0; i < 3; i++) {
      assertEquals(value + i + 1, map(NEW.get(i)).update("n", old -> old.orElseThrow() + 1));
    }
    assertEquals(3, swarm.node("x").topology().voters().seats().size());
  }
}
