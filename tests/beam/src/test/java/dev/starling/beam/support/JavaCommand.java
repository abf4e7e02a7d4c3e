package dev.starling.beam.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Begins the commands of Java programs that tests start, with the class path of the tests.
 *
 * <p>Tests start hundreds of JVMs, and most of their processor time is for loading classes. All of
 * them therefore share a class archive, like those that {@code ./starling} starts. The first test
 * that needs it creates it. Without a packaged command line, as in an IDE, there is none.
 */
public final class JavaCommand {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final Duration BOUND = Duration.ofMinutes(5);
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The packaged command line. */
  private static final Optional<Path> JAR =
      Arrays.stream(CLASS_PATH.split(":"))
          .map(Path::of)
          .filter(entry -> entry.endsWith("starling-app.jar"))
          .filter(jar -> Files.isDirectory(jar.resolveSibling("lib")))
          .findFirst();

  private static final List<String> OPTIONS = options();

  private JavaCommand() {}

  /** Returns the command up to the class path. The name of the main class comes next. */
  public static List<String> with(String... options) {
    List<String> command = new ArrayList<>(OPTIONS);
    command.addAll(List.of(options));
    // An archive is valid if the class path begins with the jar for which it was created.
    String first = JAR.map(jar -> jar + ":").orElse("");
    command.addAll(List.of("-cp", first + CLASS_PATH));
    return command;
  }

  /** Like {@link #with}, for a main class in another folder. */
  static List<String> withClasses(Path folder) {
    List<String> command = with();
    int classPath = command.size() - 1;
    command.set(classPath, command.get(classPath) + ":" + folder);
    return command;
  }

  /** Returns the command of the demo, whose nodes use the same archive. */
  public static List<String> demo(String... options) {
    List<String> command = new ArrayList<>(OPTIONS);
    command.add("-Dstarling.jvm.flags=" + String.join("\n", OPTIONS.subList(1, OPTIONS.size())));
    command.addAll(
        JAR.map(jar -> List.of("-jar", jar.toString()))
            .orElse(List.of("-cp", CLASS_PATH, "dev.starling.app.Main")));
    command.add("demo");
    command.addAll(List.of(options));
    return command;
  }

  private static List<String> options() {
    List<String> options = new ArrayList<>();
    options.addAll(List.of(JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // Netty starts faster, and does not warn that the network of a test has no hardware address.
    options.addAll(
        List.of("-Dio.netty.jfr.enabled=false", "-Dio.netty.machineId=02:00:00:00:00:01"));
    JAR.flatMap(JavaCommand::archive)
        .ifPresent(archive -> {
          options.add("-XX:SharedArchiveFile=" + archive);
          // Hides the JVM's warnings about the archive.
          options.addAll(List.of("-Xlog:disable", "-Xlog:all=error:stderr"));
        });
    return List.copyOf(options);
  }

  /** Returns the class archive of all tests, or nothing if the JVM cannot create it. */
  private static Optional<Path> archive(Path jar) {
    Path archive = jar.resolveSibling("tests.jsa");
    try (FileChannel lock =
        FileChannel.open(
            jar.resolveSibling("tests.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      lock.lock();
      if (!Files.exists(archive)
          || Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(jar)) < 0) {
        Path created = jar.resolveSibling("tests.new");
        String script = Path.of("..", "..", "scripts", "class-archive.sh").toString();
        Command.run(new ProcessBuilder(script, JAVA, jar + "", created + ""), BOUND);
        Files.move(created, archive, StandardCopyOption.REPLACE_EXISTING);
      }
      return Optional.of(archive);
    } catch (IOException | AssertionError e) {
      System.err.println("tests take longer, because there is no class archive: " + e);
      return Optional.empty();
    }
  }
}
