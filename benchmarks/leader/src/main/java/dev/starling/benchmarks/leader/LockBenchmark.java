package dev.starling.benchmarks.leader;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.client.FourLetterWordMain;

/**
 * Measures how long one client takes to lock and unlock. The arguments are the seconds of a sample,
 * the number of samples, and the seconds for which each row warms up. A fourth argument adds etcd.
 */
final class LockBenchmark {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  static final String COOKIE = "lock-benchmark";
  private static final int FIRST_HTTP_PORT = 18_080;
  private static final List<String> VOTERS = List.of("voter-1", "voter-2", "voter-3");

  /** That of ZooKeeper's sample settings. */
  private static final int TICK_MILLIS = 2_000;

  private static final int OTHERS = 20_000;

  /** So many of the other locks are taken or freed at once. */
  private static final int BATCH = 500;

  interface Step {
    void run() throws Exception;
  }

  /** What is measured, the steps before and after each sample, and one after each cycle. */
  record Row(String name, int threads, Step cycle, Step before, Step after, Step untimed) {
    Row(String name, int threads, Step cycle, Step before, Step after) {
      this(name, threads, cycle, before, after, () -> {});
    }

    Row(String name, Step cycle) {
      this(name, 1, cycle);
    }

    Row(String name, int threads, Step cycle) {
      this(name, threads, cycle, () -> {}, () -> {});
    }

    Row(String name, Step cycle, Step before, Step after) {
      this(name, 1, cycle, before, after);
    }

    /** Returns the time of each cycle in nanoseconds, sorted. */
    long[] sample(long seconds) throws Exception {
      before.run();
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      Callable<LongStream> cycles = () -> repeatUntil(end);
      ExecutorService pool = Executors.newFixedThreadPool(threads);
      LongStream nanos = LongStream.empty();
      List<Future<LongStream>> results = pool.invokeAll(Collections.nCopies(threads, cycles));
      pool.shutdown();
      for (Future<LongStream> each : results) {
        nanos = LongStream.concat(nanos, each.get());
      }
      after.run();
      return nanos.sorted().toArray();
    }

    private LongStream repeatUntil(long end) throws Exception {
      LongStream.Builder nanos = LongStream.builder();
      do {
        long begin = System.nanoTime();
        cycle.run();
        nanos.add(System.nanoTime() - begin);
        untimed.run();
      } while (System.nanoTime() - end < 0);
      return nanos.build();
    }
  }

  private LockBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    try (Swarm starling = startStarling(true);
        CuratorFramework curator = startCurator()) {
      List<Row> rows = new ArrayList<>(rows(starling, curator));
      if (arguments.length > 3) {
        rows.add(etcd());
      }
      measure(
          "lock and unlock",
          rows,
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
    }
    Processes.killAll();
  }

  private static List<Row> rows(Swarm starling, CuratorFramework curator) {
    NamedLock lock = starling.lock("lock");
    NamedLock limited = starling.lock("limited").atMost(Duration.ofHours(1));
    Step plain = () -> lock.acquire(PATIENCE).close();
    InterProcessMutex mutex = new InterProcessMutex(curator, "/lock");
    SharedMap<String, Long> map = starling.map("counters", String.class, Long.class);
    Bystander other = new Bystander(map);
    return List.of(
        new Row("Starling", plain),
        new Row("Starling, release stored first", () -> limited.acquire(PATIENCE).close()),
        new Row("Curator", () -> holding(mutex, () -> {})),
        new Row(
            "Starling, with a write",
            () -> {
              try (Lease ignored = lock.acquire(PATIENCE)) {
                map.put("n", map.get("n").orElse(0L) + 1);
              }
            }),
        new Row(
            "Starling, while another thread reads and writes",
            () -> holding(lock.asLock(), () -> {}),
            other::start,
            other::stop),
        new Row("Curator, with a write", () -> holding(mutex, () -> increment(curator))),
        new Row(
            "Starling, with 20,000 others taken",
            plain,
            () -> takeOthers(starling),
            () -> freeOthers(starling)));
  }

