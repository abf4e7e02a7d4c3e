package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.OverlayMessage;
import dev.starling.testkit.VirtualSwarm;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CommonDeltasTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final List<String> leaves = IntStream.range(0, 34).mapToObj(i -> "t" + i).toList();

  CommonDeltasTest() {
    swarm.add("a");
    for (String leaf : leaves) {
      swarm.add(leaf);
      swarm.configure(leaf, builder -> builder.leaf(true));
    }
    swarm.link("a", "t0").rate(64_000).roundTrip(ofMillis(200));
    swarm.link("a", "t1").rate(50_000_000).roundTrip(ofMillis(80));
    swarm.start("a");
    leaves.forEach(swarm::start);
    swarm.advance(ofSeconds(20));
  }

  @Test
  void onlyAFastLinkGetsALargeCommonDelta() {
    Map<String, Integer> mostEntries = new HashMap<>();
    worldOf(swarm)
        .requireProcess("a")
        .lose((to, message) -> {
          if (message instanceof OverlayMessage.Changes changes) {
            mostEntries.merge(to, changes.delta().entries().size(), Math::max);
          }
          return false;
        });
    SplittableRandom random = new SplittableRandom(1);
    byte[] picture = new byte[1_000];
    for (int round = 0; round < 4; round++) {
      for (String leaf : leaves.subList(2, 34)) {
        random.nextBytes(picture);
        var unused =
            swarm.node(leaf).map("pictures", String.class, byte[].class).put(leaf, picture);
      }
      swarm.advance(ofSeconds(10));
    }
    assertTrue(mostEntries.getOrDefault("t0", 99) <= 16, mostEntries::toString);
    assertTrue(mostEntries.getOrDefault("t1", 0) > 16, mostEntries::toString);
  }
}
