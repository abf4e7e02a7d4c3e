package dev.starling.beam.launch;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the packaged command line on one JVM. Arguments of the type {@link Path} get the form that
 * this JVM expects.
 */
record Platform(String name, String java) {
  /** An emulated JVM is many times slower than a native one. */
  static final Duration BOUND = Duration.ofMinutes(5);

  static final Platform NATIVE =
      new Platform("native", System.getProperty("java.home") + "/bin/java");

  boolean isWindows() {
    return name.equals("windows");
  }

  /** Returns the system properties of the JVM, as lines of {@code name = value}. */
  String properties() {
    return Command.run(new ProcessBuilder(java, "-XshowSettings:properties", "-version"), BOUND);
  }

  Command.Result run(List<Object> arguments) {
    return Command.result(new ProcessBuilder(command(arguments)), BOUND);
  }

  StarlingProcess start(String node, int epmdPort, List<Object> arguments) throws IOException {
    return StarlingProcess.startCommand(command(arguments), node, epmdPort, BOUND);
  }

  private List<String> command(List<Object> arguments) {
    List<String> command = new ArrayList<>(List.of(java, "-Xmx192m", "-XX:TieredStopAtLevel=1"));
    command.add("@" + text(Path.of("../../deploy/node.jvmopts")));
    command.add("@" + text(Path.of("../../deploy/handshakes.jvmopts")));
    command.addAll(List.of("-jar", text(Path.of("../../app/target/starling-app.jar"))));
    for (Object argument : arguments) {
      command.add(argument instanceof Path path ? text(path) : argument.toString());
    }
    return command;
  }

  /** Wine shows the root of the file system as the drive Z. */
  private String text(Path path) {
    String absolute = path.toAbsolutePath().normalize().toString();
    return isWindows() ? "Z:" + absolute.replace('/', '\\') : absolute;
  }
}
