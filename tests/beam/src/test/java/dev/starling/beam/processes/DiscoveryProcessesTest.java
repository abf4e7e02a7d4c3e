package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Dnsmasq;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ProcessFigures;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests discovery strategies between processes on one host. */
@Tag("full")
class DiscoveryProcessesTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String COOKIE = "discovery-processes";

  /** Names accepted from gossip, the real nodes, and some names that are about to expire. */
  private static final long MAX_CANDIDATES = 260;

  private static final int FLOOD_PER_SECOND = 1_000;
  private static final int FLOOD_SECONDS = Boolean.getBoolean("starling.long") ? 30 : 8;
  private static final long MAX_HEAP_GROWTH_BYTES = 16 << 20;

  private final List<AutoCloseable> running = new ArrayList<>();
  private int epmd;

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
  }

  @Test
  void connectsByAListWithADuplicateAndAMissingNode() throws Exception {
    epmd = Ports.free();
    String hosts = "--hosts=a@127.0.0.1,b@127.0.0.1,beam@127.0.0.1,nobody@127.0.0.1";
    StarlingProcess a = start("a", "--strategy=epmd", hosts);
    StarlingProcess b = start("b", "--strategy=epmd,local-epmd", hosts, "--poll-interval=200ms");
    Beam beam = keep(Beam.start("beam@127.0.0.1", COOKIE, epmd));
    a.awaitStatus("beam@127.0.0.1", "healthy", Duration.ofMinutes(2));
    b.awaitStatus("beam@127.0.0.1", "healthy", SOON);
    a.awaitStatus("b@127.0.0.1", "healthy", SOON);
    assertEquals(
        Set.of("a@127.0.0.1", "beam@127.0.0.1"),
        peers(b),
        "a node that is listed twice is connected once");
    assertEquals("2", beam.eval("length(nodes())"));
  }

  @Test
  void connectsByTheLocalEpmdAndARawTopology() throws Exception {
    epmd = Ports.free();
    keep(Epmd.start(epmd));
    keep(Beam.start("beam@127.0.0.1", COOKIE, epmd));
    StarlingProcess a =
        start("a", "--raw-topology=local-epmd poll-interval=200ms;epmd hosts=c@127.0.0.1");
    a.awaitStatus("beam@127.0.0.1", "healthy", SOON);
    StarlingProcess c = start("c", "--strategy=none");
    c.awaitStatus("a@127.0.0.1", "healthy", SOON);
    a.awaitStatus("c@127.0.0.1", "healthy", SOON);
    assertEquals(Set.of("beam@127.0.0.1", "c@127.0.0.1"), peers(a));
  }

  @Test
  void connectsByServiceRecords() throws Exception {
    Dnsmasq.assumeInstalled();
    epmd = Ports.free();
    int port = Ports.free();
    Dnsmasq dns = keep(Dnsmasq.start(port));
    String[] options = {
      "--strategy=dns",
      "--query=_erl._tcp.swarm.test",
      "--node-basename=b",
      "--resolver=127.0.0.1:" + port,
      "--poll-interval=200ms"
    };
    StarlingProcess a = keep(StarlingProcess.start("a@127.0.0.1", COOKIE, epmd, options));
    Await.until(
        "the first query has failed",
        SOON,
        () -> a.metric("starling_discovery_failures_total") > 0);
    keep(Beam.start("b@127.0.0.1", COOKIE, epmd));
    dns.restart("--local=/test/", "--srv-host=_erl._tcp.swarm.test,127.0.0.1,4369");
    a.awaitStatus("b@127.0.0.1", "healthy", SOON);
  }

  @Test
  @Tag("long")
  void nodesWithDifferentGossipSecretsStaySeparate() throws Exception {
    epmd = Ports.free();
    String port = "--gossip-port=" + Ports.free();
    List<StarlingProcess> nodes = new ArrayList<>();
    for (String name : List.of("a1", "b1", "a2", "b2")) {
      nodes.add(start(name, port, "--gossip-secret=secret-" + name.charAt(0)));
    }
    nodes.get(0).awaitStatus("a2@127.0.0.1", "healthy", SOON);
    nodes.get(1).awaitStatus("b2@127.0.0.1", "healthy", SOON);
    Await.throughout(
        "the two swarms stay separate",
        Duration.ofSeconds(6),
        () ->
            peers(nodes.get(0)).equals(Set.of("a2@127.0.0.1"))
                && peers(nodes.get(1)).equals(Set.of("b2@127.0.0.1"))
                && nodes.get(2).metric("starling_candidates") == 1);
  }

  @Test
  @Tag("long")
  void forgedHeartbeatsCauseLimitedDialsAndMemory() throws Exception {
    epmd = Ports.free();
    int port = Ports.free();
    StarlingProcess a = start("a", "--gossip-port=" + port);
    StarlingProcess b = start("b", "--gossip-port=" + port);
    a.awaitStatus("b@127.0.0.1", "healthy", SOON);
    b.awaitStatus("a@127.0.0.1", "healthy", SOON);
    String before = identity(a, "b@127.0.0.1");
    ProcessFigures idle = ProcessFigures.of(a.process());
    long maxCandidates = 0;
    long start = System.nanoTime();
    for (int i = 0; i < FLOOD_PER_SECOND * FLOOD_SECONDS; i++) {
      forge(port, "ghost" + i + "@127.0.0.1");
      if (i % FLOOD_PER_SECOND == 0) {
        maxCandidates = Math.max(maxCandidates, a.metric("starling_candidates"));
      }
      long due = start + TimeUnit.SECONDS.toNanos(1) * (i + 1) / FLOOD_PER_SECOND;
      LockSupport.parkNanos(due - System.nanoTime());
    }
    long dials = a.metric("starling_dials_total");
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) + 1;
    ProcessFigures after = ProcessFigures.of(a.process());
    String figures =
        maxCandidates + " candidates, " + dials + " dials in " + seconds + " s, " + after;
    Results.record("1,000 forged heartbeats a second", figures);
    assertTrue(maxCandidates <= MAX_CANDIDATES, figures);
    // With back-off, a candidate is dialed at once and then after at least 1/4, 3/4, 7/4 … s.
    long each = 2 + 64 - Long.numberOfLeadingZeros(4 * seconds);
    assertTrue(dials <= MAX_CANDIDATES * each, figures);
    assertTrue(after.heapBytes() - idle.heapBytes() <= MAX_HEAP_GROWTH_BYTES, figures);
    assertEquals(before, identity(a, "b@127.0.0.1"));
  }

  private static void forge(int port, String name) throws IOException {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setOption(
          StandardSocketOptions.IP_MULTICAST_IF,
          NetworkInterface.getByInetAddress(InetAddress.getByName("127.0.0.1")));
      byte[] node = name.getBytes(StandardCharsets.UTF_8);
      ByteBuffer bytes = ByteBuffer.allocate(64);
      bytes.put("heartbeat::".getBytes(StandardCharsets.US_ASCII));
      bytes.put((byte) 131).put((byte) 116).putInt(1);
      bytes.put((byte) 119).put((byte) 4).put("node".getBytes(StandardCharsets.US_ASCII));
      bytes.put((byte) 119).put((byte) node.length).put(node);
      socket.send(
          new DatagramPacket(
              bytes.array(),
              bytes.position(),
              new InetSocketAddress(Gossip.DEFAULT_MULTICAST_ADDRESS, port)));
    }
  }

  private static String identity(StarlingProcess asked, String other) {
    var node = asked.node(other).orElseThrow();
    return node.get("status") + " " + node.get("incarnation") + " " + node.get("joinedAt");
  }

  private static Set<String> peers(StarlingProcess node) {
    Set<String> names = new TreeSet<>();
    StreamSupport.stream(node.get("/api/v1/nodes").spliterator(), false)
        .forEach(peer -> names.add(peer.get("node").asString()));
    return names;
  }

  private StarlingProcess start(String alive, String... options) throws IOException {
    return keep(StarlingProcess.start(alive + "@127.0.0.1", COOKIE, epmd, options));
  }

  private <T extends AutoCloseable> T keep(T started) {
    running.add(0, started);
    return started;
  }
}
