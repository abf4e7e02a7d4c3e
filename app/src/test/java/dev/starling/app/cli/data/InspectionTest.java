package dev.starling.app.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.app.cli.text.ProgressLine;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class InspectionTest {
  @Test
  void showsItsProgressOnASlowFile() throws Exception {
    String entry = "{\"kind\":\"set\",\"name\":\"s\",\"key\":\"k\",\"value\":true}\n";
    byte[] backup = ("{\"backup\":1}\n" + entry.repeat(5) + "{\"entries\":5}\n").getBytes(UTF_8);
    StringWriter err = new StringWriter();
    AtomicLong seconds = new AtomicLong();
    ProgressLine progress =
        new ProgressLine(
            new PrintWriter(err), () -> TimeUnit.SECONDS.toNanos(seconds.getAndIncrement()));

    new Inspection(progress).readBackup(new ByteArrayInputStream(backup));

    assertEquals(
        List.of("reading: 2 entries", "reading: 4 entries"), err.toString().lines().toList());
  }
}
