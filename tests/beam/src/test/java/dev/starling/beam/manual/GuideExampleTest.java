package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.erldist.support.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code examples/guide}, and compares its output with its README. */
class GuideExampleTest {
  private static final Path EXAMPLE = Path.of("..", "..", "examples", "guide");

  @Test
  void printsWhatItsReadmeShows(@TempDir Path folder) throws Exception {
    String source = Files.readString(EXAMPLE.resolve("Guide.java"));
    Process guide = DocumentedProgram.compile("Guide", source, folder).start(Ports.free());
    try {
      ProcessOutput output = ProcessOutput.of(guide);
      assertTrue(guide.waitFor(2, TimeUnit.MINUTES), output::text);
      assertEquals(0, guide.exitValue(), output::text);
      Await.until(
          "the last line is read",
          Duration.ofSeconds(60),
          () -> output.text().contains("\nlink: "));
      assertEquals(story(Files.readString(EXAMPLE.resolve("README.md"))), story(output.text()));
    } finally {
      guide.destroyForcibly().onExit().join();
    }
  }

  /** Leaves out the log, and the quality of the link, which depends on the machine. */
  private static List<String> story(String text) {
    return text.lines()
        .filter(line -> line.matches("[a-z]+: .*"))
        .map(line -> line.replaceAll("EXCELLENT|GOOD|DEGRADED|POOR", "connected"))
        .toList();
  }
}
