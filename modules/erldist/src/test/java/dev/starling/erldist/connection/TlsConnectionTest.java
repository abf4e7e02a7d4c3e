package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.TlsIdentity;
import dev.starling.erldist.connection.handshake.Handshake;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections over TLS between two endpoints. */
@Tag("full")
class TlsConnectionTest {
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";
  private static final String HOST = "127.0.0.1";

  private static final int HOSTILE_CONNECTIONS =
      Boolean.getBoolean("starling.long") ? 10_000 : 1_000;

  /** A slow machine needs a minute for all handshakes, and others would have to wait for that. */
  private static final int UNANSWERED = 100;

  @TempDir static Path directory;
  private static PrivateAuthority authority;

  @BeforeAll
  static void issueCertificates() throws IOException {
    authority = PrivateAuthority.open(directory);
    authority.issue(HOST, List.of(), Duration.ofDays(1));
  }

  @Test
  void sendsSmallAndLargeMessages() throws IOException {
    try (TestNode a = TestNode.start(A, tls(A));
        TestNode b = TestNode.start(B, tls(B))) {
      Connection connection = a.connect(b);
      Pid sender = new Pid(Atom.of(A), 1, 0, 1);
      TupleTerm control = TupleTerm.of(IntegerTerm.of(6), sender, Atom.EMPTY, Atom.of("x"));
      byte[] large = new byte[3_000_000];
      large[large.length - 1] = 7;
      a.onLoop(() -> {
        connection.send(control, BinaryTerm.of(large));
        connection.send(control, Atom.of("last"));
      });
      Await.until("both messages arrive", () -> b.handler.messages.size() == 2);
      assertEquals(BinaryTerm.of(large), b.handler.messages.get(0).payload());
      assertEquals(Atom.of("last"), b.handler.messages.get(1).payload());
      b.endpoint.disconnect(A);
      a.handler.awaitEvents("connected " + B, "closed " + B + " REMOTE_CLOSED");
    }
  }

  @Test
  void refusesACertificateOfAnotherAuthority() throws IOException {
    PrivateAuthority other = PrivateAuthority.open(directory.resolve("other"));
    other.issue(HOST, List.of(), Duration.ofDays(1));
    String reason = "the certificate was issued by an authority that is not trusted here";
    try (TestNode a = TestNode.start(A, tls(A));
        TestNode b = TestNode.start(B, tls(B, other, HOST, trustedBy(authority, other)))) {
      assertRefusedBothWays(ConnectFailure.TLS, a, b, reason);
    }
  }

  @Test
  void refusesAnExpiredCertificate() throws IOException {
    String node = "short-lived@" + HOST;
    try (TestNode a = TestNode.start(A, tls(A));
        TestNode b = startShortLived(node)) {
      Path certificate = authority.certificate(node);
      Instant end = PemFiles.certificates(certificate).get(0).getNotAfter().toInstant();
      Await.until("the certificate expires", () -> Instant.now().isAfter(end));
      assertRefusedBothWays(ConnectFailure.TLS_OUTDATED, a, b, "the certificate expired at " + end);
    }
  }

  /** Starts a node whose certificate expires soon. A busy machine may need more than 3 s for it. */
  private TestNode startShortLived(String node) throws IOException {
    for (Duration validity = Duration.ofSeconds(3); ; validity = validity.multipliedBy(2)) {
      authority.issue(node, List.of(), validity);
      try {
        return TestNode.start(node, tls(node, authority, node, authority.certificate()));
      } catch (IOException e) {
        assertTrue(validity.toSeconds() < 20, e.toString());
      }
    }
  }

  @Test
  void refusesANodeWithTheCertificateOfAnotherOne() throws IOException {
    authority.issue("c@" + HOST, List.of(), Duration.ofDays(1));
    UnaryOperator<DistEndpointBuilder> stolen =
        tls("c@" + HOST, authority, "c@" + HOST, authority.certificate());
    String reason = "the certificate is valid for c@127.0.0.1, not for b@127.0.0.1";
    try (EndpointLog log = new EndpointLog();
        TestNode a = TestNode.start(A, tls(A));
        TestNode b = TestNode.start(B, stolen)) {
      assertFails(ConnectFailure.TLS, a, b, "the peer's certificate is refused: " + reason);
      assertFails(ConnectFailure.NOT_ALLOWED, b, a, "its log has the reason");
      log.await("handshake with " + B);
      log.await(reason);
    }
  }

