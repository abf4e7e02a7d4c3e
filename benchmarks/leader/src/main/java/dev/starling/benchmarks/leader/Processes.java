package dev.starling.benchmarks.leader;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Starts and ends the processes of the benchmark. Their logs go to the working directory. */
final class Processes {
  private static final Map<String, Process> BY_LOG = new HashMap<>();

  private Processes() {}

  static Process start(String log, List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectError(new File(log + ".log")).start();
    BY_LOG.put(log, process);
    return process;
  }

  /** All JVMs have the options of this one. */
  static Process java(String log, Class<?> main, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    return start(log, command);
  }

  static void kill(String log) {
    Objects.requireNonNull(BY_LOG.get(log), log).destroyForcibly();
  }

  /** Kills all processes, and deletes their data. The logs stay. */
  static void removeAll() throws IOException {
    killAll();
    try (Stream<Path> files = Files.walk(Path.of("."))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (file.getNameCount() > 2 || (file.getNameCount() == 2 && Files.isDirectory(file))) {
          Files.delete(file);
        }
      }
    }
  }

  /** Kills all processes that this one has started, and waits for their end. */
  static void killAll() {
    List<ProcessHandle> children = ProcessHandle.current().children().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    children.forEach(child -> child.onExit().join());
  }
}
