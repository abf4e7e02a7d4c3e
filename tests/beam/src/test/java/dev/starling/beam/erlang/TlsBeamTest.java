package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.ProcessFigures;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.beam.support.TlsCertificates;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connections over TLS with a real {@code erl -proto_dist inet_tls}. */
@Tag("full")
class TlsBeamTest {
  private static final String ERL = "m@127.0.0.1";
  private static final String SELF = "peer@127.0.0.1";
  private static final String COOKIE = "biscuit";
  private static final Duration BOUND = Duration.ofMinutes(1);

  @TempDir static Path directory;
  private static TlsCertificates certificates;
  private static Epmd epmd;

  @BeforeAll
  static void start() throws IOException {
    certificates = new TlsCertificates(directory);
    epmd = Epmd.start();
  }

  @AfterAll
  static void end() {
    epmd.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"'tlsv1.3'", "'tlsv1.2'"})
  @Tag("smoke")
  void connectsInBothDirections(String version) throws Exception {
    try (Beam beam = Beam.start(ERL, COOKIE, epmd.port(), certificates.erlArguments(version));
        DistPeer peer = tlsPeer()) {
      assertEquals(ERL, peer.connect(ERL).peer().node());
      assertEquals("pong", beam.eval("net_adm:ping('" + SELF + "')"));
      peer.disconnect(ERL);
      Await.until("nodes() is empty", BOUND, () -> beam.eval("nodes()").equals("[]"));
      assertEquals("true", beam.eval("net_kernel:connect_node('" + SELF + "')"));
      assertEquals("pong", beam.eval("net_adm:ping('" + SELF + "')"));
      assertEquals("", beam.output());
    }
  }

  @Test
  void refusesAnErlangNodeOfAnotherAuthority() throws Exception {
    TlsCertificates other = new TlsCertificates(directory.resolve("other"));
    try (Beam beam = Beam.start(ERL, COOKIE, epmd.port(), other.erlArguments());
        DistPeer peer = tlsPeer()) {
      assertFails(peer, "the peer's certificate is refused: the certificate was issued by an");
      assertEquals("false", beam.eval("net_kernel:connect_node('" + SELF + "')"));
      assertEquals(List.of(), peer.events);
    }
  }

  @Test
  void doesNotConnectToAnErlangNodeWithoutTls() throws Exception {
    try (Beam plain = Beam.start(ERL, COOKIE, epmd.port());
        DistPeer peer = tlsPeer()) {
      assertFails(peer, "; does it use TLS?");
      assertEquals("false", plain.eval("net_kernel:connect_node('" + SELF + "')"));
      assertEquals(List.of(), peer.events);
    }
  }

  @Test
  void duringAnUpgradeErlangNodesConnectWithAndWithoutTls() throws Exception {
    String plainName = "plain@127.0.0.1";
    NodeCertificates identity = certificates.identity(SELF);
    try (Beam encrypted = Beam.start(ERL, COOKIE, epmd.port(), certificates.erlArguments());
        Beam plain = Beam.start(plainName, COOKIE, epmd.port());
        DistPeer peer =
            DistPeer.with(SELF, COOKIE, epmd.port(), o -> o.tls(identity).plainAllowed(true))) {
      assertEquals("true", encrypted.eval("net_kernel:connect_node('" + SELF + "')"));
      assertTrue(peer.connect(ERL).peer().encrypted());
      assertFalse(peer.connect(plainName).peer().encrypted());
      assertEquals("pong", plain.eval("net_adm:ping('" + SELF + "')"));
    }
  }

  /** Uses several JVM and Erlang nodes with global, pg and gossip. */
  @Test
  void formsASwarmOverTls() throws Exception {
    String a = "a@127.0.0.1";
    String b = "b@127.0.0.1";
    String other = "n@127.0.0.1";
    String[] options =
        Stream.concat(
                Stream.of(certificates.starlingOptions()),
                Stream.of("--gossip-port", Integer.toString(Ports.free())))
            .toArray(String[]::new);
    try (StarlingProcess jvmA = StarlingProcess.start(a, COOKIE, epmd.port(), options);
        StarlingProcess jvmB = StarlingProcess.start(b, COOKIE, epmd.port(), options);
        Beam beam = Beam.start(ERL, COOKIE, epmd.port(), certificates.erlArguments());
        Beam beam2 = Beam.start(other, COOKIE, epmd.port(), certificates.erlArguments())) {
      jvmA.awaitStatus(b, "healthy", BOUND);
      assertEquals("pong", beam.eval("net_adm:ping('" + a + "')"));
      assertEquals("pong", beam2.eval("net_adm:ping('" + a + "')"));
      for (String node : List.of(ERL, other)) {
        jvmA.awaitStatus(node, "healthy", BOUND);
        jvmB.awaitStatus(node, "healthy", BOUND);
      }
      Await.until("the mesh is complete", BOUND, () -> beam.eval("length(nodes())").equals("3"));
      assertEquals("yes", beam.eval("global:sync(), global:register_name(leader, self())"));
      assertEquals("true", beam2.eval("global:sync(), is_pid(global:whereis_name(leader))"));
      beam.eval("pg:start_link(), pg:join(workers, self())");
      beam2.eval("pg:start_link()");
      Await.until(
          "pg replicates", BOUND, () -> beam2.eval("length(pg:get_members(workers))").equals("1"));
    }
  }

  /** Each abandoned handshake takes 8 kB for as long as the node keeps it. */
  @Test
  @Tag("long")
  void survivesAFloodOfHandshakesWithoutCertificates() throws Exception {
    String target = "flooded@127.0.0.1";
    int handshakes = Boolean.getBoolean("starling.long") ? 100_000 : 10_000;
    ByteBuffer hello = ByteBuffer.allocate(64 << 10);
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    client.wrap(ByteBuffer.allocate(0), hello);
    try (StarlingProcess jvm =
            StarlingProcess.start(target, COOKIE, epmd.port(), certificates.starlingOptions());
        Beam beam = Beam.start(ERL, COOKIE, epmd.port(), certificates.erlArguments())) {
      int port = EpmdEntry.lookUp(epmd.port(), "flooded");
      for (int i = 0; i < handshakes; i++) {
        try (Socket socket = new Socket("127.0.0.1", port)) {
          socket.setSoLinger(true, 0); // Frees the local port at once.
          socket.getOutputStream().write(hello.array(), 0, hello.position());
        }
      }

      // The node creates garbage until it has accepted the last waiting connection.
      Await.until(
          "the heap is small",
          BOUND,
          () -> ProcessFigures.of(jvm.process()).heapBytes() < 32 << 20);
      Results.record(
          "%,d abandoned TLS handshakes".formatted(handshakes),
          ProcessFigures.of(jvm.process()).toString());
      String ping = "net_adm:ping('" + target + "')";
      Await.until("a node connects", BOUND, () -> beam.eval(ping).equals("pong"));
    }
  }

  private static void assertFails(DistPeer peer, String message) {
    ConnectException failure =
        assertInstanceOf(
            ConnectException.class,
            assertThrows(ExecutionException.class, () -> peer.connect(ERL)).getCause());
    assertTrue(failure.failure().isOfTls(), failure.getMessage());
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  private static DistPeer tlsPeer() throws IOException {
    NodeCertificates identity = certificates.identity(SELF);
    return DistPeer.with(SELF, COOKIE, epmd.port(), options -> options.tls(identity));
  }
}