  /** Discovery may know a node by another name. The node that answers is then dialed by its own. */
  @Test
  void namesTheNodeThatAnswersUnderAnotherName() throws IOException {
    try (TestNode a = TestNode.start(A, tls(A));
        TestNode b = TestNode.start(B, tls(B))) {
      a.ports.put("b@other-name", b.endpoint.port());
      ConnectException failure = Await.failure(a.endpoint.connect("b@other-name"));
      assertEquals(ConnectFailure.WRONG_NODE, failure.failure());
      assertEquals(List.of(B), failure.nodesFound());
    }
  }

  @Test
  void bothSidesSayThatOneOfThemDoesNotUseTls() throws IOException {
    try (EndpointLog log = new EndpointLog();
        TestNode a = TestNode.start(A, tls(A));
        TestNode plain = TestNode.start(B)) {
      assertFails(ConnectFailure.TLS_CLOSED, a, plain, "does it use TLS?");
      log.await("the peer uses TLS, and this node does not");
      assertFails(ConnectFailure.NOT_ALLOWED, plain, a, "its log has the reason");
      log.await("the peer does not use TLS, which this node requires");
    }
  }

  @Test
  void refusesAPeerWithoutACertificate() throws Exception {
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    KeyStore authorities = KeyStore.getInstance("PKCS12");
    authorities.load(null, null);
    authorities.setCertificateEntry("ca", PemFiles.certificates(authority.certificate()).get(0));
    trust.init(authorities);
    SSLContext anonymous = SSLContext.getInstance("TLS");
    anonymous.init(null, trust.getTrustManagers(), null);
    try (EndpointLog log = new EndpointLog();
        TestNode a = TestNode.start(A, tls(A));
        Socket socket = anonymous.getSocketFactory().createSocket(HOST, a.endpoint.port())) {
      assertThrows(SSLException.class, () -> socket.getInputStream().read());
      log.await("the peer has no certificate");
    }
  }

  /** As a doctor that ends during a dial, or a balancer that checks the port. */
  @Test
  void aCallerThatHangsUpIsNoWarning() throws IOException {
    try (EndpointLog log = new EndpointLog();
        TestNode a = TestNode.start(A, tls(A));
        TestNode plain = TestNode.start(B);
        Socket socket = new Socket(HOST, a.endpoint.port())) {
      socket.getOutputStream().write(clientHello());
      assertEquals(Handshake.TLS_RECORD, socket.getInputStream().read());
      socket.shutdownOutput();
      socket.getInputStream().readAllBytes();
      // The log is written in the background, so wait for a later line.
      assertFails(ConnectFailure.NOT_ALLOWED, plain, a, "its log has the reason");
      log.await("the peer does not use TLS, which this node requires");
      String caller = ":" + socket.getLocalPort() + " ";
      assertEquals(List.of(), log.lines().stream().filter(line -> line.contains(caller)).toList());
    }
  }

  /** Sends damaged and truncated TLS handshakes, and none that is valid. */
  @Test
  void damagedHandshakesDoNotAffectOthers() throws Exception {
    byte[] valid = clientHello();
    Random random = new Random(20261218);
    // The log comes last, because Netty warns at its start on a machine without a network card.
    try (TestNode a = TestNode.start(A, tls(A));
        TestNode b = TestNode.start(B, tls(B));
        EndpointLog netty = new EndpointLog("io.netty")) {
      for (int i = 0; i < HOSTILE_CONNECTIONS; i++) {
        byte[] damaged = Arrays.copyOf(valid, 1 + random.nextInt(2 * valid.length));
        for (int flips = 1 + random.nextInt(20); flips > 0; flips--) {
          damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
        }
        try (Socket socket = new Socket(HOST, a.endpoint.port())) {
          socket.getOutputStream().write(damaged);
        } catch (IOException e) {
          // The node has closed the connection while this test was writing.
        }
        if (i % UNANSWERED == 0) {
          a.onLoop(() -> {});
        }
      }
      assertTrue(b.connect(a).peer().encrypted());
      a.handler.awaitEvents("connected " + B);
      assertEquals(List.of(), netty.lines());
    }
  }

