package dev.starling.app.cli.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class LoggingTest {
  private final Logging.OneLine format = new Logging.OneLine();

  @Test
  void writesOneLinePerEntry() {
    LogRecord entry = new LogRecord(Level.WARNING, "{0} is taken");
    entry.setLoggerName("dev.starling.epmd.LocalEpmd");
    entry.setParameters(new Object[] {"the port"});

    String line = format.format(entry);

    assertTrue(
        line.matches(
            "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}[+-]\\d\\d:\\d\\d WARNING LocalEpmd:"
                + " the port is taken\n"),
        line);
  }

  @Test
  void doesNotPassControlCharactersToTheTerminal() {
    LogRecord entry = new LogRecord(Level.INFO, "a\u001b[2J\u009b2J\nb\u202e");
    entry.setThrown(new IllegalStateException("c\u001b[2J"));

    String line = format.format(entry);

    assertTrue(line.contains("a\\u001b[2J\\u009b2J\\u000ab\\u202e\n"), line);
    assertTrue(line.contains("IllegalStateException: c\\u001b[2J\n\tat "), line);
  }

  @Test
  void writesStackTraces() {
    LogRecord entry = new LogRecord(Level.SEVERE, "oops");
    entry.setThrown(new IllegalStateException("why"));

    assertTrue(format.format(entry).contains("IllegalStateException: why\n\tat "));
  }
}
