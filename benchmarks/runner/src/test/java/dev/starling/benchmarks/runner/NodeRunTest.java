package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class NodeRunTest {
  @TempDir Path root;

  @Test
  void aNodeThatEndsFailsTheMeasurementWithItsExitCodeAndLog() throws IOException {
    String failure = failureOf("echo 'the port is in use' >&2; exit 3");

    assertTrue(failure.contains("exit code 3"), failure);
    assertTrue(failure.endsWith("the port is in use"), failure);
  }

  @Test
  void theLauncherGetsTheSelectedJdk() throws IOException {
    String failure = failureOf("echo \"$JAVA_HOME\" >&2");

    assertTrue(failure.endsWith("/opt/other jdk"), failure);
  }

  /** Runs the measurement with a shell script as the launcher, and returns the error message. */
  private String failureOf(String script) throws IOException {
    Path launcher = Files.writeString(root.resolve("starling"), "#!/bin/sh\n" + script);
    assertTrue(launcher.toFile().setExecutable(true));
    Commands commands =
        new Commands(root.resolve("benchmarks"), Path.of("/opt/other jdk/bin/java"));
    NodeRun.Starter starter = command -> Child.start(command, Map.of(), root.resolve("log"));
    return assertThrows(
            MeasurementException.class, () -> NodeRun.measure(commands, Duration.ZERO, starter))
        .getMessage();
  }
}
