package dev.starling.benchmarks.leader;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.client.FourLetterWordMain;

/**
 * Measures how long one client takes to lock and unlock. The argument is the number of seconds of
 * the measurement.
 */
final class LockBenchmark {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final List<String> VOTERS = List.of("voter-1", "voter-2", "voter-3");

  /** That of ZooKeeper's sample settings. */
  private static final int TICK_MILLIS = 2_000;

  /** Four JVMs that share two cores compile for most of this time. */
  private static final long WARM_UP_SECONDS = 45;

  private interface Cycle {
    void run() throws Exception;
  }

  private final long seconds;

  private LockBenchmark(long seconds) {
    this.seconds = seconds;
  }

  public static void main(String[] arguments) throws Exception {
    LockBenchmark benchmark = new LockBenchmark(Long.parseLong(arguments[0]));
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    System.out.println("| lock and unlock | per second | median | 99th percentile | load |");
    System.out.println("| --- | --- | --- | --- | --- |");
    benchmark.starling();
    Processes.killAll();
    benchmark.curator();
    Processes.killAll();
    benchmark.etcd();
  }

  private static SwarmBuilder node(String id) {
    return Swarm.builder()
        .name(id + "@127.0.0.1")
        .cookie("lock-benchmark")
        .discovery(
            Epmd.hosts(VOTERS.stream().map(voter -> voter + "@127.0.0.1").toArray(String[]::new)))
        .quorum(Quorum.majorityOf(VOTERS.size()));
  }

  /** Runs a voter. The argument is its name. */
  static final class Voter {
    private Voter() {}

    public static void main(String[] arguments) throws InterruptedException {
      node(arguments[0]).dataDirectory(Path.of(arguments[0])).start();
      Thread.currentThread().join();
    }
  }

  private void starling() throws Exception {
    for (String voter : VOTERS) {
      Processes.java(voter, Voter.class, List.of(voter));
    }
    try (Swarm client = node("client").role(Role.OBSERVER).start()) {
      long end = System.nanoTime() + PATIENCE.toNanos();
      while (client.topology().commander().isEmpty()
          || client.topology().voters().seats().size() < VOTERS.size()) {
        if (System.nanoTime() - end > 0) {
          throw new IllegalStateException("there are no three voters; see voter-*.log");
        }
        Thread.sleep(100);
      }
      NamedLock lock = client.lock("lock");
      measure("Starling", () -> lock.acquire(PATIENCE).close());
    }
  }

  private void curator() throws Exception {
    String leader = leaderOf(CuratorElection.startServers(TICK_MILLIS));
    try (CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString(leader)
            .ensembleTracker(false)
            .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
            .build()) {
      client.start();
      // Otherwise the parent is a container, which ZooKeeper removes now and then.
      client.create().forPath("/lock");
      InterProcessMutex lock = new InterProcessMutex(client, "/lock");
      measure(
          "Curator",
          () -> {
            lock.acquire();
            lock.release();
          });
    }
  }

  private static String leaderOf(String zooKeepers) throws Exception {
    for (long end = System.nanoTime() + PATIENCE.toNanos(); System.nanoTime() - end < 0; ) {
      for (String server : zooKeepers.split(",", -1)) {
        int port = Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
        if (FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr")
            .contains("Mode: leader")) {
          return server;
        }
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("ZooKeeper has no leader; see zookeeper.log");
  }

  private void etcd() throws Exception {
    String url = new EtcdElection().leaderUrl();
    Map<String, Long> ttl = Map.of("TTL", WARM_UP_SECONDS + seconds + PATIENCE.toSeconds());
    String lease = EtcdElection.call(url, "lease/grant", ttl).join().path("ID").asString();
    Map<String, String> lock = Map.of("name", EtcdElection.base64("lock"), "lease", lease);
    measure(
        "etcd",
        () -> {
          String key = EtcdElection.call(url, "lock/lock", lock).join().path("key").asString();
          EtcdElection.call(url, "lock/unlock", Map.of("key", key)).join();
        });
  }

  private void measure(String row, Cycle cycle) throws Exception {
    long[] unused = repeat(cycle, WARM_UP_SECONDS);
    long[] nanos = repeat(cycle, seconds);
    System.out.printf(
        Locale.ROOT,
        "| %s | %.0f | %.2f ms | %.2f ms | %.1f |%n",
        row,
        nanos.length * 1e9 / Arrays.stream(nanos).sum(),
        nanos[nanos.length / 2] / 1e6,
        nanos[(int) (nanos.length * 0.99)] / 1e6,
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }

  /** Returns the time of each cycle in nanoseconds, sorted. */
  private static long[] repeat(Cycle cycle, long seconds) throws Exception {
    LongStream.Builder nanos = LongStream.builder();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    do {
      long begin = System.nanoTime();
      cycle.run();
      nanos.add(System.nanoTime() - begin);
    } while (System.nanoTime() - end < 0);
    return nanos.build().sorted().toArray();
  }
}