  /** An unauthenticated client can start TLS handshakes faster than a node completes them. */
  @Test
  void dropsTheWaitingWorkOfAbandonedHandshakes() throws Exception {
    byte[] hello = clientHello();
    List<Socket> sockets = new ArrayList<>();
    StalledIdentity identity = new StalledIdentity(files(A));
    UnaryOperator<DistEndpointBuilder> options =
        builder -> builder.tls(identity).tickTime(Duration.ofSeconds(2)).maxHandshakes(1);
    try (TestNode a = TestNode.start(A, options);
        TestNode b = TestNode.start(B, tls(B))) {
      try {
        Await.result(identity.stalled);
        // Each handshake displaces the previous one.
        for (int i = 0; i < UNANSWERED; i++) {
          Socket socket = new Socket(HOST, a.endpoint.port());
          sockets.add(socket);
          socket.getOutputStream().write(hello);
          Await.until("the handshake starts", () -> identity.engines.size() == sockets.size());
        }
        Await.until("at most the last engine is left", () -> identity.enginesInMemory() <= 1);
      } finally {
        identity.resumed.complete(null);
        for (Socket socket : sockets) {
          socket.close();
        }
      }
      assertTrue(b.connect(a).peer().encrypted());
    }
  }

  /** Blocks the thread for TLS until {@link #resumed} completes. */
  private static final class StalledIdentity implements TlsIdentity {
    final CompletableFuture<Void> stalled = new CompletableFuture<>();
    final CompletableFuture<Void> resumed = new CompletableFuture<>();
    final List<WeakReference<SSLEngine>> engines = new CopyOnWriteArrayList<>();
    private final TlsIdentity files;

    StalledIdentity(TlsIdentity files) {
      this.files = files;
    }

    long enginesInMemory() {
      System.gc();
      return engines.stream().filter(engine -> !engine.refersTo(null)).count();
    }

    @Override
    public void refresh() {
      stalled.complete(null);
      resumed.join();
    }

    @Override
    public SSLEngine accept() {
      SSLEngine engine = files.accept();
      engines.add(new WeakReference<>(engine));
      return engine;
    }

    @Override
    public SSLEngine dial() {
      return files.dial();
    }

    @Override
    public void verify(NodeName peer, SSLSession session) throws CertificateException {
      files.verify(peer, session);
    }

    @Override
    public boolean isRevoked(SSLSession session) {
      return files.isRevoked(session);
    }
  }

  /** Returns the first message of a valid TLS handshake. */
  private static byte[] clientHello() throws IOException {
    ByteBuffer hello = ByteBuffer.allocate(64 << 10);
    files(A).dial().wrap(ByteBuffer.allocate(0), hello);
    assertEquals(Handshake.TLS_RECORD, hello.get(0));
    return Arrays.copyOf(hello.array(), hello.position());
  }

  @Test
  void duringAnUpgradeTlsIsPreferredAndPlainPeersAreAccepted() throws IOException {
    UnaryOperator<DistEndpointBuilder> prefer = tls(A).andThen(o -> o.plainAllowed(true))::apply;
    try (EndpointLog log = new EndpointLog();
        TestNode a = TestNode.start(A, prefer);
        TestNode b = TestNode.start(B, tls(B));
        TestNode plain = TestNode.start("c@" + HOST)) {
      assertTrue(a.connect(b).peer().encrypted());
      assertFalse(a.connect(plain).peer().encrypted());
      log.await("c@127.0.0.1: TLS is not possible, trying without");
      a.endpoint.disconnect(plain.name);
      plain.handler.awaitEvent("closed " + A + " REMOTE_CLOSED");
      assertFalse(plain.connect(a).peer().encrypted());
    }
  }

