package dev.starling.app.cli.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BackgroundHandlerTest {
  private static final Formatter PLAIN =
      new Formatter() {
        @Override
        public String format(LogRecord entry) {
          return entry.getMessage() + "\n";
        }
      };

  @Test
  @Timeout(30)
  void stalledReaderDoesNotBlockLogging() throws Exception {
    PipedInputStream pipe = new PipedInputStream(16_384);
    PrintStream out = new PrintStream(new PipedOutputStream(pipe), true, StandardCharsets.UTF_8);
    BackgroundHandler handler = new BackgroundHandler(out, PLAIN);
    String filler = "x".repeat(1_000);
    int entries = 5_000;
    for (int i = 0; i < entries; i++) {
      handler.publish(new LogRecord(Level.INFO, i + " " + filler));
    }

    int read = 0;
    int missing = 0;
    BufferedReader reader = new BufferedReader(new InputStreamReader(pipe, StandardCharsets.UTF_8));
    while (read + missing < entries) {
      String line = reader.readLine();
      int number = Integer.parseInt(line.split(" ")[0]);
      if (line.contains("were dropped")) {
        // Entries are dropped twice if the buffer fills before the logging thread starts.
        missing += number;
      } else {
        assertEquals(read + missing, number);
        read++;
      }
    }
    assertEquals(entries, read + missing);
    assertTrue(read > 1_000, "a megabyte waits: " + read);
    assertTrue(missing > 0, "the rest is dropped");

    handler.publish(new LogRecord(Level.INFO, "again"));
    assertEquals("again", reader.readLine());
    handler.close();
  }
}
