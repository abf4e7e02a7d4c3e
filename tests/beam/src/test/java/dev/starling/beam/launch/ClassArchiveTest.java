package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Command;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher hides the messages of a JVM that refuses its class archive. So only this test shows
 * whether the archive fits the options of a node.
 */
class ClassArchiveTest {
  private static final Duration BOUND = Duration.ofMinutes(5);
  private static final Path JAR = Path.of("../../app/target/starling-app.jar").toAbsolutePath();
  private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java") + "";

  @Test
  @Tag("long")
  void aNodeLoadsItsClassesFromTheArchive(@TempDir Path folder) throws IOException {
    String archive = folder.resolve("classes.jsa").toString();
    Path log = folder.resolve("classes.log");
    Command.run(
        new ProcessBuilder("../../scripts/class-archive.sh", JAVA, JAR + "", archive), BOUND);

    String script = ". ../../deploy/launch.sh && launch \"$@\"";
    ProcessBuilder launcher =
        new ProcessBuilder("bash", "-c", script, "test", JAVA, JAR + "", archive, "node", "--help");
    launcher.environment().put("JAVA_OPTS", "-Xlog:class+load:file=" + log + ":none");
    Command.run(launcher, BOUND);

    assertEquals(
        List.of("dev.starling.app.Main source: shared objects file"),
        Files.readAllLines(log).stream()
            .filter(line -> line.startsWith("dev.starling.app.Main "))
            .toList());
  }

  @Test
  @Tag("long")
  void theTrainingLoadsTheClassesOfAVehicle(@TempDir Path folder) throws IOException {
    Path list = folder.resolve("classes");
    ProcessBuilder training =
        new ProcessBuilder(
            JAVA,
            "-XX:TieredStopAtLevel=1",
            "-XX:DumpLoadedClassList=" + list,
            "-cp",
            JAR + "",
            "dev.starling.app.WarmUp");
    training.environment().put("HOME", folder.toString());
    training.environment().put("ERL_EPMD_PORT", Integer.toString(Ports.free()));
    Command.run(training, BOUND);

    String classes = Files.readString(list);
    for (String name : List.of("ssl/Finished", "journal/FileReader", "outbox/Reception")) {
      assertTrue(classes.contains(name), name);
    }
  }
}
