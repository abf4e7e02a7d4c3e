package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * In each round, a writer resets a key that another node keeps updating, and makes a burst of plain
 * writes and atomic calls of a second key. A random fault hits them on their way.
 */
@Tag("full")
class OrderedWritesFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 200 : 12);
  private static final List<String> NODES = List.of("a", "b", "c", "d");
  private static final int ROUNDS = 6;

  /** A counter above this still has the additions from before its reset. */
  private static final int OLD = 1_000_000;

  private enum Fault {
    CRASH,
    LEAVE,
    PAUSE,
    ISOLATION,
    CUT_LINK,
    SLOW_LINK,
    STALLED_DISK;

    /** Returns whether a writer that it spares always finds a leader in time. */
    boolean leavesALeader() {
      return this == CRASH || this == LEAVE || this == SLOW_LINK;
    }
  }

  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  void resetsCountAndTheWritesOfANodeKeepTheirOrder() {
    List<String> failures = new ArrayList<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      try {
        new Scenario(seed).run();
      } catch (AssertionError | RuntimeException e) {
        failures.add("-Dstarling.firstSeed=" + seed + ": " + e);
      }
    }
    System.out.printf("plain writes of atomic keys: %,d seeds, %s%n", SEEDS, counts);
    assertEquals("", String.join("\n", failures));
    for (String kind : List.of("judged resets", "judged calls", "waits of over a second")) {
      assertTrue(SEEDS < 10 || counts.containsKey(kind), kind + " in " + counts);
    }
  }

  private void count(String kind) {
    counts.merge(kind, 1, Integer::sum);
  }

  private final class Scenario {
    private final SplittableRandom random;
    private final VirtualSwarm swarm;
    private final List<CompletableFuture<?>> writes = new ArrayList<>();
    private final List<String> misread = new ArrayList<>();
    private boolean adds;
    private int last;

    Scenario(long seed) {
      random = new SplittableRandom(seed);
      swarm = new VirtualSwarm(seed, true, Quorum.majorityOf(3));
      for (String node : NODES) {
        swarm.add(node);
        swarm.configure(node, it -> it.dataDirectory(Path.of("data")).lease(ofSeconds(2)));
        swarm.stepClock(node, ofMillis(random.nextInt(-20_000, 20_000)));
      }
    }

    void run() {
      try {
        swarm.start(NODES.toArray(String[]::new));
        swarm.advance(ofSeconds(15));
        for (int round = 0; round < ROUNDS; round++) {
          play("counter" + round, "burst" + round);
        }
      } finally {
        NODES.forEach(swarm::kill);
      }
    }

    private void play(String counter, String burst) {
      String leader = swarm.node("a").topology().commander().orElseThrow().node();
      String writer = anyBut("");
      String adder = anyBut(writer);
      String victim = List.of(leader, leader, writer, writer, anyBut("")).get(random.nextInt(5));
      String far = leader.equals(writer) ? anyBut(writer) : leader;
      String other = victim.equals(writer) ? far : writer;
      Fault fault = List.of(Fault.values()).get(random.nextInt(Fault.values().length));
      String what = "%s of %s; %s leads, %s writes".formatted(fault, victim, leader, writer);
      map(adder).putIfAbsent(counter, OLD);
      map(adder).putIfAbsent(burst, 0);
      adds = true;
      add(adder, counter);
      swarm.advance(ofMillis(random.nextInt(50, 100)));

      writes.clear();
      SharedMap<String, Integer> view = map(writer);
      note(random.nextBoolean() ? view.remove(counter) : view.put(counter, 0));
      writeBurst(writer, burst);
      swarm.advance(ofNanos(random.nextInt(12_000_000)));
      boolean ends = fault == Fault.CRASH || fault == Fault.LEAVE;
      boolean writerEnds = ends && victim.equals(writer);
      strike(fault, victim, other);
      if (!writerEnds && !(fault == Fault.PAUSE && victim.equals(writer))) {
        swarm.advance(ofMillis(random.nextInt(30)));
        writeBurst(writer, burst);
      }
      swarm.advance(ofMillis(300));
      adds = false;
      swarm.advance(ofSeconds(1));
      if (!writerEnds && !writes.getLast().isDone()) {
        count("waits of over a second");
      }
      swarm.advance(ofMillis(random.nextInt(12_000)));
      heal(victim, other, ends);

      assertEquals(List.of(), misread, what);
      NODES.forEach(node -> assertEquals(map("a").entries(), map(node).entries(), what));
      if (fault != Fault.CRASH || !writerEnds) {
        assertTrue(writes.stream().allMatch(it -> it.isDone()), what);
        assertTrue(writes.stream().noneMatch(it -> it.isCompletedExceptionally()), what);
        assertEquals(Optional.of(last), map("a").getLatest(burst), what);
      }
      if (fault.leavesALeader() && !writerEnds) {
        assertTrue(map("a").getLatest(counter).orElse(0) < OLD, what);
        count("judged resets");
      }
    }

    private void add(String node, String key) {
      if (adds && worldOf(swarm).process(node) != null) {
        var _ =
            map(node).async().update(key, old -> old.orElse(0) + 1).thenRun(() -> add(node, key));
      }
    }

    /** Each call that succeeds must have read the put before it. */
    private void writeBurst(String node, String key) {
      for (int left = random.nextInt(1, 5); left > 0; left--) {
        if (random.nextInt(3) == 0) {
          note(map(node).remove(key));
        }
        int value = ++last;
        note(map(node).put(key, value));
        assertEquals(Optional.of(value), map(node).get(key));
        if (random.nextInt(3) == 0) {
          var _ = map(node).async().getLatest(key).thenAccept(read -> judge(value, read));
        }
      }
    }

    /** A later write that has stayed plain overtakes the call, and may be a removal. */
    private void judge(int value, Optional<Integer> read) {
      count("judged calls");
      if (read.orElse(value) < value) {
        misread.add("a call after the put of " + value + " reads " + read);
      }
    }

    private void note(CompletionStage<?> write) {
      writes.add(write.toCompletableFuture());
    }

    private void strike(Fault fault, String victim, String other) {
      count(fault.name());
      switch (fault) {
        case CRASH -> swarm.kill(victim);
        case LEAVE -> swarm.node(victim).close();
        case PAUSE -> swarm.stop(victim);
        case ISOLATION ->
            NODES.stream().filter(it -> !it.equals(victim)).forEach(it -> swarm.cut(victim, it));
        case CUT_LINK -> swarm.cut(victim, other);
        case SLOW_LINK -> swarm.link(victim, other).roundTrip(ofMillis(random.nextInt(20, 300)));
        case STALLED_DISK ->
            worldOf(swarm).disks().stall(victim, ofMillis(random.nextInt(100, 3_000)));
      }
    }

    private void heal(String victim, String other, boolean hasEnded) {
      swarm.healAll();
      swarm.link(victim, other).roundTrip(ofMillis(2));
      if (hasEnded) {
        swarm.start(victim);
      }
      swarm.advance(ofSeconds(35));
    }

    private SharedMap<String, Integer> map(String node) {
      return swarm.node(node).map("m", String.class, Integer.class);
    }

    private String anyBut(String excluded) {
      List<String> others = NODES.stream().filter(node -> !node.equals(excluded)).toList();
      return others.get(random.nextInt(others.size()));
    }
  }
}
