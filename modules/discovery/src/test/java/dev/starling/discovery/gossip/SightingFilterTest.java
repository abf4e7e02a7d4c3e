package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.discovery.gossip.SightingFilter.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SightingFilterTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final SightingFilter sightings = new SightingFilter(0);

  @Test
  void reportsANameAtMostOncePerSecond() {
    assertEquals(Verdict.REPORT, sightings.receive("a@h", 0));
    assertEquals(Verdict.TOO_SOON, sightings.receive("a@h", SECOND - 1));
    assertEquals(Verdict.REPORT, sightings.receive("a@h", SECOND));
    assertEquals(Verdict.TOO_SOON, sightings.receive("a@h", 2 * SECOND - 1));
    assertEquals(Verdict.REPORT, sightings.receive("b@h", 2 * SECOND - 1));
  }

  @Test
  void reportsARealNodeDuringAFloodOfForgedNames() {
    long now = flood(0, 100);
    assertEquals(Verdict.POSTPONED, sightings.receive("real@h", now));
    now = flood(now, 5_000);

    assertEquals(Verdict.REPORT, sightings.receive("real@h", now));
  }

  @Test
  void limitsTheReportsPerSecond() {
    int reports = 0;
    for (int i = 0; i < 10 * SightingFilter.MAX_NAMES; i++) {
      String name = "n" + i % SightingFilter.MAX_NAMES + "@h";
      reports += sightings.receive(name, i) == Verdict.REPORT ? 1 : 0;
    }

    assertEquals(SightingFilter.REPORTS_PER_SECOND, reports);
  }

  /** Receives a new name every millisecond. */
  private long flood(long nowNanos, int names) {
    long now = nowNanos;
    for (int i = 0; i < names; i++) {
      now += SECOND / 1_000;
      sightings.receive("invented" + now + "@h", now);
    }
    return now;
  }

  @Test
  void survivesAnOverflowOfTheClock() {
    long late = Long.MAX_VALUE - 1;
    assertEquals(Verdict.REPORT, sightings.receive("a@h", late));
    assertEquals(Verdict.TOO_SOON, sightings.receive("a@h", late + SECOND / 2));
    assertEquals(Verdict.REPORT, sightings.receive("a@h", late + SECOND));
  }
}
