package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.benchmarks.leader.LockBenchmark.Step;
import dev.starling.core.api.Ack;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Measures writes that are on a majority of three disks when they complete. The arguments are the
 * seconds of a sample, the number of samples, and the seconds for which each row warms up.
 */
final class DurableBenchmark {
  private static final int KEYS = 1_000;
  private static final String FILLER = "x".repeat(90);

  private DurableBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    try (Swarm starling = LockBenchmark.startStarling(true);
        EtcdClient etcd = new EtcdClient(new EtcdElection().leaderUrl())) {
      SharedMap<String, String> map =
          starling.map("values", String.class, String.class).withAck(Ack.MAJORITY);
      Step majority = puts((key, value) -> map.put(key, value).toCompletableFuture().join());
      List<Row> rows = new ArrayList<>();
      for (int threads : List.of(1, 8)) {
        String suffix = threads == 1 ? ", 1 thread" : ", " + threads + " threads";
        rows.add(new Row("Starling, majority write" + suffix, threads, majority));
        rows.add(new Row("etcd, put" + suffix, threads, puts(etcd::put)));
      }
      LockBenchmark.measure(
          "on a majority of disks",
          rows,
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
    }
    Processes.killAll();
  }

  /** Each put has the next key, and a new value of 100 bytes. */
  private static Step puts(BiConsumer<String, String> put) {
    AtomicLong count = new AtomicLong(1_000_000_000);
    return () -> {
      long number = count.incrementAndGet();
      put.accept("key-" + number % KEYS, FILLER + number);
    };
  }
}
