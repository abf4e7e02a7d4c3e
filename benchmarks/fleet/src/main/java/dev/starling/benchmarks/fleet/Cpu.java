package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Measures and limits the processor time of a server. */
final class Cpu {
  private static final String DUTY_CYCLE =
      "while kill -STOP $0 && sleep $1 && kill -CONT $0 && sleep $2; do :; done 2>/dev/null";

  private Cpu() {}

  static double seconds(Process process) {
    return (double) process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  /** Returns the words that start a command on one core: the first one for 0, else the last. */
  static List<String> oneCore(int server) throws IOException {
    String[] allowed =
        Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(line -> line.startsWith("Cpus_allowed_list:"))
            .findFirst()
            .orElseThrow()
            .split("\\D+", -1);
    return List.of("taskset", "-c", allowed[server == 0 ? 1 : allowed.length - 1]);
  }

  /** From now until its end, a process runs only in that share of each tenth of a second. */
  static void limit(Process process, int percent) throws IOException {
    if (percent < 100) {
      new ProcessBuilder(
              "sh",
              "-c",
              DUTY_CYCLE,
              String.valueOf(process.pid()),
              String.valueOf((100 - percent) / 1e3),
              String.valueOf(percent / 1e3))
          .start();
    }
  }
}
