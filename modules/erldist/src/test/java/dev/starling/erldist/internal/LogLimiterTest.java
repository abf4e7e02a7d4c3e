package dev.starling.erldist.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.contract.ConnectFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import org.junit.jupiter.api.Test;

class LogLimiterTest {
  private static final long INTERVAL = LogLimiter.INTERVAL.toNanos();

  private final List<String> lines = new ArrayList<>();
  private long now = Long.MAX_VALUE - INTERVAL / 2;

  private final LogLimiter log =
      new LogLimiter(
          new System.Logger() {
            @Override
            public String getName() {
              return "test";
            }

            @Override
            public boolean isLoggable(Level level) {
              return level != Level.DEBUG;
            }

            @Override
            public void log(Level level, ResourceBundle bundle, String message, Throwable thrown) {
              lines.add(level + " " + message);
            }

            @Override
            public void log(Level level, ResourceBundle bundle, String format, Object... values) {
              lines.add(level + " " + format);
            }
          },
          () -> now);

  @Test
  void logsOneLineOfEachKindPerInterval() {
    for (int i = 0; i < 1_000; i++) {
      log.log(ConnectFailure.TIMEOUT, System.Logger.Level.WARNING, "late " + i);
    }
    log.log(ConnectFailure.CLOSED, System.Logger.Level.INFO, "shut");
    assertEquals(List.of("WARNING late 0", "INFO shut"), lines);

    now += INTERVAL;
    log.log(ConnectFailure.TIMEOUT, System.Logger.Level.WARNING, "late again");
    log.log(ConnectFailure.CLOSED, System.Logger.Level.INFO, "shut again");
    assertEquals(
        List.of(
            "WARNING late 0",
            "INFO shut",
            "WARNING late again (and 999 like it before)",
            "INFO shut again"),
        lines);
  }

  @Test
  void countsAllFailuresAndLogsOnePerInterval() {
    for (int i = 0; i < 3; i++) {
      log.logFailure("first", new IllegalStateException());
      log.logFailure("second", new IllegalStateException());
      now += INTERVAL;
    }
    assertEquals(6, log.failureCount());
    assertEquals(
        List.of(
            "WARNING first (1 failures so far)",
            "WARNING first (3 failures so far)",
            "WARNING first (5 failures so far)"),
        lines);
  }

  @Test
  void disabledLevelsDoNotCount() {
    log.log(ConnectFailure.TIMEOUT, System.Logger.Level.DEBUG, "quiet");
    log.log(ConnectFailure.TIMEOUT, System.Logger.Level.WARNING, "loud");
    assertEquals(List.of("WARNING loud"), lines);
  }
}
