package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.discovery.DiscoveryException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Several gossip strategies on the loopback interface, as if each ran in its own process. */
class GossipTest {
  /** A seed for which the first three intervals are short. */
  private static final long SEED =
      LongStream.iterate(1, seed -> seed + 1)
          .filter(seed ->
              new SplittableRandom(seed).ints(3, 1, 5_001).allMatch(interval -> interval < 200))
          .findFirst()
          .orElseThrow();

  private final int port = freePort();
  private final List<RunningGossip> running = new ArrayList<>();

  private static int freePort() {
    try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void close() {
    running.forEach(RunningGossip::close);
  }

  @Test
  void nodesOnOneHostFindEachOther() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    GossipRecorder b = new GossipRecorder("b@127.0.0.1");
    GossipRecorder c = new GossipRecorder("c@127.0.0.1");
    for (GossipRecorder node : List.of(a, b, c)) {
      start(gossip(), node);
    }
    for (GossipRecorder node : List.of(a, b, c)) {
      for (String name : List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1")) {
        if (!name.equals(node.localNode())) {
          node.awaitFound(name);
        }
      }
    }
    assertFalse(a.found().containsKey("a@127.0.0.1"), "a node must not report itself");
    GossipRecorder.until(
        "a receives its own heartbeat", () -> running.get(0).count(GossipCount.OWN) > 0);
  }

  @Test
  void aLeafOnlyListens() throws Exception {
    GossipRecorder leaf = new GossipRecorder("truck@127.0.0.1");
    leaf.isLeaf = true;
    RunningGossip listening = start(gossip(), leaf);
    start(gossip(), new GossipRecorder("base@127.0.0.1"));
    leaf.awaitFound("base@127.0.0.1");

    assertEquals(0, listening.count(GossipCount.SENT));
  }

  @Test
  void sendsTheFirstHeartbeatImmediately() throws Exception {
    GossipRecorder early = new GossipRecorder("early@127.0.0.1");
    start(gossip(), early);
    RunningGossip late = start(gossip(), new GossipRecorder("late@127.0.0.1"));
    early.awaitFound("late@127.0.0.1");
    // The counter is incremented after sending, perhaps after the heartbeat was received.
    GossipRecorder.until("the heartbeat is counted", () -> late.count(GossipCount.SENT) >= 1);
  }

