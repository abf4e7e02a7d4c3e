package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command line in a process with 64 MB of heap and a home folder of its own. */
final class SmallJvm implements AutoCloseable {
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Process process;
  private final Path output;

  /**
   * @param prefix the command that starts the JVM; may be empty
   */
  SmallJvm(Path home, List<String> prefix, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "-Xmx64m",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), "dev.starling.app.Main"));
    command.addAll(List.of(arguments));
    output = Files.createTempFile(home, "output", null);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("HOME", home.toString());
    process = builder.start();
  }

  /** Starts a node alone, on free ports of loopback. */
  static SmallJvm node(Path home, List<String> prefix) throws IOException {
    String options =
        "node --name=a@127.0.0.1 --strategy=none --discovery-grace=100ms --http=127.0.0.1:0 --epmd=none --dist-port=";
    return new SmallJvm(home, prefix, (options + Ports.free()).split(" ", -1));
  }

  /** Waits for the line that a starting node prints for this key, and returns its value. */
  String fact(String key) throws IOException, InterruptedException {
    Pattern line = Pattern.compile("(?m)^" + key + " +(\\S+)\n");
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      Matcher found = line.matcher(output());
      if (found.find()) {
        return found.group(1);
      }
      assertTrue(!process.waitFor(10, TimeUnit.MILLISECONDS) && System.nanoTime() < end, output());
    }
  }

  OutputStream input() {
    return process.getOutputStream();
  }

  String output() throws IOException {
    return Files.readString(output);
  }

  int exitCode() throws IOException, InterruptedException {
    assertTrue(process.waitFor(PATIENCE_NANOS, TimeUnit.NANOSECONDS), output());
    return process.exitValue();
  }

  void stop() throws IOException, InterruptedException {
    process.destroy();
    var unused = exitCode();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
