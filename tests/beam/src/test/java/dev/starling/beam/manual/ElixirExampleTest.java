package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.Epmd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code examples/elixir-and-java} as its README says. */
@Tag("long")
class ElixirExampleTest {
  private static final Path EXAMPLE = Path.of("..", "..", "examples", "elixir-and-java");

  @Test
  void printsWhatItsReadmeShows(@TempDir Path build) throws IOException {
    try (Epmd epmd = Epmd.start()) {
      ProcessBuilder run = new ProcessBuilder(EXAMPLE.resolve("run").toString());
      run.environment().put("ERL_EPMD_PORT", Integer.toString(epmd.port()));
      run.environment().put("MIX_BUILD_PATH", build.toString());
      String output = Command.run(run, Duration.ofMinutes(10));
      assertEquals(story(Files.readString(EXAMPLE.resolve("README.md"))), story(output), output);
    }
  }

  /** Returns the lines of each program. The output of two processes has no common order. */
  private static List<List<String>> story(String text) {
    return Stream.of("java: ", "elixir: ")
        .map(program -> text.lines().filter(line -> line.startsWith(program)).toList())
        .toList();
  }
}
