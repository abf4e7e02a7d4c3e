package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the trip of the vehicle in {@code examples/fleet}, beside real nodes. */
@Tag("full")
class PythonVehicleTest {
  private static final Path EXAMPLE = Path.of("..", "..", "examples", "fleet");
  private static final Duration BOUND = Duration.ofMinutes(5);

  @Test
  void printsWhatItsReadmeShows() throws IOException {
    ProcessBuilder lookUp = new ProcessBuilder("sh", "-c", "command -v python3");
    assumeTrue(Command.result(lookUp, BOUND).exitCode() == 0, "python3 is missing");
    ProcessBuilder trip =
        new ProcessBuilder("python3", "-B", "-u", EXAMPLE.resolve("trip.py").toString());
    trip.command().addAll(JavaCommand.with("-Xmx128m"));
    trip.command().add("dev.starling.app.Main");
    trip.environment().put("ERL_EPMD_PORT", Integer.toString(Ports.free()));

    String output = Command.run(trip, BOUND);

    assertFalse(story(output).isEmpty(), output);
    assertEquals(story(Files.readString(EXAMPLE.resolve("README.md"))), story(output), output);
  }

  private static List<String> story(String text) {
    return text.lines().filter(line -> line.matches("(base|truck): .*")).toList();
  }
}
