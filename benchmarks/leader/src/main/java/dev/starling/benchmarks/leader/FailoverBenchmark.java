package dev.starling.benchmarks.leader;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/**
 * Measures for how long three servers with default settings confirm no atomic write after their
 * leader is killed. Each sample has new servers. The arguments are the number of samples, and the
 * seconds for which the servers of each take writes before the kill.
 */
final class FailoverBenchmark {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The kill falls on a random point between two renewals. */
  private static final long LEAST_PAUSE_MILLIS = 3_000;

  private static final long MOST_PAUSE_MILLIS = 5_000;

  /** A server of etcd drops a write that it has passed to a dead leader, so clients repeat it. */
  private static final long ATTEMPT_MILLIS = 50;

  private FailoverBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    int samples = Integer.parseInt(arguments[0]);
    double[] starling = new double[samples];
    double[] etcd = new double[samples];
    double[] zooKeeper = new double[samples];
    Duration warmUp = Duration.ofSeconds(Long.parseLong(arguments[1]));
    for (int i = 0; i < samples; i++) {
      starling[i] = starlingMillis(warmUp);
      Processes.removeAll();
      etcd[i] = etcdMillis(warmUp);
      Processes.removeAll();
      zooKeeper[i] = zooKeeperMillis(warmUp);
      Processes.removeAll();
    }
    System.out.println("| after `kill -9` of the leader | samples | ms until a write |");
    System.out.println("| --- | --- | --- |");
    print("Starling", starling);
    print("etcd", etcd);
    print("ZooKeeper", zooKeeper);
  }

  private static void repeat(Duration time, Callable<?> write) throws Exception {
    long endNanos = System.nanoTime() + time.toNanos();
    do {
      write.call();
    } while (System.nanoTime() - endNanos < 0);
  }

  private static void print(String row, double[] millis) {
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %s |%n",
        row,
        millis.length,
        LockBenchmark.spread("%.0f", millis));
  }

  /** Returns the time of the kill. */
  private static long killSoon(String process) throws InterruptedException {
    Thread.sleep(ThreadLocalRandom.current().nextLong(LEAST_PAUSE_MILLIS, MOST_PAUSE_MILLIS));
    long killedNanos = System.nanoTime();
    Processes.kill(process);
    return killedNanos;
  }

  private static double starlingMillis(Duration warmUp) throws Exception {
    try (Swarm client = LockBenchmark.startStarling(true)) {
      SharedMap<Integer, Integer> map = client.map("claims", Integer.class, Integer.class);
      map.putIfAbsent(0, 1);
      repeat(warmUp, () -> map.update(0, old -> old.orElse(0) + 1));
      String leader = client.topology().commander().orElseThrow().node().split("@", -1)[0];
      long killedNanos = killSoon(leader);
      map.putIfAbsent(1, 1);
      return (System.nanoTime() - killedNanos) / 1e6;
    }
  }

  private static double etcdMillis(Duration warmUp) throws Exception {
    EtcdElection servers = EtcdElection.withDefaults();
    int leader = servers.leader();
    Map<String, String> put =
        Map.of("key", EtcdElection.base64("key"), "value", EtcdElection.base64("1"));
    String follower = servers.urlAfter(leader);
    repeat(warmUp, () -> EtcdElection.call(follower, "kv/put", put).join());
    long killedNanos = killSoon("etcd-" + leader);
    CompletableFuture<Long> written = new CompletableFuture<>();
    while (!written.isDone() && System.nanoTime() - killedNanos < PATIENCE.toNanos()) {
      var _ =
          EtcdElection.call(follower, "kv/put", put)
              .thenRun(() -> written.complete(System.nanoTime()));
      Thread.sleep(ATTEMPT_MILLIS);
    }
    return (written.orTimeout(1, TimeUnit.SECONDS).join() - killedNanos) / 1e6;
  }

  /** A client pauses for up to 2 s before it connects again, so new ones try in its place. */
  private static double zooKeeperMillis(Duration warmUp) throws Exception {
    ZooKeeperServers.start();
    int leader = ZooKeeperServers.leader();
    String follower = ZooKeeperServers.ADDRESSES.get((leader + 1) % 3);
    byte[] value = {1};
    try (CuratorFramework client =
        CuratorFrameworkFactory.newClient(follower, new RetryNTimes(100, 100))) {
      client.start();
      repeat(warmUp, () -> client.setData().forPath("/", value));
    }
    long killedNanos = killSoon(ZooKeeperServers.process(leader));
    CompletableFuture<Long> written = new CompletableFuture<>();
    List<ZooKeeper> clients = new ArrayList<>();
    while (!written.isDone() && System.nanoTime() - killedNanos < PATIENCE.toNanos()) {
      clients.add(new ZooKeeper(follower, (int) PATIENCE.toMillis(), _ -> {}));
      AsyncCallback.StatCallback done =
          (code, _, _, _) -> {
            if (code == KeeperException.Code.OK.intValue()) {
              written.complete(System.nanoTime());
            }
          };
      clients.getLast().setData("/", value, -1, done, null);
      Thread.sleep(ATTEMPT_MILLIS);
    }
    for (ZooKeeper client : clients) {
      client.close();
    }
    return (written.orTimeout(1, TimeUnit.SECONDS).join() - killedNanos) / 1e6;
  }
}
