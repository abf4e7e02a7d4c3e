package dev.starling.testkit.leaves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code examples/fleet}, and compares its output with its README. */
@Tag("full")
class FleetExampleTest {
  private static final Path EXAMPLE = Path.of("..", "..", "examples", "fleet");
  private static final Pattern LINE = Pattern.compile("(?m)^ *\\d+\\.\\d s  (.*)$");

  @Test
  void tellsTheStoryOfItsReadme(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("output");
    Process fleet =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                EXAMPLE.resolve("Fleet.java").toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(fleet.waitFor(5, TimeUnit.MINUTES));
    } finally {
      fleet.destroyForcibly();
    }

    String output = Files.readString(log);
    List<String> expected = story(Files.readString(EXAMPLE.resolve("README.md")));
    assertEquals(0, fleet.exitValue(), output);
    assertFalse(expected.isEmpty());
    assertEquals(expected, story(output), output);
  }

  /** Leaves out the figures and the order, which each change of a protocol moves a little. */
  private static List<String> story(String text) {
    return LINE.matcher(text)
        .results()
        .map(line -> line.group(1).replaceAll("[\\d.]+", "N"))
        .sorted()
        .toList();
  }
}