  @Test
  void nodesWithTheSameSecretFindEachOther() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    start(gossip().secret("s3cret"), a);
    start(gossip().secret("s3cret"), new GossipRecorder("b@127.0.0.1"));
    a.awaitFound("b@127.0.0.1");
  }

  @Test
  void aHeartbeatWithTheSecretButWithoutAProofIsOnlyAnswered() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    RunningGossip gossip = start(gossip().secret("s3cret"), a);
    byte[] plain = new Heartbeat("beam@127.0.0.1", new byte[0]).encode();
    try (DatagramSocket socket = socket()) {
      send(socket, new SealedHeartbeat("s3cret").encrypt(plain));
    }
    GossipRecorder.until(
        "the heartbeat is handled",
        () -> gossip.count(GossipCount.UNPROVEN) > 0 || !a.found().isEmpty());

    assertEquals(Set.of(), a.found().keySet());
  }

  @Test
  void ignoresHeartbeatsWithAnotherSecretOrNone() throws Exception {
    GossipRecorder sealed = new GossipRecorder("sealed@127.0.0.1");
    GossipRecorder plain = new GossipRecorder("plain@127.0.0.1");
    RunningGossip withSecret = start(gossip().secret("s3cret"), sealed);
    RunningGossip without = start(gossip(), plain);
    start(gossip().secret("other"), new GossipRecorder("other@127.0.0.1"));
    GossipRecorder.until(
        "the heartbeats of both other nodes are counted",
        () -> withSecret.count(GossipCount.WRONG_SECRET) >= 2);
    GossipRecorder.until(
        "the heartbeats of both other nodes are counted",
        () -> without.count(GossipCount.MALFORMED) >= 2);
    assertEquals(Set.of(), sealed.found().keySet());
    assertEquals(Set.of(), plain.found().keySet());
    GossipRecorder.until("both causes are reported", () -> sealed.failures().size() >= 2);
    assertEquals(
        Set.of(
            "heartbeats from SENDER cannot be read: it uses another gossip secret; set the same"
                + " --gossip-secret on all nodes",
            "heartbeats from SENDER are ignored: it uses no gossip secret, and this node does;"
                + " set the same --gossip-secret on all nodes"),
        Set.copyOf(withoutSenders(sealed)));
    assertEquals(
        List.of(
            "heartbeats from SENDER cannot be read: it uses a gossip secret, and this node does"
                + " not; set the same --gossip-secret on all nodes"),
        withoutSenders(plain),
        "once");
  }

  @Test
  void doesNotReportNodesThatHaveNotProvenTheCookie() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    RunningGossip gossip = start(gossip(), a);
    GossipRecorder stranger = new GossipRecorder("stranger@127.0.0.1").cookie("crumbs");
    RunningGossip other = start(gossip(), stranger);
    GossipRecorder.until(
        "both nodes report the other cookie",
        () ->
            gossip.count(GossipCount.WRONG_COOKIE) > 0
                && other.count(GossipCount.WRONG_COOKIE) > 0);
    GossipRecorder.until("the failure is reported", () -> !a.failures().isEmpty());
    assertEquals(
        List.of(
            "stranger@127.0.0.1 at 127.0.0.1 has another cookie; give both nodes the same"
                + " --cookie-file, or two swarms different values of --gossip-port"),
        List.copyOf(a.failures()));

    try (DatagramSocket socket = socket()) {
      long sent = gossip.count(GossipCount.SENT);
      send(socket, new Heartbeat("beam@127.0.0.1", new byte[0]).encode());
      GossipRecorder.until(
          "the heartbeat is counted", () -> gossip.count(GossipCount.UNPROVEN) > 0);
      GossipRecorder.until(
          "the heartbeat is answered", () -> gossip.count(GossipCount.SENT) > sent);

      // A recorded heartbeat under another name.
      byte[] proof = Heartbeat.decode(GossipRecorder.heartbeat("b@127.0.0.1")).proof;
      long wrong = gossip.count(GossipCount.WRONG_COOKIE);
      send(socket, new Heartbeat("lure@127.0.0.1", proof).encode());
      GossipRecorder.until(
          "the heartbeat is counted", () -> gossip.count(GossipCount.WRONG_COOKIE) > wrong);
    }
    assertEquals(Set.of(), a.found().keySet());
  }

  @Test
  void copiesWithoutAProofAreSentOnlyAtTheStartAndBesideABeamNode() throws Exception {
    try (MulticastSocket beam = new MulticastSocket(port);
        DatagramSocket sender = socket()) {
      beam.joinGroup(
          new InetSocketAddress(Gossip.DEFAULT_MULTICAST_ADDRESS, 0),
          NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()));
      beam.setSoTimeout(20_000);
      RunningGossip a = start(gossip(), new GossipRecorder("a@127.0.0.1"));
      start(gossip(), new GossipRecorder("b@127.0.0.1"));
      assertEquals(List.of(true, false, true, true, true), proofsOfA(beam, 5));
      assertEquals(0, a.count(GossipCount.UNPROVEN), "b is no BEAM node");

      send(sender, new Heartbeat("beam@127.0.0.1", new byte[0]).encode());
      for (int heartbeats = 0; proofsOfA(beam, 1).getFirst(); heartbeats++) {
        assertTrue(heartbeats < 10, "no copy follows");
      }
    }
  }

  /** Returns for each of the next heartbeats of {@code a} whether it has a proof. */
  private static List<Boolean> proofsOfA(DatagramSocket socket, int count) throws IOException {
    List<Boolean> proofs = new ArrayList<>();
    while (proofs.size() < count) {
      var packet = new DatagramPacket(new byte[Heartbeat.MAX_BYTES], Heartbeat.MAX_BYTES);
      socket.receive(packet);
      Heartbeat heard = Heartbeat.decode(Arrays.copyOf(packet.getData(), packet.getLength()));
      if (heard.node.equals("a@127.0.0.1")) {
        proofs.add(heard.proof.length > 0);
      }
    }
    return proofs;
  }

  @Test
  void authenticatedGossipFindsOnlyNodesWithItsKeyAndExplainsTheOthers() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    GossipRecorder plain = new GossipRecorder("plain@127.0.0.1");
    start(gossip().authenticated(true), a);
    start(gossip(), plain);
    start(gossip().authenticated(true), new GossipRecorder("b@127.0.0.1"));
    start(gossip().authenticated(true), new GossipRecorder("c@127.0.0.1").cookie("crumbs"));
    var late = new AuthenticatedHeartbeats(a::cookiesInUtf8);
    try (DatagramSocket socket = socket()) {
      send(socket, late.seal("late@127.0.0.1", System.currentTimeMillis() - 60_000));
    }
    a.awaitFound("b@127.0.0.1");
    GossipRecorder.until("all causes are reported", () -> a.failures().size() >= 3);
    GossipRecorder.until("the other kind is reported", () -> !plain.failures().isEmpty());

    assertEquals(Set.of("b@127.0.0.1"), a.found().keySet());
    assertEquals(List.of(), List.copyOf(a.sources), "the source address is not authenticated");
    assertEquals(Set.of(), plain.found().keySet());
    for (String cause : List.of("another key", "not authenticated", "synchronize the clocks")) {
      assertTrue(a.failures().toString().contains(cause), a.failures().toString());
    }
    assertTrue(plain.failures().toString().contains("--authenticated-gossip"));
  }

  private static List<String> withoutSenders(GossipRecorder node) {
    return node.failures().stream().map(f -> f.replaceFirst("from \\S+", "from SENDER")).toList();
  }

  @Test
  void aLargeSwarmThatStartsIsNotReportedAsAFlood() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    RunningGossip gossip = start(gossip(), a);
    List<String> swarm = IntStream.range(0, 300).mapToObj(i -> "n" + i + "@127.0.0.1").toList();
    try (DatagramSocket others = socket()) {
      GossipRecorder.until(
          "all nodes are found",
          () -> {
            List<String> missing =
                swarm.stream().filter(node -> !a.found().containsKey(node)).toList();
            for (String node : missing) {
              send(others, GossipRecorder.heartbeat(node));
            }
            return missing.isEmpty();
          });
    }
    assertTrue(gossip.count(GossipCount.POSTPONED) > 0);
    assertEquals(List.of(), List.copyOf(a.failures()));
  }

  @Test
  void heartbeatsThatWaitTogetherAreReportedInAnotherOrder() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    RunningGossip gossip = start(gossip(), a);
    List<String> sent = IntStream.range(0, 30).mapToObj(i -> "n" + i + "@127.0.0.1").toList();
    try (DatagramSocket others = socket()) {
      synchronized (a.order) {
        send(others, GossipRecorder.heartbeat("first@127.0.0.1"));
        GossipRecorder.until("it is busy", () -> gossip.count(GossipCount.HEARD) > 0);
        for (String node : sent) {
          send(others, GossipRecorder.heartbeat(node));
        }
      }
    }

    GossipRecorder.until("all are found", () -> a.found().keySet().containsAll(sent));

    assertNotEquals(sent, a.order.subList(1, a.order.size()));
  }

  @Test
  void limitsTheDatagramsPerSecond() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    RunningGossip gossip = start(gossip(), a);
    GossipRecorder b = new GossipRecorder("b@127.0.0.1");
    start(gossip(), b);
    a.awaitFound("b@127.0.0.1");
    try (DatagramSocket flood = socket()) {
      byte[] garbage = new byte[1_400];
      for (int i = 0; i < 2_000; i++) {
        send(flood, garbage);
        send(flood, "heartbeat::".getBytes(StandardCharsets.US_ASCII));
        send(flood, GossipRecorder.heartbeat("x" + i + "@127.0.0.1"));
      }
      AtomicInteger names = new AtomicInteger();
      GossipRecorder.until(
          "the flood is reported",
          () -> {
            for (int i = 0; i < 50; i++) {
              send(flood, GossipRecorder.heartbeat("y" + names.incrementAndGet() + "@127.0.0.1"));
            }
            return !a.failures().isEmpty();
          });
    }
    assertTrue(gossip.count(GossipCount.POSTPONED) > 0);
    assertTrue(gossip.count(GossipCount.MALFORMED) > 0);
    assertEquals(1, a.failures().size(), "once");
    int before = a.found().getOrDefault("b@127.0.0.1", 0);
    GossipRecorder.until(
        "b is still reported", () -> a.found().getOrDefault("b@127.0.0.1", 0) > before);
  }

  @Test
  void sendsAndReportsNothingAfterClose() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1");
    RunningGossip closed = start(gossip(), a);
    GossipRecorder b = new GossipRecorder("b@127.0.0.1");
    start(gossip(), b);
    a.awaitFound("b@127.0.0.1");
    closed.close();
    long sent = closed.count(GossipCount.SENT);
    long heard = closed.count(GossipCount.HEARD);
    int reported = a.found().getOrDefault("b@127.0.0.1", 0);
    start(gossip(), new GossipRecorder("c@127.0.0.1"));
    b.awaitFound("c@127.0.0.1");
    assertEquals(sent, closed.count(GossipCount.SENT));
    assertEquals(heard, closed.count(GossipCount.HEARD));
    assertEquals(reported, a.found().getOrDefault("b@127.0.0.1", 0));
    assertEquals(1, a.found().size());
    closed.close();
  }

  @Test
  void continuesIfTheContextThrows() throws Exception {
    GossipRecorder a = new GossipRecorder("a@127.0.0.1").throwing();
    start(gossip(), a);
    start(gossip(), new GossipRecorder("b@127.0.0.1"));
    start(gossip(), new GossipRecorder("c@127.0.0.1"));
    a.awaitFound("b@127.0.0.1");
    a.awaitFound("c@127.0.0.1");
  }

  @Test
  void startFailsIfTheInterfaceIsMissing() {
    Gossip gossip = gossip().networkInterface("no-such-if0").build();
    DiscoveryException e =
        assertThrows(
            DiscoveryException.class, () -> gossip.start(new GossipRecorder("a@127.0.0.1")));
    assertTrue(e.getMessage().contains("\"no-such-if0\""), e.getMessage());
  }

  private Gossip.Builder gossip() {
    return Gossip.builder().port(port).seed(SEED);
  }

  private RunningGossip start(Gossip.Builder builder, GossipRecorder recorder)
      throws DiscoveryException {
    RunningGossip started = builder.build().start(recorder);
    running.add(started);
    return started;
  }

  private static DatagramSocket socket() throws IOException {
    DatagramSocket socket = new DatagramSocket();
    NetworkInterface loopback =
        NetworkInterface.getByInetAddress(InetAddress.getByName("127.0.0.1"));
    socket.setOption(StandardSocketOptions.IP_MULTICAST_IF, loopback);
    return socket;
  }

  private void send(DatagramSocket socket, byte[] bytes) throws IOException {
    InetSocketAddress group = new InetSocketAddress(Gossip.DEFAULT_MULTICAST_ADDRESS, port);
    socket.send(new DatagramPacket(bytes, bytes.length, group));
  }
}
