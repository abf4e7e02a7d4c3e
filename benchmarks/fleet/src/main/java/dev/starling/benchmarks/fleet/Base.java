package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Starts and asks the process of one base. */
final class Base {
  static final String COOKIE = "reference-fleet";
  static final int PORT = 9_100;

  private final ProcessBuilder command;
  private Process process;

  Base(Path folder, int index, Options options) throws IOException {
    this.command =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + System.getProperty("fleet.jvmopts"),
                "-Xms1g",
                "-Xmx1g",
                "-cp",
                System.getProperty("java.class.path"),
                BaseProgram.class.getName(),
                String.valueOf(index),
                String.valueOf(options.bases()),
                String.valueOf(options.tls()))
            .directory(folder.toFile())
            .redirectError(
                ProcessBuilder.Redirect.appendTo(folder.resolve("base" + index + ".log").toFile()));
    this.process = command.start();
  }

  static String host(int index) {
    return "127.0.0." + (index + 1);
  }

  static String name(int index) {
    return "base@" + host(index);
  }

  Process process() {
    return process;
  }

  /** Returns the answer to a command of {@link BaseProgram}. It answers once it is ready. */
  long ask(String line) {
    try {
      process.outputWriter().append(line).append('\n').flush();
      String answer = process.inputReader().readLine();
      if (answer == null) {
        throw new IOException("a base has ended; see its log");
      }
      return Long.parseLong(answer);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void stop() throws IOException, InterruptedException {
    process.getOutputStream().close();
    if (!process.waitFor(2, TimeUnit.MINUTES) || process.exitValue() != 0) {
      throw new IOException("a base does not stop cleanly; see its log");
    }
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Returns when the new process is ready. */
  void startAgain() throws IOException {
    process = command.start();
    ask("probe");
  }
}
