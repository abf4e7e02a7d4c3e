package dev.starling.benchmarks.leader;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts and ends the processes of the benchmark. Their logs go to the working directory. */
final class Processes {
  private Processes() {}

  static Process start(String log, List<String> command) throws IOException {
    return new ProcessBuilder(command).redirectError(new File(log + ".log")).start();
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

  /** Kills all processes that this one has started, and waits for their end. */
  static void killAll() {
    List<ProcessHandle> children = ProcessHandle.current().children().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    children.forEach(child -> child.onExit().join());
  }
}
