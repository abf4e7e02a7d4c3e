package dev.starling.benchmarks.leader;

import com.sun.management.OperatingSystemMXBean;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedMap.Change;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Watch;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures the processor time from a write to a program's copy of the map. The arguments are the
 * seconds of a sample, the number of samples, and the seconds for which each row warms up.
 */
final class WatchBenchmark {
  private static final int KEYS = 1_000;
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /** The writer waits for the listener after each burst, so that a watch can combine no changes. */
  private record Row(String method, int burst) {
    /** Returns the microseconds for each change. */
    double sample(SharedMap<String, Long> map, long seconds) throws InterruptedException {
      Map<String, Long> copy = new ConcurrentHashMap<>();
      long first = System.nanoTime();
      Semaphore arrived = new Semaphore(0);
      Consumer<Change<String, Long>> listener =
          change -> {
            Long value = copy.compute(change.key(), (key, old) -> change.after());
            if (value != null && value >= first && (value - first + 1) % burst == 0) {
              arrived.release();
            }
          };
      Subscription subscription =
          method.equals("watch") ? loaded(map, listener) : map.subscribe(listener);
      long changes = 0;
      long startNanos = SYSTEM.getProcessCpuTime();
      while (System.nanoTime() - first < TimeUnit.SECONDS.toNanos(seconds)) {
        for (int i = 0; i < burst; i++, changes++) {
          map.put("key-" + changes % KEYS, first + changes);
        }
        arrived.acquire();
      }
      subscription.close();
      return (SYSTEM.getProcessCpuTime() - startNanos) / 1e3 / changes;
    }
  }

  private WatchBenchmark() {}

  private static Subscription loaded(
      SharedMap<String, Long> map, Consumer<Change<String, Long>> listener) {
    Watch watch = map.watch(listener);
    watch.loaded().toCompletableFuture().join();
    return watch;
  }

  public static void main(String[] arguments) throws InterruptedException {
    int samples = Integer.parseInt(arguments[1]);
    List<Row> rows =
        List.of(
            new Row("watch", KEYS),
            new Row("subscribe", KEYS),
            new Row("watch", 1),
            new Row("subscribe", 1));
    double[][] micros = new double[rows.size()][samples];
    try (Swarm swarm =
        Swarm.builder()
            .name("watcher@127.0.0.1")
            .cookie("watch-benchmark")
            .epmd(EpmdMode.NONE)
            .start()) {
      SharedMap<String, Long> map = swarm.map("numbers", String.class, Long.class);
      for (Row row : rows) {
        var unused = row.sample(map, Long.parseLong(arguments[2]));
      }
      for (int sample = 0; sample < samples; sample++) {
        for (int i = 0; i < rows.size(); i++) {
          micros[i][sample] = rows.get(i).sample(map, Long.parseLong(arguments[0]));
        }
      }
    }
    System.out.println(
        "| listener | changes in a burst | processor time of a change, microseconds |");
    System.out.println("| --- | --- | --- |");
    for (int i = 0; i < rows.size(); i++) {
      System.out.printf(
          Locale.ROOT,
          "| `%s` | %,d | %s |%n",
          rows.get(i).method(),
          rows.get(i).burst(),
          LockBenchmark.spread("%.1f", micros[i]));
    }
  }
}
