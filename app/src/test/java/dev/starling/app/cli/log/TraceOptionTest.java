package dev.starling.app.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class TraceOptionTest {
  @Test
  void aNameThatNoNodeCanHaveIsRefused() {
    StringWriter err = new StringWriter();
    assertEquals(
        2,
        Cli.commandLine(Map.of())
            .setErr(new PrintWriter(err))
            .execute("node", "--trace", "truck7"));
    assertTrue(err.toString().contains("the whole name of a node"), err.toString());
  }

  @Test
  void aLineIsNotLabeledWithTheEndOfAnAddress() {
    LogRecord entry = new LogRecord(Level.FINE, "text");
    entry.setLoggerName("dev.starling.trace.b@10.0.0.2");
    assertTrue(new Logging.OneLine().format(entry).endsWith(" trace: text\n"));
  }
}
