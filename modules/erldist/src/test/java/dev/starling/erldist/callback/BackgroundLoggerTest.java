package dev.starling.erldist.callback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class BackgroundLoggerTest {
  private final List<String> lines = new ArrayList<>();

  private final System.Logger output =
      new System.Logger() {
        @Override
        public String getName() {
          return "test";
        }

        @Override
        public boolean isLoggable(System.Logger.Level level) {
          return true;
        }

        @Override
        public void log(
            System.Logger.Level level, ResourceBundle bundle, String text, Throwable thrown) {
          lines.add(text);
        }

        @Override
        public void log(
            System.Logger.Level level, ResourceBundle bundle, String format, Object... parameters) {
          lines.add(format);
        }
      };

  @Test
  void replacesControlCharacters() {
    new BackgroundLogger(output, Runnable::run)
        .log(System.Logger.Level.INFO, "a\u001b[2J\u009b\u202e");
    assertEquals(List.of("a?[2J??"), lines);
  }

  @Test
  void losesEntriesInsteadOfThrowingWhenNoThreadCanBeStarted() {
    new BackgroundLogger(
            output,
            task -> {
              throw new OutOfMemoryError("unable to create native thread");
            })
        .log(System.Logger.Level.INFO, "first");
    assertEquals(List.of(), lines);

    new BackgroundLogger(output, Runnable::run).log(System.Logger.Level.INFO, "second");
    assertTrue(lines.get(0).contains("log entries were lost"), lines.toString());
    assertEquals("second", lines.get(1));
  }

  @Test
  void theLogOfTheJdkNamesTheCallerAsTheSource() throws InterruptedException {
    BlockingQueue<LogRecord> entries = new LinkedBlockingQueue<>();
    Logger jdk = Logger.getLogger("dev.starling.test.source");
    jdk.setLevel(Level.ALL);
    jdk.setFilter(entry -> !entries.add(entry));
    System.Logger log = BackgroundLogger.of(jdk.getName());

    log.log(System.Logger.Level.ERROR, "failed", new IllegalStateException());
    new RetryLog(log, "effect").failed("reason");

    for (Level level : List.of(Level.SEVERE, Level.WARNING)) {
      LogRecord entry = entries.poll(1, TimeUnit.MINUTES);
      assertEquals(level, entry.getLevel());
      assertEquals(jdk.getName(), entry.getLoggerName());
      assertEquals(getClass().getName(), entry.getSourceClassName());
      assertEquals("theLogOfTheJdkNamesTheCallerAsTheSource", entry.getSourceMethodName());
    }
  }
}
