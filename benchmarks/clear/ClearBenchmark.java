import com.sun.management.OperatingSystemMXBean;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * Measures the processor time of a node while its map is cleared. The arguments are the launcher of
 * the command line, the number of entries, that of samples, and that of samples for warming up.
 */
final class ClearBenchmark {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private ClearBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    int entries = Integer.parseInt(arguments[1]);
    double[] byCommand = new double[Integer.parseInt(arguments[2])];
    double[] inProgram = new double[byCommand.length];
    try (Swarm swarm =
            Swarm.builder().name("a@127.0.0.1").cookie("benchmark").epmd(EpmdMode.NONE).start();
        SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start()) {
      SharedMap<String, Integer> map = swarm.map("sessions", String.class, Integer.class);
      ProcessBuilder command =
          new ProcessBuilder(
                  arguments[0], "map", "clear", map.name(), "--yes", "--url=" + server.url())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT);
      for (int sample = -Integer.parseInt(arguments[3]); sample < byCommand.length; sample++) {
        byCommand[Math.max(0, sample)] = micros(map, entries, () -> command.start().waitFor());
        inProgram[Math.max(0, sample)] = micros(map, entries, () -> clear(map));
      }
    }
    System.out.println("| cleared with | the node's processor time for an entry, microseconds |");
    System.out.println("| --- | --- |");
    double ratio = print("starling map clear", byCommand) / print("asMap().clear()", inProgram);
    System.out.printf(Locale.ROOT, "%nratio of the medians: %.2f%n", ratio);
  }

  /** The last removal completes after all earlier ones. */
  private static boolean clear(SharedMap<String, Integer> map) {
    map.asMap().clear();
    return map.remove("none").toCompletableFuture().join();
  }

  private static double micros(SharedMap<String, Integer> map, int entries, Callable<?> clear)
      throws Exception {
    for (int i = 1; i < entries; i++) {
      map.put("key-" + i, i);
    }
    map.put("key-0", 0).toCompletableFuture().join();
    System.gc();
    long startNanos = SYSTEM.getProcessCpuTime();
    clear.call();
    long nanos = SYSTEM.getProcessCpuTime() - startNanos;
    if (map.size() > 0) {
      throw new IllegalStateException(map.size() + " entries are left");
    }
    return nanos / 1e3 / entries;
  }

  /** Prints the median and the range, and returns the median. */
  private static double print(String method, double[] samples) {
    Arrays.sort(samples);
    double median = samples[samples.length / 2];
    System.out.printf(
        Locale.ROOT,
        "| `%s` | %.1f (%.1f-%.1f) |%n",
        method,
        median,
        samples[0],
        samples[samples.length - 1]);
    return median;
  }
}
