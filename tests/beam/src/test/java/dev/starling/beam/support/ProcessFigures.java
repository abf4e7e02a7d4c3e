package dev.starling.beam.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The resources of a process, as reported by the operating system and its JVM.
 *
 * @param heapBytes in use after a full collection
 * @param residentBytes of memory
 * @param descriptors open
 */
public record ProcessFigures(long heapBytes, long residentBytes, int descriptors, int threads) {
  public static ProcessFigures of(Process process) throws IOException, InterruptedException {
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    jdk("jcmd", Long.toString(process.pid()), "GC.run");
    return new ProcessFigures(
        heapBytes(process),
        1_024 * statusNumber(proc, "VmRSS:"),
        descriptors(process),
        (int) statusNumber(proc, "Threads:"));
  }

  public static int descriptors(Process process) throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd"))) {
      return (int) open.count();
    }
  }

  static long statusNumber(Path proc, String field) throws IOException {
    return Files.readAllLines(proc.resolve("status")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  /** Returns the used heap. jstat lists the survivor spaces, eden and the old generation in KiB. */
  private static long heapBytes(Process process) throws IOException, InterruptedException {
    List<String> lines = jdk("jstat", "-gc", Long.toString(process.pid()));
    String[] names = lines.get(0).trim().split("\\s+");
    String[] values = lines.get(1).trim().split("\\s+");
    double kib = 0;
    for (int i = 0; i < names.length; i++) {
      if (List.of("S0U", "S1U", "EU", "OU").contains(names[i])) {
        kib += Double.parseDouble(values[i]);
      }
    }
    return (long) (1_024 * kib);
  }

  private static List<String> jdk(String tool, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", tool).toString());
    command.addAll(List.of(arguments));
    return Command.run(command.toArray(new String[0])).lines().toList();
  }

  @Override
  public String toString() {
    return String.format(
        "heap %.1f MB after GC, %.0f MB resident, %d descriptors, %d threads",
        heapBytes / 1e6, residentBytes / 1e6, descriptors, threads);
  }
}
