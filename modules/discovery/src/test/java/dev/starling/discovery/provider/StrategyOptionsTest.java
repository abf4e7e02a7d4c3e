package dev.starling.discovery.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.discovery.Poller;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrategyOptionsTest {
  @ParameterizedTest
  @CsvSource({"500ms,500", "5s,5000", "1m,60000", "2h,7200000"})
  void parsesDurations(String text, long millis) {
    StrategyOptions options = new StrategyOptions(Map.of("poll-interval", text));
    assertEquals(Duration.ofMillis(millis), options.pollInterval());
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "0s", "-1s", "99ms", "25h", "5 x", "", "9999999999s"})
  void rejectsInvalidDurations(String text) {
    StrategyOptions options = new StrategyOptions(Map.of("poll-interval", text));
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, options::pollInterval);
    assertTrue(e.getMessage().startsWith("poll-interval is \"" + text + "\"; "), e.getMessage());
    assertTrue(e.getMessage().contains("100ms"), e.getMessage());
  }

  @Test
  void parsesFlags() {
    StrategyOptions options = new StrategyOptions(Map.of("yes", "true", "no", "false", "odd", "2"));
    assertTrue(options.flag("yes"));
    assertFalse(options.flag("no"));
    assertFalse(options.flag("absent"));
    assertNull(options.text("absent"));
    assertThrows(IllegalArgumentException.class, () -> options.flag("odd"));
    assertEquals(Poller.Timing.DEFAULT_INTERVAL, options.pollInterval());
  }
}
