package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Now;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which links get only every second ping. */
class JammedLinkTest {
  private static Now at(long millis) {
    return new Now(millis * 1_000_000, millis);
  }

  @ParameterizedTest
  @CsvSource({
    "a jammed radio, 400, 2000, false, true",
    "the same between voters, 400, 2000, true, false",
    "a radio whose queue has drained, 2000, 400, false, false",
    "a satellite, 600, 650, false, false",
    "a mobile link beside a download, 80, 2000, false, false"
  })
  void onlyAJammedNarrowLinkSkipsAPing(
      String link, long firstMillis, long lastMillis, boolean voters, boolean skips) {
    WatchSchedule schedule = new WatchSchedule("a", new Deadlines(HealthConfig.DEFAULT));
    MonitoredNode member = new MonitoredNode("b", 1, PeerKind.STARLING, at(0));
    member.pings.sent(1, at(10_000).nanos());
    member.pings.answered(1, at(10_000 + firstMillis).nanos());
    member.pings.sent(2, at(20_000).nanos());
    member.pings.answered(2, at(20_000 + lastMillis).nanos());
    member.pings.sent(3, at(30_000).nanos());

    assertEquals(skips, schedule.skipsPing(at(31_000), member, node -> voters), link);
    assertFalse(schedule.skipsPing(at(32_000), member, node -> false), "never two in a row");
  }
}
