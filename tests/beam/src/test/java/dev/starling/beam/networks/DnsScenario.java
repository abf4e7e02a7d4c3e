package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Dnsmasq;
import dev.starling.beam.support.EventLog;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Nodes on separate hosts find each other by the records of a real name server: two JVM nodes and
 * an Erlang node named by IPv6 addresses, and two JVM nodes named by IPv4 addresses. Meanwhile,
 * records change and the server fails in several ways. No connection may close.
 */
final class DnsScenario {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String COOKIE = "dns-scenario";
  private static final int EXTRA_RECORDS = 100;

  private final Lan.Host one;
  private final Lan.Host two;
  private final Lan.Host three;
  private final Lan.Host names;

  private DnsScenario(Lan lan) throws IOException {
    one = lan.addHost();
    two = lan.addHost();
    three = lan.addHost();
    names = lan.addHost();
  }

  public static void main(String[] none) throws Exception {
    try (Lan lan = new Lan()) {
      new DnsScenario(lan).run(lan);
    }
  }

  private void run(Lan lan) throws Exception {
    try (Dnsmasq dns = Dnsmasq.start(names)) {
      try (StarlingProcess a = start(one, "four@" + one.address(), "four.test");
          StarlingProcess b = start(two, "four@" + two.address(), "four.test")) {
        Await.until(
            "the missing name is reported",
            SOON,
            () -> a.metric("starling_discovery_failures_total") > 0);
        assertEquals("absent", a.status(b.name()));
        dns.records(List.of(one.address() + " four.test", two.address() + " four.test"));
        a.awaitStatus(b.name(), "healthy", SOON);
        b.awaitStatus(a.name(), "healthy", SOON);
      }
      try (StarlingProcess a = start(one, "app@" + one.addressV6(), "app.test");
          StarlingProcess b = start(two, "app@" + two.addressV6(), "app.test")) {
        dns.records(recordsV6(one, two));
        a.awaitStatus(b.name(), "healthy", SOON);
        b.awaitStatus(a.name(), "healthy", SOON);
        withBeam(dns, lan, a, b);
      }
    }
  }

  private void withBeam(Dnsmasq dns, Lan lan, StarlingProcess a, StarlingProcess b)
      throws Exception {
    List<String> command = new ArrayList<>(three.prefix());
    command.add("epmd");
    Process epmd = new ProcessBuilder(command).inheritIO().start();
    String name = "app@" + three.addressV6();
    try (Beam beam = Beam.start(three, name, COOKIE)) {
      dns.records(recordsV6(one, two, three));
      a.awaitStatus(name, "healthy", SOON);
      b.awaitStatus(name, "healthy", SOON);
      assertEquals("2", beam.eval("length(nodes())"));
      List<String> before = identities(a, b, beam);

      // The response contains fewer records.
      dns.records(recordsV6(one));
      awaitQueries(dns);
      assertEquals(before, identities(a, b, beam), "fewer records");

      assertReported(a, "NXDOMAIN", () -> dns.records(List.of()));
      assertEquals(before, identities(a, b, beam), "NXDOMAIN");

      assertReported(a, "no answer", () -> dns.signal("-STOP"));
      assertEquals(before, identities(a, b, beam), "timeouts");
      dns.signal("-CONT");

      try (FailingServer failing = new FailingServer(lan.address())) {
        assertReported(a, "SERVFAIL", () -> dns.restart("--server=/test/" + failing.address()));
        assertEquals(before, identities(a, b, beam), "SERVFAIL");
      }
      assertReported(a, "REFUSED", () -> dns.restart());
      assertEquals(before, identities(a, b, beam), "REFUSED");

      dns.restart("--local=/test/");
      List<String> many = new ArrayList<>(recordsV6(one, two, three));
      for (int i = 0; i < EXTRA_RECORDS; i++) {
        many.add("fd00:66::" + Integer.toHexString(0x1000 + i) + " app.test");
      }
      dns.records(many);
      // The response does not fit into one datagram, so it is requested again over TCP.
      Await.until(
          "all are candidates", SOON, () -> a.metric("starling_candidates") >= EXTRA_RECORDS);
      assertEquals(before, identities(a, b, beam), "truncated response");
    } finally {
      epmd.destroyForcibly();
    }
  }

