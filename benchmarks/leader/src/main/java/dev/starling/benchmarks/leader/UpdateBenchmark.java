package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;

/**
 * Measures atomic additions that are on a majority of three disks when they complete. The arguments
 * are the seconds of a sample, the number of samples, and the seconds for which each row warms up.
 */
final class UpdateBenchmark {
  private static final int KEYS = 1_000;
  private static final int THREADS = 24;

  /** One system's way to keep a number under each key. */
  private interface Numbers {
    void increment(int key) throws Exception;

    long get(int key) throws Exception;

    default void beforeSample() {}

    default void afterSample() {}
  }

  /** Counts the additions to a system, to check its numbers in the end. */
  private record Contender(String name, Numbers numbers, LongAdder added) {
    Contender(String name, Numbers numbers) {
      this(name, numbers, new LongAdder());
    }

    Row row(int keys, int threads) {
      return new Row(
          name + (keys == 1 ? ", one key, " : ", 1,000 keys, ") + "threads: " + threads,
          threads,
          () -> {
            numbers.increment(ThreadLocalRandom.current().nextInt(keys));
            added.increment();
          },
          numbers::beforeSample,
          numbers::afterSample);
    }

    void check() throws Exception {
      long sum = 0;
      for (int key = 0; key < KEYS; key++) {
        sum += numbers.get(key);
      }
      if (sum != added.sum()) {
        throw new IllegalStateException(name + " has " + sum + " of " + added + " additions");
      }
    }
  }

  private UpdateBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    try (Swarm starling = LockBenchmark.startStarling(true);
        CuratorFramework curator = LockBenchmark.startCurator();
        EtcdClient etcd = new EtcdClient(new EtcdElection().leaderUrl())) {
      Contender update = new Contender("Starling, `update`", new Update(starling, "updated"));
      Contender locking = new Contender("Curator, under a lock", new Curator(curator));
      Contender swapping = new Contender("etcd, compare-and-swap", new Etcd(etcd));
      Contender recipe = new Contender("Starling, under a lock", new Recipe(starling));
      Contender elixir = new Contender("Starling, from Elixir", new Elixir(starling));
      Contender nodes = new Contender("Starling, on three nodes", new Nodes(starling));
      List<Contender> all = List.of(update, elixir, locking, swapping, recipe, nodes);
      List<Row> rows = new ArrayList<>();
      Stream.of(update, elixir, locking, swapping).forEach(it -> rows.add(it.row(KEYS, THREADS)));
      Stream.of(nodes, swapping).forEach(it -> rows.add(it.row(1, THREADS)));
      Stream.of(update, recipe, locking, swapping).forEach(it -> rows.add(it.row(1, 1)));
      LockBenchmark.measure(
          "atomic addition",
          rows,
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
      for (Contender each : all) {
        each.check();
      }
    }
    Processes.killAll();
  }

  private record Update(SharedMap<Integer, Long> map) implements Numbers {
    Update(Swarm swarm, String name) {
      this(swarm.map(name, Integer.class, Long.class));
    }

    @Override
    public void increment(int key) {
      map.update(key, old -> old.orElse(0L) + 1);
    }

    @Override
    public long get(int key) {
      return map.get(key).orElse(0L);
    }
  }

  /** Two further nodes join for each sample, since they would get the writes of all rows, too. */
  private static final class Nodes implements Numbers {
    private final List<Swarm> nodes = new ArrayList<>();
    private List<Update> maps;
    private final AtomicInteger threads = new AtomicInteger();

    @SuppressWarnings("ThreadLocalUsage") // The threads end with each sample.
    private final ThreadLocal<Integer> number = ThreadLocal.withInitial(threads::getAndIncrement);

    Nodes(Swarm first) {
      maps = List.of(new Update(first, "hot"));
    }

    @Override
    public void beforeSample() {
      Stream.of("second", "third").map(LockBenchmark::startClient).forEach(nodes::add);
      maps = List.of(maps.get(0), new Update(nodes.get(0), "hot"), new Update(nodes.get(1), "hot"));
    }

    @Override
    public void afterSample() {
      nodes.forEach(Swarm::close);
      nodes.clear();
    }

    @Override
    public void increment(int key) {
      maps.get(number.get() % maps.size()).increment(key);
    }

    @Override
    public long get(int key) {
      return maps.get(0).map().getLatest(key).orElse(0L);
    }
  }

  private record Elixir(ElixirCallers callers, SharedMap<Integer, Long> map) implements Numbers {
    Elixir(Swarm swarm) throws IOException {
      this(
          new ElixirCallers(swarm.topology().commander().orElseThrow().node(), THREADS),
          swarm.map("elixir", Integer.class, Long.class));
    }

    @Override
    public void increment(int key) throws IOException {
      callers.call("add", "elixir", "" + key);
    }

    @Override
    public long get(int key) {
      return map.getLatest(key).orElse(0L);
    }
  }

  private record Recipe(SharedMap<Integer, Long> map, Lock lock) implements Numbers {
    Recipe(Swarm swarm) {
      this(swarm.map("locked", Integer.class, Long.class), swarm.lock("lock").asLock());
    }

    @Override
    public void increment(int key) throws Exception {
      LockBenchmark.holding(lock, () -> map.put(key, get(key) + 1).toCompletableFuture().join());
    }

    @Override
    public long get(int key) {
      return map.get(key).orElse(0L);
    }
  }

  private static final class Curator implements Numbers {
    private final CuratorFramework client;
    private final List<InterProcessMutex> locks = new ArrayList<>();

    Curator(CuratorFramework client) throws Exception {
      this.client = client;
      for (int key = 0; key < KEYS; key++) {
        client.create().forPath("/n" + key, new byte[Long.BYTES]);
        locks.add(new InterProcessMutex(client, client.create().forPath("/lock" + key)));
      }
    }

    @Override
    public void increment(int key) throws Exception {
      LockBenchmark.holding(
          locks.get(key),
          () ->
              client
                  .setData()
                  .forPath(
                      "/n" + key, ByteBuffer.allocate(Long.BYTES).putLong(get(key) + 1).array()));
    }

    @Override
    public long get(int key) throws Exception {
      return ByteBuffer.wrap(client.getData().forPath("/n" + key)).getLong();
    }
  }

  private record Etcd(EtcdClient client) implements Numbers {
    @Override
    public void increment(int key) {
      client.increment("n" + key);
    }

    @Override
    public long get(int key) {
      return client.get("n" + key);
    }
  }
}
