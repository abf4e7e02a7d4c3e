package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateWatchTest {
  @ParameterizedTest
  @CsvSource({
    "P3650D, P15D, false",
    "P3650D, P13D, true",
    "P10D, P3D, false",
    "P10D, P1D, true",
    "PT1H, -PT1H, true",
  })
  void noticeDependsOnTheLifetime(Duration lifetime, Duration left, boolean isDue) {
    Instant end = Instant.parse("2030-01-01T00:00:00Z");

    assertEquals(isDue, CertificateWatch.isDue(end.minus(lifetime), end, end.minus(left)));
  }
}
