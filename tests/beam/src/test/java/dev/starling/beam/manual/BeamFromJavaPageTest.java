package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ProcessOutput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of {@code docs/guides/beam-from-java.md} as one program, with a stock Elixir.
 */
@Tag("full")
class BeamFromJavaPageTest {
  /** The page shows the output of a line in a comment, behind the line or below it. */
  private static final Pattern PRINTED = Pattern.compile("(?:;|^) ?// (.*)$", Pattern.MULTILINE);

  private static final String PROGRAM =
      """
      import dev.starling.core.api.BeamAddress;
      import dev.starling.core.api.ElixirStruct;
      import dev.starling.core.api.Value;
      import dev.starling.swarm.Presence;
      import dev.starling.swarm.PubSub;
      import dev.starling.swarm.Swarm;
      import java.time.Duration;
      import java.time.LocalDate;
      import java.util.List;
      import java.util.Map;
      import java.util.concurrent.CompletableFuture;

      public class Example {
        public static void main(String[] args) throws Exception {
          %s
        }
      }
      """;

  @TempDir Path folder;

  @Test
  void theProgramPrintsWhatThePageShows() throws Exception {
    List<DocumentedCode> blocks = DocumentedCode.of("guides/beam-from-java.md");
    String code =
        blocks.stream()
            .filter(block -> block.language().equals("java"))
            .map(DocumentedCode::code)
            .collect(Collectors.joining());
    DocumentedProgram program =
        DocumentedProgram.compile("Example", PROGRAM.formatted(code), folder);

    List<String> expected = PRINTED.matcher(code).results().map(each -> each.group(1)).toList();
    assertTrue(expected.size() >= 5, "the page shows output");
    try (Epmd epmd = Epmd.start();
        Elixir elixir = Elixir.start("app@127.0.0.1", DocumentedProgram.COOKIE, epmd.port())) {
      elixir.eval(blocks.get(0).code());
      Process process = program.start(epmd.port());
      try {
        ProcessOutput output = ProcessOutput.of(process);
        for (String line : expected) {
          Await.until(
              "prints " + line + "; output:\n" + output.text(),
              Duration.ofSeconds(60),
              () -> output.text().lines().anyMatch(line::equals));
        }
      } finally {
        process.destroyForcibly().onExit().join();
      }
    }
  }
}
