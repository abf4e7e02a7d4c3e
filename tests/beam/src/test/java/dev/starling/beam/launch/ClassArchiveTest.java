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
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The launcher hides the messages of a JVM that refuses its class archive. So only this test shows
 * whether the archive, or the ahead-of-time cache of JDK 24 and later, fits the options of a node.
 */
class ClassArchiveTest {
  private static final Duration BOUND = Duration.ofMinutes(5);
  private static final Path JDKS = Path.of("/usr/lib/jvm");
  private static final Path JAR = Path.of("../../app/target/starling-app.jar").toAbsolutePath();
  private static final String RELEASE = "JAVA_VERSION=\"";
  private static final int OLDEST_RELEASE = 17;

  /** Returns the JDK of the tests. The long form adds all others that are installed. */
  static Set<Path> jdks() throws IOException {
    Set<Path> homes = new TreeSet<>(Set.of(Path.of(System.getProperty("java.home")).toRealPath()));
    if (Boolean.getBoolean("starling.long") && Files.isDirectory(JDKS)) {
      try (Stream<Path> installed = Files.list(JDKS)) {
        for (Path home : installed.toList()) {
          if (isSupported(home)) {
            homes.add(home.toRealPath());
          }
        }
      }
    }
    return homes;
  }

  private static boolean isSupported(Path home) throws IOException {
    Path release = home.resolve("release");
    return Files.exists(release)
        && Files.readAllLines(release).stream()
            .filter(line -> line.startsWith(RELEASE))
            .map(line -> line.substring(RELEASE.length()).replaceFirst("\\D.*", ""))
            .anyMatch(feature -> Integer.parseInt(feature) >= OLDEST_RELEASE);
  }

  @ParameterizedTest
  @MethodSource("jdks")
  @Tag("long")
  void aNodeLoadsItsClassesFromTheArchive(Path jdk, @TempDir Path folder) throws IOException {
    String java = jdk.resolve("bin/java").toString();
    String archive = folder.resolve("classes.jsa").toString();
    Path log = folder.resolve("classes.log");
    Command.run(
        new ProcessBuilder("../../scripts/class-archive.sh", java, JAR + "", archive), BOUND);

    String script = ". ../../deploy/launch.sh && launch \"$@\"";
    ProcessBuilder launcher =
        new ProcessBuilder("bash", "-c", script, "test", java, JAR + "", archive, "node", "--help");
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
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder training =
        new ProcessBuilder(
            java,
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
