package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.simulator.scenario.Orchestrator;
import dev.starling.testkit.world.Shutdown;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An orchestrator replaces the three instances of a service without disks again and again, while
 * they write, count and let entries expire. Some crash, some are cloned, and now and then all are
 * lost and a backup is restored. With {@code -Dstarling.long=true} there are 1,000 generations.
 */
@Tag("full")
class GenerationsTest {
  private static final int GENERATIONS =
      Integer.getInteger("starling.generations", Boolean.getBoolean("starling.long") ? 1_000 : 20);
  private static final int COUNTERS = 4;
  private static final int KEYS = 16;

  private final long seed = Long.getLong("starling.seed", 1);
  private final SplittableRandom random = new SplittableRandom(seed);
  private final DataWorld swarm =
      new DataWorld(seed, OverlayConfig.DEFAULT, Quorum.majorityOf(3), false);
  private final Orchestrator orchestrator =
      new Orchestrator(swarm.world, random.split(), false, process -> {});
  private final long[] counts = new long[COUNTERS];
  private final Set<String> present = new HashSet<>();
  private final List<CausalStore<OverlayKey, Value.Dictionary>> backups = new ArrayList<>();

  /** Processes that ended without a handover. Each leaves at most one row in each counter. */
  private int crashed;

  /** Processes whose shares were packed on the other side of a partition. */
  private int cutOff;

  private int left;
  private long sessions;

  @Test
  void instancesThatLeaveTakeNoMemoryInCounters() {
    run(false);
    assertEquals(0, crashed);
  }

  @Test
  void countsStayExactThroughCrashesClonesAndRestores() {
    run(true);
    assertTrue(crashed > 0);
  }

  /** Each departed name stays in the version vector, which is no part of the store's memory. */
  @Test
  void manyDepartedWritersNeitherFillTheStoreNorStopReplication() {
    int writers = Boolean.getBoolean("starling.long") ? 100_000 : 21_000;
    Map<Replica, Long> departed = new HashMap<>();
    for (int i = 0; i < writers; i++) {
      departed.put(Replica.of("job-" + i + "@10.77.100.200", 1_700_000_000_000_000L + i), 1L);
    }
    OverlayConfig small = OverlayConfig.DEFAULT.withMemory(OverlayMemory.of(10_000));
    DataWorld old = new DataWorld(seed, small, Quorum.ONE, false);
    old.join("a");
    old.restore(
        "a",
        new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(VersionVector.of(departed))
            .toStore());

    old.join("late");
    old.put("late", "k");

    old.awaitEqual();
    assertTrue(old.has("a", "k"));
    assertEquals(writers + 1, old.store("late").vector().size());
    assertTrue(
        old.world.requireProcess("late").core().problems().all().stream()
            .anyMatch(problem -> problem.text().contains("--values-only")));
  }

  private void run(boolean accidents) {
    swarm.world.setForgetAfter(DataWorld.FORGET_AFTER);
    startThree();
    for (int generation = 1; generation <= GENERATIONS; generation++) {
      String fresh = orchestrator.start();
      work();
      orchestrator.awaitReady(List.of(fresh));
      changeKeys(fresh);
      if (accidents && generation % 5 == 0) {
        accident(generation / 5 % 4);
      }
      if (generation % 7 == 0) {
        restoreOldBackup();
      }
      stopEldest();
      if (generation % 20 == 0) {
        check(generation);
      }
    }
  }

  private void startThree() {
    orchestrator.awaitReady(
        List.of(orchestrator.start(), orchestrator.start(), orchestrator.start()));
  }

  private String any() {
    return orchestrator.instances().get(random.nextInt(orchestrator.instances().size()));
  }

  /** Every instance counts and writes an entry that expires, whether it is ready or not. */
  private void work() {
    for (String host : orchestrator.instances()) {
      count(host);
      OverlayKey key = new SharedKey(SharedKind.MAP, "sessions", "s" + sessions++).toOverlayKey();
      Value.Dictionary value = SharedEntry.expiring(Value.TRUE, Duration.ofSeconds(5)).toStored();
      swarm.input(host, (core, now) -> core.overlay().put(now, key.kind(), key.id(), value));
    }
    swarm.world.advance(Duration.ofMillis(random.nextInt(20)));
  }

  private void count(String host) {
    int counter = random.nextInt(COUNTERS);
    long amount = random.nextInt(-3, 10);
    swarm.count(host, "c" + counter, amount);
    counts[counter] += amount;
  }

  /** Writes or removes a key, on a node that has seen all earlier changes of it. */
  private void changeKeys(String host) {
    String id = "k" + random.nextInt(KEYS);
    assertEquals(present.contains(id), swarm.has(host, id), "a ready node has " + id);
    if (present.remove(id)) {
      swarm.input(host, (core, now) -> core.overlay().remove(now, OverlayKind.ENTITY, id));
    } else {
      swarm.put(host, id);
      present.add(id);
    }
    awaitAck(host, Ack.ALL);
  }