  @Test
  void trustsANewAuthorityWithoutRestart() throws IOException {
    PrivateAuthority next = PrivateAuthority.open(directory.resolve("next"));
    next.issue(HOST, List.of(), Duration.ofDays(1));
    Path both = trustedBy(authority, next);
    Path changing = Files.copy(authority.certificate(), directory.resolve("changing.pem"));
    UnaryOperator<DistEndpointBuilder> identity = tls(A, authority, HOST, changing);
    try (TestNode a =
            TestNode.start(A, identity.andThen(o -> o.tickTime(Duration.ofSeconds(1)))::apply);
        TestNode b = TestNode.start(B, tls(B, next, HOST, both))) {
      assertFails(ConnectFailure.TLS, a, b, "is not trusted here");
      Files.copy(both, changing, StandardCopyOption.REPLACE_EXISTING);
      Await.until(
          "the new authority is trusted",
          () -> a.endpoint.connect(B).handle((up, e) -> e == null).toCompletableFuture().get());
    }
  }

  @Test
  void refusesAndDisconnectsANodeWhoseCertificateIsRevoked() throws IOException {
    PrivateAuthority strict = PrivateAuthority.open(directory.resolve("strict"));
    strict.issue("lost@" + HOST, List.of(), Duration.ofDays(1));
    strict.issue(A, List.of(), Duration.ofDays(1));
    strict.issue(B, List.of(), Duration.ofDays(1));
    strict.revoke("lost@" + HOST);
    UnaryOperator<DistEndpointBuilder> identity = tls(A, strict, A, strict.certificate());
    UnaryOperator<DistEndpointBuilder> unaware =
        tls(B, strict, B, Files.copy(strict.certificate(), directory.resolve("unaware.pem")));
    UnaryOperator<DistEndpointBuilder> quick = options -> options.tickTime(Duration.ofSeconds(6));
    try (EndpointLog log = new EndpointLog();
        TestNode a = TestNode.start(A, identity.andThen(quick)::apply);
        TestNode b = TestNode.start(B, unaware.andThen(quick)::apply)) {
      a.connect(b);
      // The connection still uses the certificate that this one replaces.
      strict.issue(B, List.of(), Duration.ofDays(1));
      strict.revoke(B);
      log.await(B + " is disconnected: its certificate was revoked");
      assertRefusedBothWays(ConnectFailure.TLS_OUTDATED, a, b, "the certificate was revoked");
      log.await("the certificate was revoked; it names " + B);
    }
    IOException refused =
        assertThrows(IOException.class, () -> tls(B, strict, B, strict.certificate()));
    assertTrue(refused.getMessage().endsWith("the certificate was revoked"), refused.getMessage());
    assertEquals(
        3, PemFiles.revocationLists(strict.certificate()).get(0).getRevokedCertificates().size());
  }

  /** Both sides report {@code reason}, or that the other one has it in its log. */
  private static void assertRefusedBothWays(
      ConnectFailure ofGood, TestNode good, TestNode bad, String reason) {
    try (EndpointLog log = new EndpointLog()) {
      assertFails(ofGood, good, bad, "the peer's certificate is refused: " + reason);
      log.await("the peer refuses the certificate of this node (");
      assertFails(ConnectFailure.TLS, bad, good, "the peer refuses the certificate of this node (");
      log.await("the peer's certificate is refused: " + reason);
    }
  }

  private static void assertFails(ConnectFailure kind, TestNode from, TestNode to, String message) {
    ConnectException failure = Await.failure(from.knows(to).endpoint.connect(to.name));
    assertEquals(kind, failure.failure(), failure.getMessage());
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  private static Path trustedBy(PrivateAuthority... authorities) throws IOException {
    StringBuilder all = new StringBuilder();
    for (PrivateAuthority trusted : authorities) {
      all.append(Files.readString(trusted.certificate()));
    }
    return Files.writeString(Files.createTempFile(directory, "ca", ".pem"), all);
  }

  private static UnaryOperator<DistEndpointBuilder> tls(String node) throws IOException {
    return tls(node, authority, HOST, authority.certificate());
  }

  private static UnaryOperator<DistEndpointBuilder> tls(
      String node, PrivateAuthority issuer, String name, Path trusted) throws IOException {
    NodeCertificates files =
        new NodeCertificates(
            NodeName.parse(node), issuer.certificate(name), issuer.key(name), trusted);
    return builder -> builder.tls(files);
  }

  private static NodeCertificates files(String node) throws IOException {
    return new NodeCertificates(
        NodeName.parse(node),
        authority.certificate(HOST),
        authority.key(HOST),
        authority.certificate());
  }
}
