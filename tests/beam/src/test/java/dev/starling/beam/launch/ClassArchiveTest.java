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
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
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
  private static final String LAUNCH = ". ../../deploy/launch.sh && launch \"$@\"";
  private static final Pattern MACHINE_CODE = Pattern.compile("Loaded \\d+ AOT code entries");

  @Test
  @Tag("long")
  void aNodeLoadsItsClassesFromTheArchive(@TempDir Path folder) throws IOException {
    String archive = folder.resolve("classes.jsa").toString();
    Path log = folder.resolve("classes.log");
    Command.run(
        new ProcessBuilder("../../scripts/class-archive.sh", JAVA, JAR + "", archive), BOUND);

    ProcessBuilder launcher =
        new ProcessBuilder("bash", "-c", LAUNCH, "test", JAVA, JAR + "", archive, "node", "--help");
    launcher.environment().put("JAVA_OPTS", "-Xlog:class+load:file=" + log + ":none");
    Command.run(launcher, BOUND);

    assertEquals(
        List.of("dev.starling.app.Main source: shared objects file"),
        Files.readAllLines(log).stream()
            .filter(line -> line.startsWith("dev.starling.app.Main "))
            .toList());
  }

  /** JDK 25.0.3 would take the former with {@code -XX:AOTCache}, and the latter with any option. */
  @Test
  @Tag("full")
  void theLauncherTakesNeitherMachineCodeNorOutdatedClassesFromTheArchive(@TempDir Path folder)
      throws IOException {
    Path jar = folder.resolve("program.jar");
    String archive = folder.resolve("classes.jsa").toString();
    buildProgram(jar, "first build");
    Command.run(
        new ProcessBuilder("../../scripts/class-archive.sh", JAVA, jar + "", archive), BOUND);
    ProcessBuilder launcher =
        new ProcessBuilder("bash", "-c", LAUNCH, "test", JAVA, jar + "", archive, "node");
    launcher.environment().put("JAVA_OPTS", "-Xlog:class+load,aot+codecache*=debug");

    String first = Command.run(launcher, BOUND);
    assertTrue(first.contains("WarmUp source: shared objects file"), "the archive is used");
    assertTrue(first.contains("first build"), "the program has run");
    assertEquals(List.of(), first.lines().filter(MACHINE_CODE.asPredicate()).limit(1).toList());

    buildProgram(jar, "the second build");
    assertTrue(Command.run(launcher, BOUND).contains("the second build"), "the new code runs");
  }

  /** Its one class is both the training and the program. */
  private static void buildProgram(Path jar, String output) throws IOException {
    String classes = jar.resolveSibling("classes").toString();
    Path source =
        Files.writeString(
            jar.resolveSibling("WarmUp.java"),
            "package dev.starling.app; class WarmUp { void main() { IO.println(\"%s\"); } }"
                .formatted(output));
    runTool("javac", "-proc:none", "-cp", classes, "-d", classes, source + "");
    runTool("jar", "-cfe", jar + "", "dev.starling.app.WarmUp", "-C", classes, ".");
  }

  private static void runTool(String name, String... arguments) {
    assertEquals(
        0, ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments));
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