  private void awaitAck(String host, Ack ack) {
    DataWorld.Outcome outcome = new DataWorld.Outcome();
    swarm.input(
        host, (core, now) -> core.overlay().awaitAck(now, ack, DataWorld.PATIENCE, outcome));
    swarm.await("an outcome", outcome::isDone);
    assertTrue(outcome.acknowledged, () -> outcome.unknown + orchestrator.describe());
  }

  private void stopEldest() {
    while (orchestrator.instances().size() > 3) {
      work();
      Shutdown shutdown = orchestrator.terminate(orchestrator.instances().get(0));
      work();
      assertEquals(List.of(), orchestrator.await(List.of(shutdown)));
      left++;
    }
  }

  private void accident(int kind) {
    switch (kind) {
      case 0 -> loseAllAndRestore();
      case 1 -> cloneOne();
      case 2 -> crashOne();
      default -> cutOffAndTakeBack();
    }
  }

  private void crashOne() {
    String host = any();
    count(host);
    awaitAck(host, Ack.MAJORITY);
    orchestrator.kill(host);
    crashed++;
  }

  /** The clone counts before any member has met it, and is stopped once it is refused. */
  private void cloneOne() {
    String host = "clone" + sessions;
    String original = any();
    swarm.world.startClone(host, original);
    SimulatedProcess clone = swarm.world.requireProcess(host);
    Replica writer = Replica.of(clone.node(), clone.core().incarnation());
    swarm.count(host, "c0", 1_000);
    DataWorld.Outcome outcome = new DataWorld.Outcome();
    swarm.input(
        host, (core, now) -> core.overlay().awaitAck(now, Ack.ONE, DataWorld.PATIENCE, outcome));
    count(original);
    swarm.introduce(host);
    swarm.await("the refusal of the clone", () -> clone.core().peers().twinRefusal() != null);
    assertFalse(orchestrator.isReady(host));
    swarm.world.kill(host);
    crashed++;
    swarm.awaitMesh();
    swarm.world.advance(Duration.ofSeconds(1));
    swarm.awaitEqual();
    // Without an acknowledgement, the addition may have ended with the clone.
    boolean arrived = outcome.acknowledged || swarm.store(original).vector().get(writer) > 0;
    counts[0] += arrived ? 1_000 : 0;
  }

  /** An instance counts on behind a partition while the others forget it. */
  private void cutOffAndTakeBack() {
    String host = any();
    orchestrator.abandon(List.of(host), random.nextBoolean());
    count(host);
    swarm.world.advance(DataWorld.PACKED);
    count(host);
    work();
    orchestrator.takeBack();
    swarm.reunite();
    cutOff += orchestrator.instances().size();
  }

  private void loseAllAndRestore() {
    swarm.awaitEqual();
    CausalStore<OverlayKey, Value.Dictionary> backup = swarm.store(any());
    crashed += orchestrator.instances().size();
    orchestrator.instances().forEach(orchestrator::kill);
    startThree();
    work();
    swarm.restore(any(), backup);
    swarm.restore(any(), backup);
    swarm.awaitEqual();
  }

  /** An old backup of the same swarm changes nothing. */
  private void restoreOldBackup() {
    backups.add(swarm.store(any()));
    swarm.restore(any(), backups.get(random.nextInt(backups.size())));
  }

  private void check(int generation) {
    swarm.world.advance(crashed == 0 ? Duration.ofSeconds(25) : DataWorld.PACKED);
    swarm.awaitEqual();
    String where = "seed " + seed + ", generation " + generation;
    for (String host : orchestrator.instances()) {
      for (int i = 0; i < COUNTERS; i++) {
        assertEquals(counts[i], swarm.value(host, "c" + i), where);
      }
      assertEquals(present, swarm.overlay(host).snapshot().entities().keySet(), where);
      int entries = swarm.entries(host);
      assertTrue(entries <= present.size() + COUNTERS * 3, where + ": " + entries + " entries");
      // A process that leaves has up to two tallies.
      long rowBytes = swarm.rowBytes(host);
      assertTrue(
          rowBytes <= 32L * COUNTERS * (crashed + cutOff) + 2 * 8L * left,
          where + ": " + rowBytes + " bytes in rows");
      SimulatedProcess process = swarm.world.requireProcess(host);
      int listed = process.core().monitor().members().snapshot(process.now()).size();
      assertEquals(2, listed, where);
    }
    if (generation % 200 == 0 || generation == GENERATIONS) {
      var store = swarm.store(any());
      System.out.printf(
          "%s: %d crashed, %d entries, %,d bytes, %,d of them in rows, %d entries in the vector%n",
          where,
          crashed,
          store.size(),
          store.heapBytes(),
          swarm.rowBytes(orchestrator.instances().get(0)),
          store.vector().size());
    }
  }
}
