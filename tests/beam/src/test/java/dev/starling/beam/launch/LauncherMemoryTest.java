package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.beam.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the launcher sets for the JIT compilers of a node, and for the memory that they free. */
@Tag("full")
class LauncherMemoryTest {
  private static final String VARIABLE = "MALLOC_MMAP_THRESHOLD_";

  @ParameterizedTest
  @CsvSource({"node, , 30000", "node, 131072, 131072", "nodes, , unset"})
  void setsTheThresholdForNodesUnlessTheUserHas(
      String command, String given, String expected, @TempDir Path folder) throws IOException {
    assertEquals(expected, launch(folder, command, VARIABLE, given, "${" + VARIABLE + "-unset}"));
  }

  @ParameterizedTest
  @CsvSource({
    "node, JAVA_OPTS, , true",
    "nodes, JAVA_OPTS, , false",
    "node, JAVA_OPTS, -Xmx1g -XX:-TieredCompilation, false",
    "node, JAVA_OPTS, -XX:-TieredCompilation -XX:+TieredCompilation, true",
    "node, JAVA_TOOL_OPTIONS, -XX:-TieredCompilation, false",
    "sim, JDK_JAVA_OPTIONS, -XX:-TieredCompilation, false"
  })
  void passesTheCompilerCommandsIfThereIsAQuickCompiler(
      String command, String variable, String given, boolean expected, @TempDir Path folder)
      throws IOException {
    String arguments = launch(folder, command, variable, given, "\"$@\"");
    assertEquals(expected, arguments.contains("/handshakes.jvmopts"), arguments);
    assertFalse(Files.readString(Path.of("../../deploy/node.jvmopts")).contains("CompileCommand"));
  }

  /** Returns what a stand-in for Java prints for {@code words}. */
  private static String launch(
      Path folder, String command, String variable, String given, String words) throws IOException {
    Path java = folder.resolve("java");
    Files.writeString(java, "#!/bin/sh\necho " + words + "\n");
    String script = "chmod +x \"$1\" && . ../../deploy/launch.sh && launch \"$@\"";
    ProcessBuilder launcher =
        new ProcessBuilder(
            "bash", "-c", script, "test", java.toString(), "jar", "archive", command);
    launcher.environment().compute(variable, (name, inherited) -> given);
    return Command.run(launcher, Duration.ofMinutes(1)).strip();
  }
}
