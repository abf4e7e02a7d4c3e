package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the earlier starts of a fleet cost a leaf, in bytes with all headers. */
@Tag("full")
class AgedFleetTest {
  /** Returns the vector that vehicles leave behind, as a store without values. */
  static CausalStore<OverlayKey, Value.Dictionary> history(int vehicles, int starts) {
    SplittableRandom random = new SplittableRandom(1);
    Map<Replica, Long> counters = new HashMap<>();
    for (int i = 0; i < vehicles * starts; i++) {
      counters.put(
          Replica.of("t" + i % vehicles, random.nextLong(1L << 43)), random.nextLong(50, 500));
    }
    return new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(VersionVector.of(counters))
        .toStore();
  }

  private static Star fleet(int starts) {
    Star star = new Star(Quorum.ONE, "a").withLeaves(2, ofSeconds(1));
    var unused =
        star.swarm.node("a").overlay().raw().merge(new OverlaySnapshot(history(100, starts)));
    star.swarm.configure("t0", builder -> builder.dataDirectory(Path.of("t0")));
    star.swarm.link("t0").rate(1_000_000).roundTrip(ofMillis(80));
    return star.start();
  }

  /** A leaf starts, fetches what it has missed, and takes a lock, which surveys the base. */
  private static long bytesOfAReturn(Star star) {
    star.put("t0", "before");
    star.swarm.leave("t0");
    for (int i = 0; i < 1_200; i++) {
      star.put("t1", "missed");
      star.swarm.advance(ofMillis(1));
    }
    long before = star.swarm.link("t0").bytes();
    star.swarm.start("t0");
    star.put("t0", "after");
    var lease =
        star.swarm.node("t0").lock("gate").acquireAsync(ofSeconds(10)).toCompletableFuture();
    star.swarm.advance(ofSeconds(10));
    assertTrue(lease.isDone() && !lease.isCompletedExceptionally());
    assertTrue(star.has("t0", "missed") && star.has("t1", "after"));
    return star.swarm.link("t0").bytes() - before;
  }

  @Test
  void aReturnAfterSixtyDaysCostsAboutAsMuchAsOnTheFirst() {
    long young = bytesOfAReturn(fleet(1));
    long aged = bytesOfAReturn(fleet(240));
    assertTrue(aged < 2 * young, aged + " bytes against " + young);
  }

  /** All simulated nodes run on this thread, so its allocation stands for their work. */
  private static long allocationOfNewLocks(int starts, String holder) {
    Star star = fleet(starts);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = 0;
    for (int i = 0; i <= 50; i++) {
      Lock lock = star.swarm.node(holder).lock("order-" + i).asLock();
      assertTrue(lock.tryLock());
      star.put(holder, "order");
      lock.unlock();
      before = i == 0 ? threads.getCurrentThreadAllocatedBytes() : before;
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "t0"})
  void aLockWithANewNameCostsAboutAsMuchAfterThirtyDays(String holder) {
    long young = allocationOfNewLocks(1, holder);
    long aged = allocationOfNewLocks(120, holder);
    assertTrue(aged < 1.5 * young, aged + " bytes against " + young);
  }

  @Test
  void aLeafOfARenamedSwarmRecognizesALongVector() {
    Star star = fleet(3);
    for (String name : List.of("old", "new")) {
      star.swarm.nodes().forEach(star.swarm::leave);
      star.swarm
          .nodes()
          .forEach(node ->
              star.swarm.configure(
                  node,
                  builder ->
                      builder.swarmName(name).formerSwarmName("old").dataDirectory(Path.of(node))));
      star.swarm.start("a", "t0");
      star.put("t0", name);
      star.awaitOn("a", name, ofSeconds(30));
      star.swarm.advance(ofSeconds(5));
    }
    assertTrue(star.has("t0", "old"));
    assertTrue(star.swarm.node("a").overlay().snapshot().vector().size() > 300);
  }

  /** The history for which an absent leaf holds up retirements. Nothing shows the base its loss. */
  @Test
  void aParkedLeafBringsBackWhatTheWriterAndTheBaseHaveLost() {
    OverlayConfig config =
        OverlayConfig.DEFAULT
            .withIntervals(ofMillis(200), ofSeconds(2))
            .withReplicaRetention(ofSeconds(4));
    DataWorld data = new DataWorld(1, config, Quorum.ONE, true);
    World world = data.world;
    world.add("base", "writer", "parked", "resting");
    List.of("writer", "parked", "resting")
        .forEach(leaf -> world.setLeaf(leaf, HealthConfig.DEFAULT, config, "base"));
    world.start("base", "writer", "parked", "resting");
    data.put("writer", "order");
    world.advance(ofSeconds(20));
    List<String> restored = List.of("base", "writer");
    restored.forEach(world.disks()::save);
    world.switchOff("resting");
    DataWorld.Outcome replaced = data.put("writer", "order", Ack.ONE, ofSeconds(5));
    world.advance(ofSeconds(10));
    assertTrue(replaced.acknowledged);
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "order");
    var latest = data.store("writer").writes(key);
    world.switchOff("parked");
    restored.forEach(world::kill);
    world.startFromSavedDisk("base");
    world.start("resting");
    world.advance(ofSeconds(5));
    world.switchOff("resting");
    world.startFromSavedDisk("writer");
    world.advance(Duration.ofMinutes(2));
    assertNotEquals(latest, data.store("base").writes(key));
    world.start("parked");
    data.awaitEqual();
    assertEquals(latest, data.store("base").writes(key));
  }

  @Test
  void aProblemLastsUntilTheStartsAreRetired() {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("a", "b");
    swarm.configure("a", builder -> builder.replicaRetention(Duration.ofMinutes(1)));
    swarm.start("a", "b");
    swarm.advance(ofSeconds(10));
    swarm.cutPower("b");
    var unused = swarm.node("a").overlay().raw().merge(new OverlaySnapshot(history(100, 102)));
    BooleanSupplier warns =
        () ->
            swarm.node("a").problems().stream()
                .anyMatch(problem -> problem.code().equals("unretired-starts"));
    swarm.advance(Duration.ofMinutes(5));
    assertTrue(warns.getAsBoolean());
    swarm.start("b");
    swarm.advance(Duration.ofMinutes(5));
    assertFalse(warns.getAsBoolean());
    assertEquals(200, swarm.node("b").overlay().snapshot().vector().size());
  }
}
