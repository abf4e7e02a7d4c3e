package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnPathTest {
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

    assertEquals(isDue, end.minus(left).isAfter(OwnPath.renewal(end.minus(lifetime), end)));
  }

  /** Each certificate is given as NAME AGE/LIFETIME in hours, the own one first. */
  @ParameterizedTest
  @CsvSource({
    "own 0.1/1; daily 19.5/24,",
    "own 0.5/1; daily 20.5/24,",
    "own 1/5; daily 20/24,",
    "own 1/24; weekly 139/168,",
    "own 0.1/1; daily 19.5/24; weekly 158/168,",
    "own 0.1/1; daily 19.5/24; root 1000/87600,",
    "own 0.1/1; daily 23/24, daily",
    "own 0.1/6; daily 19.5/24, daily",
    "own 3/2; daily 24.5/24, daily",
    "own 0.1/1; monthly 700/720, monthly",
    "own 0.1/1; yearly 8500/8760, yearly",
    "own 0.1/1; daily 1/24; root 87400/87600, root",
    "own 0.1/1; daily 19.5/24; root 87400/87600, root",
    "own 10/8760; yearly 8700/8760; root 87400/87600, yearly",
  })
  void namesAnAuthorityThatEndsButNoneThatIsRotated(String certificates, @Nullable String named) {
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    List<OwnPath.Dates> path = new ArrayList<>();
    for (String each : certificates.split("; ", -1)) {
      String[] words = each.split("[ /]", -1);
      Instant start = now.minus(hours(words[1]));
      path.add(new OwnPath.Dates(words[0], start, start, start.plus(hours(words[2]))));
    }

    String text = OwnPath.describeAuthority(path, now);

    assertEquals(named, text == null ? null : text.replaceAll(".*? authority (\\S+).*", "$1"));
  }

  private static Duration hours(String number) {
    return Duration.ofSeconds((long) (Double.parseDouble(number) * 3_600));
  }
}
