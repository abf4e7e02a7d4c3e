package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PingSlotsTest {
  private static final int NEIGHBORS = 8;
  private static final int SECONDS = 10;

  private final MonitorBench bench = new MonitorBench(HealthConfig.DEFAULT, 0);

  @Test
  void aNodeOfALargeSwarmPingsItsFewNeighborsTogether() {
    for (int i = 0; i < NEIGHBORS; i++) {
      bench.join("neighbor" + i, Duration.ofMillis(1));
      bench.advance(Duration.ofMillis(110));
    }
    for (int i = 0; i < 100; i++) {
      MemberRecord record =
          new MemberRecord("distant" + i, 1, 1, 1, null, LongList.EMPTY, LongList.EMPTY, false);
      bench.monitor.indirect().handlePath(bench.now(), record, "neighbor0", bench.now().nanos());
    }
    bench.advance(Duration.ofSeconds(2));
    bench.pings.clear();

    bench.advance(Duration.ofSeconds(SECONDS));

    assertEquals(NEIGHBORS * SECONDS, bench.pings.size());
    long moments = bench.pings.stream().map(MonitorBench.Ping::atNanos).distinct().count();
    assertTrue(moments <= 2 * SECONDS, moments + " moments");
  }
}
