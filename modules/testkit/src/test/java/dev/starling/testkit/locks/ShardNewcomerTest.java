package dev.starling.testkit.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Subscription;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shards keep running until a new participant has the data to take them. */
@Tag("slow")
class ShardNewcomerTest extends ThreeVoters {
  private static final int COUNT = 4;

  private final SplittableRandom random = new SplittableRandom(1);

  private Subscription join(String node) {
    return swarm.node(node).shards("g", COUNT).whileOwner((shard, term) -> {});
  }

  private int owned(String node) {
    return swarm.node(node).shards("g", COUNT).owned().size();
  }

  /** Writes what the link of c needs several seconds for. */
  private void writeBulk() {
    swarm.link("c").rate(1_000_000);
    for (int i = 0; i < 50; i++) {
      byte[] bytes = new byte[10_000];
      random.nextBytes(bytes);
      var unused = swarm.node("a").map("bulk", Integer.class, byte[].class).put(i, bytes);
    }
    swarm.advance(ofSeconds(1));
  }

  private void assertShortPause() {
    assertEquals(COUNT, owned("a"));
    int pauseMillis = 0;
    for (int millis = 0; millis < 90_000 && owned("c") < COUNT / 2; millis += 10) {
      swarm.advance(ofMillis(10));
      pauseMillis += owned("a") + owned("c") < COUNT ? 10 : 0;
    }
    assertEquals(COUNT / 2, owned("c"));
    assertTrue(pauseMillis < 1_000, "shards had no owner for " + pauseMillis + " ms");
  }

  @Test
  void aNodeThatStarts() {
    join("a");
    swarm.node("c").close();
    writeBulk();
    swarm.start("c");
    join("c");
    assertShortPause();
  }

  @Test
  void aNodeThatLags() {
    join("a");
    for (int round = 0; round < 2; round++) {
      writeBulk();
      Subscription task = join("c");
      assertShortPause();
      task.close();
      swarm.advance(ofSeconds(5));
    }
  }

  @Test
  void aNodeThatReturns() {
    join("a");
    join("c");
    swarm.advance(ofSeconds(1));
    for (int round = 0; round < 2; round++) {
      isolate("c");
      swarm.advance(ofSeconds(45));
      writeBulk();
      swarm.healAll();
      assertShortPause();
    }
  }

  @Test
  void nodesThatStartTogetherBeginEachShardOnce() {
    for (int seed = 1; seed <= 6; seed++) {
      assertEquals(0, repeatsAtFirstStart(seed), "seed " + seed);
    }
  }

  private static int repeatsAtFirstStart(int seed) {
    VirtualSwarm fresh = new VirtualSwarm(seed, true, Quorum.majorityOf(3));
    fresh.add("a", "b", "c");
    fresh.link("a", "b").roundTrip(ofMillis(80));
    fresh.link("a", "c").roundTrip(ofMillis(80));
    fresh.link("b", "c").roundTrip(ofMillis(80));
    fresh.start("a", "b", "c");
    AtomicInteger begun = new AtomicInteger();
    for (String node : fresh.nodes()) {
      fresh.node(node).shards("g", 12).whileOwner((shard, term) -> begun.incrementAndGet());
    }
    fresh.advance(ofSeconds(11));
    return begun.get() - 12;
  }

  @Test
  void theOnlyParticipantIsTheOwnerAtOnce() {
    writeBulk();
    join("c");
    assertEquals(Optional.of("c"), await(swarm.node("c").shards("g", COUNT).ownerOf("key")));
    assertTrue(swarm.advanceUntil(() -> owned("c") == COUNT, WAIT));
  }
}
