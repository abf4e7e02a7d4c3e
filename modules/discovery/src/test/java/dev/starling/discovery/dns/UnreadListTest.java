package dev.starling.discovery.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.discovery.kubernetes.Authority;
import dev.starling.discovery.kubernetes.FakeApiServer;
import dev.starling.discovery.tailscale.FakeTailscaled;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real, empty nodes with voters, whose DNS, Kubernetes or Tailscale does not list any node. */
@Tag("full")
class UnreadListTest {
  @TempDir private Path directory;

  private static Swarm start(DiscoveryStrategy strategy) throws IOException {
    return Swarm.builder()
        .name("app@127.0.0.1")
        .cookie("the-cookie-of-an-empty-node")
        .epmdPort(freePort())
        .quorum(Quorum.majorityOf(3))
        .discovery(strategy)
        .start();
  }

  private static int freePort() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private static Dns asking(FakeDns server) {
    return Dns.builder().query("app.internal.").nodeBasename("app").resolver(server.text()).build();
  }

  private FakeApiServer apiServer(String name) throws Exception {
    Path own = Files.createDirectory(directory.resolve(name));
    return new FakeApiServer(own, new Authority(own, "cluster", "127.0.0.1"));
  }

  private FakeTailscaled tailscaled(String name) throws IOException {
    return new FakeTailscaled(Files.createDirectory(directory.resolve(name)));
  }

  private static Callable<Boolean> fails(DiscoveryStrategy strategy, String cause) {
    return () -> {
      String why = assertThrows(SwarmException.class, () -> start(strategy).close()).getMessage();
      assertTrue(why.contains("the strategy " + strategy.name() + " has never answered"), why);
      assertTrue(why.contains(cause), why);
      return true;
    };
  }

  private static Callable<Boolean> begins(DiscoveryStrategy strategy) {
    return () -> {
      try (Swarm swarm = start(strategy)) {
        assertEquals(1, swarm.topology().nodeCount());
        return true;
      }
    };
  }

  /** A start that fails takes over a minute. */
  private static void runTogether(List<Callable<Boolean>> starts) throws Exception {
    try (var threads = Executors.newCachedThreadPool()) {
      for (var start : threads.invokeAll(starts)) {
        start.get();
      }
    }
  }

  @Test
  void aServiceThatFailsOrIsSilentEndsTheStart() throws Exception {
    try (var dns = new FakeDns();
        var refusingApi = apiServer("a");
        var silentApi = apiServer("b");
        var refusingDaemon = tailscaled("c");
        var silentDaemon = tailscaled("d")) {
      dns.code = DnsResponseCode.SERVFAIL;
      refusingApi.answers(503, "{}");
      silentApi.stalls();
      refusingDaemon.refuses();
      silentDaemon.stalls();
      runTogether(
          List.of(
              fails(asking(dns), "SERVFAIL"),
              fails(refusingApi.strategy().service("app").build(), "503"),
              fails(silentApi.strategy().service("app").build(), " ms"),
              fails(refusingDaemon.strategy().build(), refusingDaemon.refusal()),
              fails(silentDaemon.strategy().build(), " ms")));
    }
  }

  @Test
  void noSuchNameAndAnEmptyListLetItBegin() throws Exception {
    try (var dns = new FakeDns();
        var api = apiServer("a");
        var daemon = tailscaled("b")) {
      dns.code = DnsResponseCode.NXDOMAIN;
      runTogether(
          List.of(
              begins(asking(dns)),
              begins(api.strategy().query("pods:app=absent").build()),
              begins(daemon.strategy().build())));
    }
  }
}
