package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@code ./test} finds out which packages it must install. */
class ToolchainScriptTest {
  @Test
  void anErlangApplicationNeedsCompiledModules(@TempDir Path libraries) throws IOException {
    Files.createDirectories(libraries.resolve("sources-1.0/src"));
    Files.createDirectories(libraries.resolve("emptied-1.0/ebin"));
    String script =
        """
        . ../../scripts/toolchain.sh
        for name in stdlib sources emptied absent; do ! has_erlang_application $name || echo $name; done
        """;
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", script);
    shell.environment().put("ERL_LIBS", libraries.toString());
    // Erlang adds a folder without ebin by itself only in its own installation.
    shell.environment().put("ERL_FLAGS", "-pa " + libraries.resolve("sources-1.0"));

    assertEquals("stdlib", Command.run(shell, Duration.ofMinutes(1)).strip());
  }
}
