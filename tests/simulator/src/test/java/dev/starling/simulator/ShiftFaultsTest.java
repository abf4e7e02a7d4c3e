package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Leaves work in shifts, so that one is always off, and another is parked for most of the time. The
 * bases forget absent ones and retire starts, lose power or their disks, and return from old
 * copies. The test's own record of confirmed writes and removals says what all nodes must have in
 * the end.
 */
@Tag("full")
class ShiftFaultsTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_000 : 8);
  private static final List<String> SHIFTS = List.of("t0", "t1", "t2");
  private static final String PARKED = "t3";
  private static final OverlayConfig CONFIG =
      OverlayConfig.DEFAULT
          .withIntervals(ofMillis(200), ofSeconds(2))
          .withReplicaRetention(ofSeconds(4));

  static LongStream seeds() {
    return LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noWriteIsLostAndNoRemovedOneReturns(long seed) {
    new Run(seed).play();
  }

  private static final class Run {
    private final SplittableRandom random;
    private final DataWorld data;
    private final World world;
    private final List<String> bases;
    private final boolean endsWithShortContact;
    private final Set<String> written = new TreeSet<>();
    private final Set<String> removed = new TreeSet<>();

    Run(long seed) {
      random = new SplittableRandom(seed);
      data = new DataWorld(seed, CONFIG, Quorum.ONE, true);
      world = data.world;
      endsWithShortContact = seed % 4 >= 2;
      bases = seed % 2 == 0 ? List.of("a") : List.of("a", "b");
      world.setForgetAfter(ofSeconds(1));
      bases.forEach(world::add);
      world.setStaticHosts(bases);
      bases.forEach(world::start);
      for (String leaf : List.of("t0", "t1", "t2", PARKED)) {
        world.add(leaf);
        world.setLeaf(leaf, HealthConfig.DEFAULT, CONFIG, bases.toArray(String[]::new));
      }
      // Vectors are short, become short by retirement, or stay long.
      data.restore("a", AgedFleetTest.history(List.of(0, 25, 66).get((int) (seed % 3)), 6));
    }

    void play() {
      world.start("t0", "t1", PARKED);
      Replica first = Replica.of("t0", world.requireProcess("t0").core().incarnation());
      work(2);
      bases.forEach(world.disks()::save);
      if (endsWithShortContact) {
        passBy();
      } else {
        world.leave(PARKED);
      }
      for (int shift = 0; shift < 6; shift++) {
        work(1 + random.nextInt(4));
        endShift(SHIFTS.get(shift % 3));
        world.start(SHIFTS.get((shift + 2) % 3));
        if (shift == 2) {
          data.await(
              "a retirement", () -> data.store("a").vector().get(first) == VersionVector.ALL);
        }
        disturb(bases.get(random.nextInt(bases.size())));
      }
      world.skip(Duration.ofDays(100));
      world.start(PARKED);
      work(2);
      world.healAll();
      data.awaitEqual();
      written.removeAll(removed);
      for (String node : data.running()) {
        assertEquals(
            written, new TreeSet<>(data.overlay(node).snapshot().entities().keySet()), node);
        assertEquals(
            0, data.overlay(node).divergences() + data.overlay(node).contradictions(), node);
      }
    }

    /** The leaf restarts with a backlog, and is switched off before its link has carried that. */
    private void passBy() {
      bases.forEach(base -> world.cut(base, PARKED));
      for (int i = 0; i < 40; i++) {
        String id = "e" + written.size();
        String text = random.longs(1_000).boxed().toList().toString();
        Value.Dictionary value = Value.map(Map.of("text", Value.of(text)));
        data.input(PARKED, (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, id, value));
        data.await("a write", () -> data.has(PARKED, id));
        written.add(id);
      }
      world.switchOff(PARKED);
      world.bottlenecks().uplink(PARKED).setRate(128_000);
      bases.forEach(base -> world.heal(base, PARKED));
      world.start(PARKED);
      work(2 + random.nextInt(6));
      world.switchOff(PARKED);
      world.bottlenecks().uplink(PARKED).setRate(100_000_000);
    }

    private void work(int steps) {
      for (int step = 0; step < steps; step++) {
        data.running().stream().filter(node -> !bases.contains(node)).forEach(this::change);
        world.advance(ofMillis(random.nextInt(3_000)));
      }
    }

    /** A change is visible to its writer once it is on the disk, which leaves do not lose here. */
    private void change(String leaf) {
      String id = "e" + written.size();
      data.put(leaf, id);
      data.await("a write", () -> data.has(leaf, id));
      written.add(id);
      String other = "e" + random.nextInt(written.size());
      if (random.nextBoolean() && data.has(leaf, other)) {
        data.input(leaf, (core, now) -> core.overlay().remove(now, OverlayKind.ENTITY, other));
        data.await("a removal", () -> !data.has(leaf, other));
        removed.add(other);
      }
    }

    private void endShift(String leaf) {
      switch (random.nextInt(3)) {
        case 0 -> world.leave(leaf);
        case 1 -> world.kill(leaf);
        default -> world.switchOff(leaf);
      }
    }

    private void disturb(String base) {
      switch (random.nextInt(7)) {
        case 0 -> world.cutPower(base);
        case 1 -> {
          world.kill(base);
          world.disks().lose(base);
        }
        case 2 -> {
          world.kill(base);
          world.startFromSavedDisk(base);
        }
        case 3 -> SHIFTS.forEach(leaf -> world.reset(base, leaf));
        default -> {}
      }
      world.start(base);
    }
  }
}
