package dev.starling.beam.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * A Java program of the documentation, compiled as a user would.
 *
 * @param name the name of its class
 * @param folder contains its source and classes, and is its working and home directory
 */
public record DocumentedProgram(String name, Path folder) {
  /**
   * Number of lines that a job writes, one each second, until all nodes have a vote. A swarm of
   * three cannot replace its leader earlier.
   */
  public static final int LINES_UNTIL_ALL_VOTE = 12;

  /** The default cookie of each program. */
  public static final String COOKIE = "demo";

  private static final String LOGGING = "logging.properties";
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  public static DocumentedProgram compile(String name, String source, Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve(name + ".java"), source);
    int compiled =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", CLASS_PATH, "-d", folder + "", file + "");
    assertEquals(0, compiled, name + " compiles");
    Files.writeString(
        folder.resolve(LOGGING),
        "handlers=java.util.logging.ConsoleHandler\ndev.starling.changes.level=WARNING\n");
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve(".erlang.cookie"), COOKIE),
        PosixFilePermissions.fromString("rw-------"));
    return new DocumentedProgram(name, folder);
  }

  /**
   * Starts a process that runs the program, with its warnings and errors in its standard output.
   */
  public Process start(int epmdPort, String... arguments) throws IOException {
    List<String> command = JavaCommand.withClasses(folder);
    command.add("-Djava.util.logging.config.file=" + folder.resolve(LOGGING));
    command.add(name);
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    builder.environment().put("HOME", folder.toString());
    return builder.start();
  }
}
