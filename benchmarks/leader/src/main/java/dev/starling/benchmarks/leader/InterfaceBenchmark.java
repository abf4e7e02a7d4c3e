package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures the atomic calls of a voter that does not lead, through each interface, on small and
 * large values and maps. The arguments are those of {@link UpdateBenchmark}.
 */
final class InterfaceBenchmark {
  private static final int THREADS = 24;
  private static final int FOLDER_KEYS = 10;
  private static final int OWNED_KEYS = 1_000;

  /** A map of texts. */
  private record Data(String map, int keys, int bytes) {
    static String key(int number) {
      return prefix(number / FOLDER_KEYS) + number % FOLDER_KEYS;
    }

    static String prefix(int folder) {
      return "f" + folder + "-";
    }

    void fill(Swarm swarm) {
      SharedMap<String, String> texts = Calls.texts(swarm, map);
      for (int i = 1; i <= keys; i++) {
        CompletionStage<Void> written = texts.put(key(i - 1), Calls.newText(bytes));
        if (i % 1_000 == 0) {
          written.toCompletableFuture().join();
        }
      }
    }

    String title(String work, String through) {
      return work + ", " + through + ", " + keys + " keys of " + bytes + " B";
    }

    List<Row> rows(String through, Calls calls) {
      return List.of(
          new Row(
              title("update", through), THREADS, () -> calls.update(map, key(below(keys)), bytes)),
          new Row(
              title("transaction", through),
              THREADS,
              () -> {
                int one = below(keys);
                calls.swap(map, key(one), key((one + 1 + below(keys - 1)) % keys));
              }),
          new Row(
              title("owned entry", through),
              THREADS,
              () -> calls.own(map, "owned-" + below(OWNED_KEYS), bytes)),
          new Row(
              title("sync and listing", through),
              THREADS,
              () -> calls.list(map, prefix(below(keys / FOLDER_KEYS)), FOLDER_KEYS)));
    }

    Row row(EtcdClient etcd) {
      return new Row(
          title("update", "etcd"),
          THREADS,
          () -> etcd.replace(map + key(below(keys)), _ -> Calls.newText(bytes)));
    }
  }

  private InterfaceBenchmark() {}

  private static int below(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    System.setProperty("http.maxConnections", "" + THREADS);
    try (Swarm voter = LockBenchmark.startAsFollower();
        EtcdClient etcd = new EtcdClient(new EtcdElection().leaderUrl())) {
      String name = voter.self().name();
      Map<String, Calls> interfaces = new LinkedHashMap<>();
      interfaces.put("Java", new Calls.Blocking(voter, Calls.session(voter, "blocking")));
      interfaces.put("async", new Calls.Async(voter, Calls.session(voter, "async")));
      interfaces.put("HTTP", Calls.Http.at(LockBenchmark.httpAddress(name.split("@", -1)[0])));
      interfaces.put("Elixir", new Calls.Elixir(new ElixirCallers(name, THREADS)));
      List<Row> rows = new ArrayList<>();
      for (Data data :
          List.of(
              new Data("small", 1_000, 16),
              new Data("wide", 1_000, 8_000),
              new Data("long", 500_000, 16))) {
        data.fill(voter);
        interfaces.forEach((through, calls) -> rows.addAll(data.rows(through, calls)));
        if (data.keys() == 1_000) {
          rows.add(data.row(etcd));
        }
      }
      LockBenchmark.measure(
          "calls of " + THREADS + " threads",
          rows,
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
    }
    Processes.killAll();
  }
}