  /** A thread that changes an entry about every millisecond. */
  private static final class Bystander {
    private final SharedMap<String, Long> map;
    private volatile boolean runs;

    Bystander(SharedMap<String, Long> map) {
      this.map = map;
    }

    void start() {
      runs = true;
      new Thread(this::work).start();
    }

    private void work() {
      while (runs) {
        map.put("other", map.get("other").orElse(0L) + 1).toCompletableFuture().join();
        LockSupport.parkNanos(1_000_000);
      }
    }

    void stop() {
      runs = false;
    }
  }

  static void holding(Lock lock, Step work) throws Exception {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  static void holding(InterProcessMutex mutex, Step work) throws Exception {
    mutex.acquire();
    work.run();
    mutex.release();
  }

  private static void increment(CuratorFramework curator) throws Exception {
    long n = ByteBuffer.wrap(curator.getData().forPath("/n")).getLong();
    curator.setData().forPath("/n", ByteBuffer.allocate(Long.BYTES).putLong(n + 1).array());
  }

  private static void takeOthers(Swarm starling) {
    inBatches(
        Stream.generate(() -> "order-" + UUID.randomUUID()).limit(OTHERS).toList(),
        name ->
            starling
                .lock(name)
                .atLeast(Duration.ofHours(1))
                .acquireAsync(PATIENCE)
                .thenCompose(Lease::closeAsync));
  }

  private static void freeOthers(Swarm starling) {
    List<HeldLock> others = starling.locks().toCompletableFuture().join();
    if (others.size() != OTHERS) {
      throw new IllegalStateException(others.size() + " other locks were taken");
    }
    inBatches(others, other -> starling.lock(other.name()).forceRelease(other.token()));
  }

  private static <T> void inBatches(List<T> all, Function<T, CompletionStage<?>> request) {
    for (int from = 0; from < all.size(); from += BATCH) {
      all.subList(from, Math.min(from + BATCH, all.size())).stream()
          .map(request)
          .toList()
          .forEach(answer -> answer.toCompletableFuture().join());
    }
  }

  private static SwarmBuilder node(String id) {
    return Swarm.builder()
        .name(id + "@127.0.0.1")
        .cookie(COOKIE)
        .discovery(
            Epmd.hosts(VOTERS.stream().map(voter -> voter + "@127.0.0.1").toArray(String[]::new)))
        .quorum(Quorum.majorityOf(VOTERS.size()));
  }

  /** Runs a voter. The arguments are its name, and whether it has a disk. */
  static final class Voter {
    private Voter() {}

    public static void main(String[] arguments) throws InterruptedException {
      var _ = start(arguments[0], Boolean.parseBoolean(arguments[1]));
      Thread.currentThread().join();
    }

    static Swarm start(String name, boolean hasDisk) {
      SwarmBuilder node = node(name);
      if (hasDisk) {
        node.dataDirectory(Path.of(name));
      }
      return SwarmServer.builder(node::start).http(httpAddress(name)).start().swarm();
    }
  }

  static String httpAddress(String voter) {
    return "127.0.0.1:" + (FIRST_HTTP_PORT + VOTERS.indexOf(voter));
  }

  static Swarm startClient(String name) {
    return node(name).role(Role.OBSERVER).start();
  }

  static Swarm startStarling(boolean disks) throws Exception {
    for (String voter : VOTERS) {
      Processes.java(voter, Voter.class, List.of(voter, Boolean.toString(disks)));
    }
    return awaitVoters(startClient("client"), VOTERS.size());
  }

  /** Starts two voters, and then the third in this process. All have disks. */
  static Swarm startAsFollower() throws Exception {
    for (String voter : VOTERS.subList(0, 2)) {
      Processes.java(voter, Voter.class, List.of(voter, "true"));
    }
    awaitVoters(startClient("client"), 2).close();
    return awaitVoters(Voter.start(VOTERS.get(2), true), VOTERS.size());
  }

  /** Returns a node once it is ready, and knows the leader and so many voters. */
  static Swarm awaitVoters(Swarm client, int voters) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!client.readiness().isReady()
        || client.topology().commander().isEmpty()
        || client.topology().voters().seats().size() < voters) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("there are too few voters; see voter-*.log");
      }
      Thread.sleep(100);
    }
    return client;
  }

  static CuratorFramework startCurator() throws Exception {
    String leader = leaderOf(CuratorElection.startServers(TICK_MILLIS));
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(leader)
            .ensembleTracker(false)
            .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
            .build();
    client.start();
    // Otherwise the parent is a container, which ZooKeeper removes now and then.
    client.create().forPath("/lock");
    client.create().forPath("/n", new byte[Long.BYTES]);
    return client;
  }

  static String leaderOf(String zooKeepers) throws Exception {
    for (long end = System.nanoTime() + PATIENCE.toNanos(); System.nanoTime() - end < 0; ) {
      for (String server : zooKeepers.split(",", -1)) {
        int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
        try {
          if (FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr")
              .contains("Mode: leader")) {
            return server;
          }
        } catch (IOException _) {
          // Its JVM is still starting.
        }
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("ZooKeeper has no leader; see zookeeper.log");
  }

  private static Row etcd() throws Exception {
    String url = new EtcdElection().leaderUrl();
    Map<String, Long> ttl = Map.of("TTL", Duration.ofDays(1).toSeconds());
    String lease = EtcdElection.call(url, "lease/grant", ttl).join().path("ID").asString();
    Map<String, String> lock = Map.of("name", EtcdElection.base64("lock"), "lease", lease);
    return new Row(
        "etcd",
        () -> {
          String key = EtcdElection.call(url, "lock/lock", lock).join().path("key").asString();
          EtcdElection.call(url, "lock/unlock", Map.of("key", key)).join();
        });
  }

  /** The rows take turns, so that a change of the machine's speed concerns all of them. */
  static void measure(String title, List<Row> known, long seconds, int samples, long warmUpSeconds)
      throws Exception {
    Pattern wanted = Pattern.compile(System.getenv().getOrDefault("ROWS", ""));
    List<Row> rows = known.stream().filter(row -> wanted.matcher(row.name()).find()).toList();
    List<List<long[]>> results = new ArrayList<>();
    for (Row row : rows) {
      long[] unused = row.sample(warmUpSeconds);
      results.add(new ArrayList<>());
    }
    for (int sample = 0; sample < samples; sample++) {
      for (int i = 0; i < rows.size(); i++) {
        results.get(i).add(rows.get(i).sample(seconds));
      }
    }
    System.out.println(
        "| " + title + " | samples | per second | median, ms | 99th percentile, ms |");
    System.out.println("| --- | --- | --- | --- | --- |");
    for (int i = 0; i < rows.size(); i++) {
      List<long[]> all = results.get(i);
      double second = 1e9 * rows.get(i).threads();
      System.out.printf(
          Locale.ROOT,
          "| %s | %d | %s | %s | %s |%n",
          rows.get(i).name(),
          samples,
          spread("%.0f", all, nanos -> nanos.length * second / Arrays.stream(nanos).sum()),
          spread("%.2f", all, nanos -> nanos[nanos.length / 2] / 1e6),
          spread("%.2f", all, nanos -> nanos[(int) (nanos.length * 0.99)] / 1e6));
    }
    System.out.printf(
        Locale.ROOT,
        "%nload: %.1f%n",
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }

  private static String spread(
      String format, List<long[]> samples, ToDoubleFunction<long[]> figure) {
    return spread(format, samples.stream().mapToDouble(figure).toArray());
  }

  /** Returns the median of the samples, and their range. */
  static String spread(String format, double[] samples) {
    double[] sorted = Arrays.stream(samples).sorted().toArray();
    return String.format(
        Locale.ROOT,
        format + " (" + format + " to " + format + ")",
        sorted[sorted.length / 2],
        sorted[0],
        sorted[sorted.length - 1]);
  }
}
