package dev.starling.bucket4j;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TimeMeter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** The voters a, b and c, of which a leads, with buckets that refill in virtual time. */
abstract class SimulatedBuckets {
  static final List<String> NODES = List.of("a", "b", "c");

  final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  /** Runs whenever a bucket reads the clock. */
  Runnable onClock = () -> {};

  @BeforeEach
  void elect() {
    for (String node : NODES) {
      swarm.add(node);
    }
    for (String node : NODES) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
  }

  SwarmProxyManager.Builder builder(String node) {
    return SwarmProxyManager.builder(swarm.node(node), "limits")
        .clientClock(
            new TimeMeter() {
              @Override
              public long currentTimeNanos() {
                onClock.run();
                return swarm.elapsed().toNanos();
              }

              @Override
              public boolean isWallClockBased() {
                return true;
              }
            });
  }

  SharedMap<String, byte[]> stored(String node) {
    return swarm.node(node).map("limits", String.class, byte[].class);
  }

  static BucketConfiguration limit(long tokens, Duration period) {
    return BucketConfiguration.builder()
        .addLimit(limit -> limit.capacity(tokens).refillGreedy(tokens, period))
        .build();
  }

  void isolate(String node) {
    NODES.stream().filter(other -> !other.equals(node)).forEach(other -> swarm.cut(node, other));
  }
}
