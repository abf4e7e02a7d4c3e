package dev.starling.benchmarks.leader;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures the first calls of a new process, on voters that have run for a while. The arguments are
 * the number of samples, and the seconds for which the voters and the warm caller warm up.
 */
final class ColdBenchmark {
  private static final int CALLS = 1_000;

  private ColdBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    int samples = Integer.parseInt(arguments[0]);
    double[] first = new double[samples];
    double[] cold = new double[samples];
    double[] warm = new double[samples];
    try (Swarm starling = LockBenchmark.startStarling(true)) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[1]));
      while (System.nanoTime() - end < 0) {
        var _ = millisOf(starling, CALLS);
      }
      for (int i = 0; i < samples; i++) {
        String[] millis = outputOf(Processes.java("new", New.class, List.of("new-" + i)));
        first[i] = Double.parseDouble(millis[0]);
        cold[i] = Double.parseDouble(millis[1]);
        warm[i] = millisOf(starling, CALLS);
      }
    }
    System.out.println("| updates of one thread | samples | ms |");
    System.out.println("| --- | --- | --- |");
    print("the first of a new process", first);
    print("its first 1,000", cold);
    print("1,000 of a warm process", warm);
    Processes.killAll();
  }

  private static String[] outputOf(Process caller) throws IOException {
    return new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        .split(" ", -1);
  }

  private static void print(String row, double[] millis) {
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %s |%n",
        row,
        millis.length,
        LockBenchmark.spread("%.0f", millis));
  }

  private static double millisOf(Swarm swarm, int calls) {
    long begin = System.nanoTime();
    SharedMap<Integer, Long> map = swarm.map("updated", Integer.class, Long.class);
    for (int key = 0; key < calls; key++) {
      map.update(key, old -> old.orElse(0L) + 1);
    }
    return (System.nanoTime() - begin) / 1e6;
  }

  /** Joins, and prints the times of its calls once it is ready. */
  static final class New {
    private New() {}

    public static void main(String[] arguments) throws InterruptedException {
      try (Swarm swarm = LockBenchmark.startClient(arguments[0])) {
        var _ = LockBenchmark.awaitVoters(swarm, 3);
        double first = millisOf(swarm, 1);
        System.out.print(first + " " + (first + millisOf(swarm, CALLS - 1)));
      }
    }
  }
}