  private interface Change {
    void make() throws Exception;
  }

  /**
   * Makes a change, and waits until the node reports a discovery failure that contains {@code
   * words}.
   */
  private static void assertReported(StarlingProcess node, String words, Change change)
      throws Exception {
    try (EventLog events = node.events()) {
      change.make();
      Await.until(
          words + " is reported",
          SOON,
          () ->
              events.all().stream()
                  .anyMatch(event ->
                      event.path("type").asString("").equals("discovery_failed")
                          && event.path("detail").asString("").contains(words)));
    }
  }

  /** Waits until both nodes have sent three more queries. */
  private void awaitQueries(Dnsmasq dns) {
    for (Lan.Host host : List.of(one, two)) {
      long asked = dns.queries("AAAA", "app.test", host.addressV6());
      Await.until(
          "the name is queried again",
          SOON,
          () -> dns.queries("AAAA", "app.test", host.addressV6()) >= asked + 3);
    }
  }

  /**
   * Returns the creations, the incarnations that other nodes know, and the ports of all
   * connections. They stay equal only if no node restarts and no connection closes.
   */
  private List<String> identities(StarlingProcess a, StarlingProcess b, Beam beam) {
    List<String> identities = new ArrayList<>();
    for (StarlingProcess node : List.of(a, b)) {
      identities.add(node.name() + " " + node.get("/api/v1/node").get("creation"));
      Set<String> peers = new TreeSet<>();
      for (JsonNode peer : node.get("/api/v1/nodes")) {
        assertEquals("healthy", peer.get("status").asString(), peer.toString());
        peers.add(peer.get("node") + " " + peer.get("incarnation") + " " + peer.get("joinedAt"));
      }
      identities.addAll(peers);
    }
    identities.add(beam.eval("erlang:system_info(creation)"));
    for (Lan.Host host : List.of(one, two, three)) {
      assertEquals(2, host.connections().size(), host.connections().toString());
      identities.addAll(host.connections());
    }
    assertTrue(identities.size() > 10, identities.toString());
    return identities;
  }

  private static List<String> recordsV6(Lan.Host... hosts) {
    List<String> records = new ArrayList<>();
    for (Lan.Host host : hosts) {
      records.add(host.addressV6() + " app.test");
    }
    return records;
  }

  private StarlingProcess start(Lan.Host host, String name, String query) throws IOException {
    String resolver =
        name.contains(":") ? "[" + names.addressV6() + "]:53" : names.address() + ":53";
    return StarlingProcess.start(
        host,
        name,
        COOKIE,
        "--strategy=dns",
        "--query=" + query,
        "--resolver=" + resolver,
        "--poll-interval=500ms");
  }

  /** Makes the name server answer every query with SERVFAIL. */
  private static final class FailingServer implements AutoCloseable {
    private static final int SERVFAIL = 2;

    private final DatagramSocket socket;

    FailingServer(String address) throws IOException {
      socket = new DatagramSocket(0, InetAddress.getByName(address));
      Thread thread = new Thread(this::serve, "refuser");
      thread.setDaemon(true);
      thread.start();
    }

    /** Returns the address in the format of dnsmasq. */
    String address() {
      return socket.getLocalAddress().getHostAddress() + "#" + socket.getLocalPort();
    }

    private void serve() {
      byte[] bytes = new byte[4096];
      while (!socket.isClosed()) {
        try {
          DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
          socket.receive(packet);
          bytes[2] |= (byte) 0x80;
          bytes[3] = (byte) (bytes[3] & 0xf0 | SERVFAIL);
          socket.send(packet);
        } catch (IOException e) {
          // The server was closed.
        }
      }
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
