package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which failures of a real handshake keep a restarted join-only voter unready. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the nodes use further loopback addresses")
class RefusedRolloutTest {
  private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
  private static final Duration VALID = Duration.ofDays(30);

  @TempDir Path folder;
  private final int port = Ports.free();
  private final int epmdPort = Ports.free();
  private final List<Swarm> running = new ArrayList<>();

  @BeforeEach
  void foundAndStop() throws Exception {
    for (int i = 0; i < 3; i++) {
      running.add(node(i).joinOnly(false).start());
    }
    for (Swarm node : running.subList(1, 3)) {
      Await.result(node.connect(running.get(0).self().name()));
    }
    Await.until("three voters", () -> running.stream().allMatch(RefusedRolloutTest::hasAllVoters));
    stopAll();
  }

  private static boolean hasAllVoters(Swarm node) {
    return node.readiness().isReady() && node.topology().voters().seats().size() == 3;
  }

  /** Voters that stop together keep their seats. */
  @AfterEach
  void stopAll() throws InterruptedException {
    List<Thread> stops = running.stream().map(node -> new Thread(node::close)).toList();
    stops.forEach(Thread::start);
    for (Thread stop : stops) {
      stop.join();
    }
    running.clear();
  }

  @Test
  void anotherCookieOrAuthorityIsARefusal() throws Exception {
    UnaryOperator<SwarmBuilder> right = tls("right", VALID, TlsMode.REQUIRE);
    for (int i = 0; i < 2; i++) {
      running.add(right.apply(node(i)).start());
    }
    assertRefused(right.apply(node(2)).cookie("another"), "the cookies differ");
    assertRefused(tls("other", VALID, TlsMode.REQUIRE).apply(node(2)), "not trusted here");
    assertRefused(node(2), "does not allow");
    assertRefused(trustingBothAuthorities(), "refuses the certificate");
    assertBecomesReady(right.apply(node(2)));
  }

  @Test
  void anExpiredCertificateOfTheOtherSideIsNoRefusal() throws Exception {
    UnaryOperator<SwarmBuilder> expired = tls("right", Duration.ofMinutes(-30), TlsMode.REQUIRE);
    for (int i = 0; i < 2; i++) {
      // Only a leaf starts with such a certificate. The handshake ends before that matters.
      running.add(expired.apply(plainNode(i)).leaf(true).start());
    }
    for (TlsMode mode : List.of(TlsMode.REQUIRE, TlsMode.PREFER)) {
      assertBecomesReady(tls("right", VALID, mode).apply(node(2)));
    }
  }

  @Test
  void votersWithoutTlsRefuseANodeThatRequiresIt() throws Exception {
    for (int i = 0; i < 2; i++) {
      running.add(withEpmd(node(i)).start());
    }
    assertRefused(withEpmd(tls("right", VALID, TlsMode.REQUIRE).apply(node(2))), "use TLS?");
  }

  @Test
  void aProxyWithoutANodeIsNoRefusal() throws Exception {
    try (ServerSocket first = proxy(0);
        ServerSocket second = proxy(1)) {
      assertBecomesReady(node(2));
      assertBecomesReady(tls("right", VALID, TlsMode.REQUIRE).apply(node(2)));
      assertFalse(first.isClosed() || second.isClosed());
    }
  }

  private ServerSocket proxy(int index) throws IOException {
    ServerSocket server = new ServerSocket(port, 16, InetAddress.getByName(HOSTS.get(index)));
    new Thread(
            () -> {
              while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                  socket.getInputStream().read();
                } catch (IOException e) {
                  // The test has ended, or the node has given up first.
                }
              }
            })
        .start();
    return server;
  }

  /** The problem comes at the moment at which a voter that is alone becomes ready. */
  private static void assertRefused(SwarmBuilder settings, String reason) {
    try (Swarm node = settings.start()) {
      Await.until(reason, () -> node.problems().stream().anyMatch(RefusedRolloutTest::isQuorum));
      String why = String.join("; ", node.readiness().waitingFor());
      assertTrue(why.contains("voters refuse it") && why.contains(reason), why + node.problems());
      assertFalse(node.problems().toString().contains("voters reset"));
    }
  }

  private static boolean isQuorum(Problem problem) {
    return problem.kind() == Problem.Kind.QUORUM;
  }

  private static void assertBecomesReady(SwarmBuilder settings) {
    try (Swarm node = settings.start()) {
      Await.until("readiness", () -> node.readiness().isReady());
    }
  }

  private SwarmBuilder trustingBothAuthorities() throws IOException {
    PrivateAuthority other = PrivateAuthority.open(folder.resolve("other"));
    Path right = PrivateAuthority.open(folder.resolve("right")).certificate();
    String both = Files.readString(right) + Files.readString(other.certificate());
    Path trusted = Files.writeString(folder.resolve("both.pem"), both);
    return node(2).tls(other.certificate("valid.test"), other.key("valid.test"), trusted);
  }

  private UnaryOperator<SwarmBuilder> tls(String issuer, Duration validity, TlsMode mode)
      throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder.resolve(issuer));
    String name = validity.isNegative() ? "expired.test" : "valid.test";
    authority.issue(name, HOSTS, validity);
    return node ->
        node.tls(authority.certificate(name), authority.key(name), authority.certificate(), mode);
  }

  private SwarmBuilder withEpmd(SwarmBuilder node) {
    return node.epmd(EpmdMode.AUTO).epmdPort(epmdPort);
  }

  private SwarmBuilder node(int index) {
    return plainNode(index)
        .quorum(Quorum.majorityOf(3))
        .joinOnly(true)
        .lease(Duration.ofSeconds(2))
        .discoveryGrace(Duration.ofSeconds(1))
        .dataDirectory(folder.resolve("data" + index));
  }

  private SwarmBuilder plainNode(int index) {
    return Swarm.builder()
        .name("app" + index + "@" + HOSTS.get(index))
        .cookie("rollout")
        .epmd(EpmdMode.NONE)
        .distPort(port);
  }
}
