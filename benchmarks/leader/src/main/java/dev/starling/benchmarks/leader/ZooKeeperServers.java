package dev.starling.benchmarks.leader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Three ZooKeeper servers with the sample settings, each in its own JVM. */
final class ZooKeeperServers {
  /** The addresses for clients. That of {@link #process} {@code i} has the index {@code i}. */
  static final List<String> ADDRESSES =
      IntStream.range(0, 3).mapToObj(i -> "127.0.0.1:" + clientPort(i)).toList();

  private static final String SETTINGS =
      """
      tickTime=2000
      initLimit=10
      syncLimit=5
      admin.enableServer=false
      clientPortAddress=127.0.0.1
      server.0=127.0.0.1:22880:23880
      server.1=127.0.0.1:22881:23881
      server.2=127.0.0.1:22882:23882
      clientPort=%d
      dataDir=%s
      """;

  private ZooKeeperServers() {}

  private static int clientPort(int server) {
    return 21_810 + server;
  }

  static String process(int server) {
    return "zookeeper-" + server;
  }

  static void start() throws IOException {
    for (int i = 0; i < ADDRESSES.size(); i++) {
      Path folder = Files.createDirectory(Path.of(process(i)).toAbsolutePath());
      Files.writeString(folder.resolve("myid"), Integer.toString(i));
      Path settings =
          Files.writeString(folder.resolve("zoo.cfg"), SETTINGS.formatted(clientPort(i), folder));
      Processes.java(process(i), QuorumPeerMain.class, List.of(settings.toString()));
    }
  }

  /** Waits for the election, and returns the index of the leader. */
  static int leader() throws Exception {
    return ADDRESSES.indexOf(LockBenchmark.leaderOf(String.join(",", ADDRESSES)));
  }
}
