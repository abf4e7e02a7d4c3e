package dev.starling.benchmarks.fleet;

import dev.starling.app.crypto.NativeCrypto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts and asks the process of one base. */
final class Base {
  static final String COOKIE = "reference-fleet";
  static final int PORT = 9_100;
  static final List<String> JDK_CRYPTO = List.of("-D" + NativeCrypto.PROPERTY + "=false");

  private final List<String> command = new ArrayList<>();
  private final Path log;
  private final Path folder;
  private Process process;

  Base(Path folder, int index, Options options) throws IOException {
    this.folder = folder;
    this.log = folder.resolve("base" + index + ".log");
    String deploy = System.getProperty("fleet.deploy");
    String javaOptions = System.getenv().getOrDefault("JAVA_OPTS", "");
    command.addAll(List.of("@" + deploy + "/node.jvmopts", "-Xms1g", "-Xmx1g"));
    if (!javaOptions.contains("-XX:-TieredCompilation")) {
      command.add("@" + deploy + "/handshakes.jvmopts");
    }
    // Runs side by side have the same process ids, and a warning about that would be an answer.
    command.add("-XX:-UsePerfData");
    Pattern.compile("\\s+")
        .splitAsStream(javaOptions)
        .filter(word -> !word.isEmpty())
        .forEach(command::add);
    command.addAll(
        List.of(
            "-Dfleet.certs=" + System.getProperty("fleet.certs"),
            "-Dfleet.native=" + System.getProperty("fleet.native"),
            "-cp",
            System.getProperty("java.class.path"),
            BaseProgram.class.getName(),
            String.valueOf(index),
            String.valueOf(options.bases()),
            String.valueOf(options.tls()),
            String.valueOf(options.register())));
    this.process = start(List.of(), List.of());
  }

  /** Starts a process, with these words before its command. */
  void launch(List<String> prefix) throws IOException {
    launch(prefix, List.of());
  }

  void launch(List<String> prefix, List<String> jvmOptions) throws IOException {
    process = start(prefix, jvmOptions);
  }

  private Process start(List<String> prefix, List<String> jvmOptions) throws IOException {
    List<String> java = List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    return new ProcessBuilder(
            Stream.of(prefix, java, jvmOptions, command).flatMap(List::stream).toList())
        .directory(folder.toFile())
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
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

  /** Returns the answer to a command of {@link BaseProgram}. */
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
    launch(List.of());
    awaitReady();
  }

  void awaitReady() {
    ask("ready");
  }
}
