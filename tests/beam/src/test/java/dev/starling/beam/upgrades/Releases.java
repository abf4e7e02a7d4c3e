package dev.starling.beam.upgrades;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a program of these tests with the present jars, or with those of the last release. */
final class Releases {
  private Releases() {}

  static ProcessBuilder java(boolean earlier, Class<?> program, String... arguments) {
    Path libraries = Path.of(System.getProperty("starling.previous")).resolveSibling("lib");
    String classPath =
        earlier
            ? libraries + "/*" + File.pathSeparator + Path.of("target", "test-classes")
            : System.getProperty("java.class.path");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(
                java, "-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", classPath, program.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
  }
}
