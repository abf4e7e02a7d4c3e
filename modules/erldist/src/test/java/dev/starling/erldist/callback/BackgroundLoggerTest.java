package dev.starling.erldist.callback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.ResourceBundle;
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
        public boolean isLoggable(Level level) {
          return true;
        }

        @Override
        public void log(Level level, ResourceBundle bundle, String text, Throwable thrown) {
          lines.add(text);
        }

        @Override
        public void log(Level level, ResourceBundle bundle, String format, Object... parameters) {
          lines.add(format);
        }
      };

  @Test
  void replacesControlCharacters() {
    new BackgroundLogger(output, Runnable::run).log(System.Logger.Level.INFO, "a\u001b[2J\u009b");
    assertEquals(List.of("a?[2J?"), lines);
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
}
