package dev.starling.journal;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs main classes that use a journal in child JVMs. */
final class Children {
  /** The exit code and the output of a child. */
  record Result(int exitCode, String output) {}

  private Children() {}

  /**
   * Returns a command that runs a main class of the tests.
   *
   * @param prefix the command that starts the JVM, such as {@code setpriv}; may be empty
   */
  static ProcessBuilder command(List<String> prefix, Class<?> main, Path directory) {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
    command.add(classPathOf(Journal.class) + File.pathSeparator + classPathOf(Children.class));
    command.addAll(List.of(main.getName(), directory.toString()));
    return new ProcessBuilder(command).redirectErrorStream(true);
  }

  static Result run(ProcessBuilder command) throws Exception {
    Process process = command.start();
    try {
      String output = new String(process.getInputStream().readAllBytes());
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        throw new AssertionError("the child does not end: " + output);
      }
      return new Result(process.exitValue(), output);
    } finally {
      process.destroyForcibly();
    }
  }

  private static String classPathOf(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    } catch (URISyntaxException e) {
      throw new AssertionError(e);
    }
  }
}
