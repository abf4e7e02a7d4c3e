package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ProcessOutput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of {@code docs/guides/messages.md}. */
@Tag("full")
class MessagesPageTest {
  @TempDir private Path folder;

  @Test
  void theProgramPrintsWhatThePageShows() throws Exception {
    List<DocumentedCode> blocks = DocumentedCode.of("guides/messages.md");
    DocumentedProgram program = DocumentedProgram.compile("Messages", blocks.get(0).code(), folder);
    List<String> expected = blocks.get(1).code().lines().toList();
    try (Epmd epmd = Epmd.start()) {
      Process process = program.start(epmd.port());
      try {
        ProcessOutput output = ProcessOutput.of(process);
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), output::text);
        assertEquals(0, process.exitValue(), output::text);
        Await.until(
            "the documented lines in their order",
            Duration.ofSeconds(30),
            () -> output.text().lines().filter(expected::contains).toList().equals(expected));
      } finally {
        process.destroyForcibly().onExit().join();
      }
    }
  }
}
