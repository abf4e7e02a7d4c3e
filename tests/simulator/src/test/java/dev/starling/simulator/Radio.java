package dev.starling.simulator;

import dev.starling.testkit.world.Bottleneck;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.List;

/** A link of 64 kbit/s with a round trip of 200 ms. */
final class Radio {
  private Radio() {}

  /** Puts all traffic of a host on such a link. */
  static void connect(World world, String host) {
    for (Bottleneck way :
        List.of(world.bottlenecks().uplink(host), world.bottlenecks().downlink(host))) {
      way.setRate(64_000);
      way.setDelay(Duration.ofMillis(100));
    }
  }
}
