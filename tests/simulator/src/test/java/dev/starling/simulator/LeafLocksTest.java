package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.testkit.world.FleetMode;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock carries its data to and from leaves that reach only some of the other nodes. */
@Tag("full")
class LeafLocksTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 200 : 4);

  private final SplittableRandom noise = new SplittableRandom(1);
  private int updates;

  /** Returns the bases with the commander first, which is the only base of {@code t0}. */
  private static List<String> addLeaves(Star star) {
    String commander = star.swarm.node("a").topology().commander().orElseThrow().node();
    List<String> bases =
        star.swarm.nodes().stream()
            .sorted(Comparator.comparing(node -> !node.equals(commander)))
            .toList();
    star.withLeaves(1, ofSeconds(30), List.of(commander))
        .withLeaves(1, ofSeconds(10), List.of(bases.get(1), commander))
        .start();
    return bases;
  }

  private void update(Star star, String node, int ballastBytes) throws InterruptedException {
    try (Lease lease = star.swarm.node(node).lock("n").acquire(ofSeconds(90))) {
      assertEquals(String.valueOf(updates), star.map(node).get("n").orElse("0"), node + lease);
      byte[] ballast = new byte[ballastBytes];
      noise.nextBytes(ballast);
      var unused = star.map(node).put("ballast", Base64.getEncoder().encodeToString(ballast));
      unused = star.map(node).put("n", String.valueOf(++updates));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void holderWaitsForWritesThatCrossTheSlowLinksOfTheCommander(boolean leafFirst)
      throws InterruptedException {
    Star star = new Star(Quorum.ONE, "a", "b", "c");
    List<String> bases = addLeaves(star);
    bases.subList(1, 3).forEach(base -> star.swarm.link(bases.get(0), base).rate(64_000));
    for (int i = 0; i < 6; i++) {
      boolean leaf = i % 2 == 0;
      update(star, leaf ? "t0" : bases.get(2), leaf == leafFirst ? 30_000 : 0);
    }
  }

  static LongStream seeds() {
    return LongStream.range(Seeds.FIRST, Seeds.FIRST + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noUpdateIsLostWhileLinksChangeAndLeavesRestart(long seed) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    Quorum quorum = seed % 2 == 0 ? Quorum.ONE : Quorum.majorityOf(3);
    Star star =
        new Star(
            quorum,
            FleetMode.of(seed),
            Arrays.copyOf("a b c d e".split(" "), random.nextInt(3, 6)));
    List<String> bases = addLeaves(star);
    for (int step = 0; step < 24; step++) {
      String base = bases.get(random.nextInt(1, bases.size()));
      String leaf = star.leaves.get(random.nextInt(2));
      star.swarm.link(bases.get(0), base).rate(random.nextInt(4) == 0 ? 5_000_000 : 128_000);
      if (random.nextInt(8) == 0) {
        update(star, base, 0); // The leaf has finished its release.
        star.swarm.kill(leaf);
        star.swarm.start(leaf);
      }
      update(star, random.nextBoolean() ? leaf : base, random.nextInt(3) * 10_000);
      star.swarm.advance(ofMillis(random.nextInt(200)));
    }
  }
}
