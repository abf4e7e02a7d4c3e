package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the creation of keys that are on a majority of three disks when it completes. The
 * arguments are those of {@link UpdateBenchmark}.
 */
final class ClaimBenchmark {
  private static final int THREADS = 24;
  private static final AtomicLong KEYS = new AtomicLong();

  /** Creates a key unless it exists. */
  interface Claim {
    boolean wins(String key) throws IOException;
  }

  private ClaimBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    System.setProperty("http.maxConnections", "" + THREADS);
    String gateway = new EtcdElection().leaderUrl();
    try (Swarm starling = LockBenchmark.startStarling(true);
        EtcdClient etcd = new EtcdClient(gateway)) {
      SharedMap<String, Integer> map = starling.map("claims", String.class, Integer.class);
      String leader = starling.topology().commander().orElseThrow().node().split("@", -1)[0];
      String claims = "http://" + LockBenchmark.httpAddress(leader) + "/api/v1/maps/claims/";
      LockBenchmark.measure(
          "claims",
          List.of(
              row("Starling, `putIfAbsent`, one thread", 1, k -> map.putIfAbsent(k, 1).isEmpty()),
              row("etcd, transaction, one thread", 1, key -> etcd.swap(key, 0, "1")),
              row("Starling, HTTP, 24 threads", THREADS, key -> put(claims + key)),
              row("etcd, JSON gateway, 24 threads", THREADS, key -> transact(gateway, key))),
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
    }
    Processes.killAll();
  }

  /** Returns a row that claims a new key in each cycle. */
  static Row row(String name, int threads, Claim claim) {
    return new Row(
        name,
        threads,
        () -> {
          if (!claim.wins("k" + KEYS.incrementAndGet())) {
            throw new IllegalStateException(name + " has not created a new key");
          }
        });
  }

  /** The entries expire, since the voters have small heaps. */
  private static boolean put(String url) throws IOException {
    return !HttpCall.of("PUT", url + "?ttlMs=5000", Map.of("If-None-Match", "*"), "1").isRefused();
  }

  private static boolean transact(String gateway, String key) throws IOException {
    String name = "\"key\":\"" + EtcdElection.base64(key) + "\"";
    String body =
        "{\"compare\":[{"
            + name
            + ",\"target\":\"CREATE\",\"createRevision\":0}],\"success\":[{\"requestPut\":{"
            + name
            + ",\"value\":\"MQ==\"}}]}";
    return HttpCall.post(gateway + "/v3/kv/txn", body).body().contains("\"succeeded\":true");
  }
}
