package dev.starling.benchmarks.leader;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;

/** Curator's {@code LeaderLatch} on three ZooKeeper servers. The session timeout is the lease. */
final class CuratorElection implements Election {
  /** Sessions last 2 to 20 ticks and expire at a tick, so the shortest tick is the fastest. */
  private static final int TICK_MILLIS = (int) LEASE.toMillis() / 20;

  private final String servers;

  CuratorElection() throws IOException {
    servers = startServers(TICK_MILLIS);
  }

  /** Returns the addresses of the servers, separated by commas. */
  static String startServers(int tickMillis) throws IOException {
    String servers =
        Processes.java("zookeeper", Servers.class, List.of("" + tickMillis))
            .inputReader()
            .readLine();
    if (servers == null) {
      throw new IOException("ZooKeeper did not start; see zookeeper.log");
    }
    return servers;
  }

  @Override
  public String name() {
    return "Curator";
  }

  @Override
  public Process startCandidate(String id, List<String> others) throws IOException {
    return Processes.java(id, CuratorElection.class, List.of(id, servers));
  }

  /** Runs a candidate. The arguments are its name and the addresses of the servers. */
  public static void main(String[] arguments) throws Exception {
    int leaseMillis = (int) LEASE.toMillis();
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(
            arguments[1], leaseMillis, leaseMillis, new ExponentialBackoffRetry(1_000, 3));
    client.start();
    client.blockUntilConnected();
    int granted = client.getZookeeperClient().getZooKeeper().getSessionTimeout();
    if (granted != leaseMillis) {
      throw new IllegalStateException("ZooKeeper granted a session of " + granted + " ms");
    }
    LeaderLatch latch = new LeaderLatch(client, "/leader", arguments[0]);
    latch.start();
    while (latch.getOurPath() == null) {
      Thread.sleep(10);
    }
    Report.READY.print();
    latch.await();
    Report.LEADS.print();
    Thread.currentThread().join();
  }

  /** Runs the servers, and prints their addresses. The argument is the tick in milliseconds. */
  static final class Servers {
    /** A free port, or the default number of connections. */
    private static final int ANY = -1;

    private Servers() {}

    public static void main(String[] arguments) throws Exception {
      int tickMillis = Integer.parseInt(arguments[0]);
      // These limits are in ticks. They keep the 20 s and 10 s of ZooKeeper's sample settings.
      Map<String, Object> limits =
          Map.of("initLimit", "" + 20_000 / tickMillis, "syncLimit", "" + 10_000 / tickMillis);
      List<InstanceSpec> servers = new ArrayList<>();
      for (int id = 1; id <= 3; id++) {
        File directory =
            Files.createDirectory(Path.of("zookeeper-" + id).toAbsolutePath()).toFile();
        servers.add(
            new InstanceSpec(
                directory, ANY, ANY, ANY, false, id, tickMillis, ANY, limits, "127.0.0.1"));
      }
      TestingCluster cluster = new TestingCluster(servers);
      cluster.start();
      System.out.println(cluster.getConnectString());
      Thread.currentThread().join();
    }
  }
}
