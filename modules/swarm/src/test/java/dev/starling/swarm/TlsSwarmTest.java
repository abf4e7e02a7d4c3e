package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A swarm that changes to TLS, node by node. */
@Tag("slow")
class TlsSwarmTest {
  private static final String HOST = "127.0.0.1";

  @TempDir static Path directory;
  private static PrivateAuthority authority;
  private static int epmdPort;

  @BeforeAll
  static void prepare() throws IOException {
    authority = PrivateAuthority.open(directory);
    authority.issue(HOST, List.of(), Duration.ofDays(1));
    epmdPort = Ports.free();
  }

  @Test
  void listsNodesWithoutTlsUntilItIsRequired() throws Exception {
    try (Swarm a = node("a", TlsMode.PREFER).start()) {
      try (Swarm plain = node("b").start()) {
        connect(plain, a);
        awaitPlainNodes(a, List.of("b@127.0.0.1"));
      }
      try (Swarm b = node("b", TlsMode.PREFER).start()) {
        connect(b, a);
        awaitPlainNodes(a, List.of());
      }
      try (Swarm b = node("b", TlsMode.REQUIRE).start()) {
        connect(b, a);
        awaitPlainNodes(a, List.of());
      }
    }
  }

  @Test
  void reportsACertificateThatExpiresSoon() throws Exception {
    String name = "c@" + HOST;
    authority.issue(name, List.of(), Duration.ofHours(3));
    SwarmBuilder expiring =
        node("c").tls(authority.certificate(name), authority.key(name), authority.certificate());
    try (Swarm longer = node("a", TlsMode.REQUIRE).start();
        Swarm c = expiring.start()) {
      connect(c, longer);
      assertEquals(
          List.of(Problem.Kind.CERTIFICATE), c.problems().stream().map(Problem::kind).toList());
      assertEquals(List.of(), longer.problems());
    }
  }

  @Test
  @Tag("full")
  void aBaseWarnsOfTheCertificateOfALeafUntilItShowsANewOne() throws Exception {
    String name = "truck@" + HOST;
    authority.issue(name, List.of(), Duration.ofHours(3));
    try (Swarm base = node("a", TlsMode.REQUIRE).start()) {
      try (Swarm truck = leaf(name).start()) {
        connect(truck, base);
        awaitProblems(base, Problem.Kind.CERTIFICATE, List.of(name + " [leaf-certificate]"));
      }
      try (Swarm truck = node("truck", TlsMode.REQUIRE).leaf(true).start()) {
        connect(truck, base);
        awaitProblems(base, Problem.Kind.CERTIFICATE, List.of());
      }
    }
  }

  @Test
  @Tag("full")
  void aRegisterKeepsThatWarningThroughRestartsUntilARevocation(@TempDir Path own)
      throws Exception {
    PrivateAuthority fleet = PrivateAuthority.open(own.resolve("certs"));
    fleet.issue(HOST, List.of(), Duration.ofDays(1));
    String name = "parked@" + HOST;
    fleet.issue(name, List.of(), Duration.ofHours(3));
    List<String> due = List.of(name + " [leaf-certificate]");
    SwarmBuilder depot =
        node("depot")
            .tls(fleet.certificate(HOST), fleet.key(HOST), fleet.certificate())
            .dataDirectory(own.resolve("data"))
            .register("vehicles");
    SwarmBuilder parked =
        node("parked")
            .leaf(true)
            .tls(fleet.certificate(name), fleet.key(name), fleet.certificate());
    try (Swarm base = depot.start();
        Swarm truck = parked.start()) {
      connect(truck, base);
      awaitProblems(base, Problem.Kind.CERTIFICATE, due);
    }
    for (int restart = 0; restart < 2; restart++) {
      try (Swarm base = depot.start()) {
        awaitProblems(base, Problem.Kind.CERTIFICATE, due);
        assertEquals(1, base.gauges().get("leaf_certificates_due"));
      }
    }
    try (Swarm base = depot.start()) {
      awaitProblems(base, Problem.Kind.CERTIFICATE, due);
      fleet.revoke(name);
      awaitProblems(base, Problem.Kind.CERTIFICATE, List.of());
    }
    // The list of serial numbers is enough, as with an authority of the user.
    Files.write(
        fleet.certificate(),
        Files.readAllLines(fleet.certificate()).stream()
            .filter(line -> !line.startsWith("Revoked"))
            .toList());
    try (Swarm base = depot.start()) {
      base.awaitData(Duration.ofSeconds(30));
      var entries = base.map("vehicles", String.class, Value.class);
      entries.put("foreign", Value.of(1)).toCompletableFuture().join();
      awaitProblems(base, Problem.Kind.STATE, List.of("map vehicles [register-foreign-value]"));
      assertEquals(name, entries.get(name).orElseThrow().get("certificate").text("name"));
      assertEquals(List.of(), subjects(base, Problem.Kind.CERTIFICATE));
    }
  }

  @Test
  @Tag("full")
  void aRestrictedLeafNeedsItsOwnCertificateUnlessTheBaseOnlyPrefersTls() throws Exception {
    Rights rights = Rights.parse("base*@* all\nvan*@* restricted\nfull@* send-own");
    String van = "van1@" + HOST;
    authority.issue(van, List.of(), Duration.ofDays(1));
    try (Swarm requiring = node("base1", TlsMode.REQUIRE).rights(rights).start();
        Swarm preferring = node("base2", TlsMode.PREFER).rights(rights).start();
        Swarm full = node("full", TlsMode.REQUIRE).leaf(true).rights(rights).start()) {
      connect(full, requiring);
      String plain = "rights [restricted-without-tls]";
      try (Swarm unbound = node("van1", TlsMode.REQUIRE).leaf(true).rights(rights).start()) {
        assertThrows(ExecutionException.class, () -> connect(unbound, requiring));
        awaitProblems(
            requiring, Problem.Kind.RIGHTS, List.of(van + " [certificate-binds-no-name]"));
        assertTrue(requiring.problems().toString().contains("starling certs " + van));
        connect(unbound, preferring);
        awaitProblems(
            preferring,
            Problem.Kind.RIGHTS,
            List.of("restricted leaves [certificate-binds-no-name]", plain));
      }
      try (Swarm bound = leaf(van).rights(rights).start()) {
        connect(bound, requiring);
        connect(bound, preferring);
        awaitProblems(requiring, Problem.Kind.RIGHTS, List.of());
        awaitProblems(preferring, Problem.Kind.RIGHTS, List.of(plain));
      }
    }
  }

  @Test
  @Tag("full")
  void aRegisterNamesTheParkedLeavesThatRequiredTlsWouldLockOut(@TempDir Path data)
      throws Exception {
    Rights rights = Rights.parse("depot@* all\nbus*@* restricted\nfull@* send-own");
    SwarmBuilder depot =
        node("depot", TlsMode.PREFER).rights(rights).register("vehicles").dataDirectory(data);
    authority.issue("bus1@" + HOST, List.of(), Duration.ofDays(1));
    try (Swarm base = depot.start()) {
      visit(base, leaf("bus1@" + HOST).rights(rights));
      visit(base, node("bus1").rights(rights)); // It has lost its certificate.
      visit(base, node("bus2", TlsMode.REQUIRE).rights(rights));
      visit(base, node("full", TlsMode.REQUIRE));
    }
    String prefers = "rights [restricted-without-tls]";
    try (Swarm base = depot.start()) {
      awaitPlainNodes(base, List.of("registered leaves"));
      awaitProblems(
          base,
          Problem.Kind.RIGHTS,
          List.of("restricted leaves [certificate-binds-no-name]", prefers));
      String texts = base.problems().toString();
      assertTrue(texts.contains("of bus1@127.0.0.1 had no TLS"), texts);
      assertTrue(texts.contains("used by bus2@127.0.0.1;"), texts);

      visit(base, leaf("bus1@" + HOST).rights(rights));
      base.map("vehicles", String.class, Value.class).remove("bus2@" + HOST);
      awaitPlainNodes(base, List.of());
      awaitProblems(base, Problem.Kind.RIGHTS, List.of(prefers));
    }
  }

  private static void visit(Swarm base, SwarmBuilder vehicle) throws Exception {
    try (Swarm leaf = vehicle.leaf(true).start()) {
      connect(leaf, base);
      Await.until(
          "the base has answered a ping, and so has read the hello",
          () -> leaf.monitor().all().stream().anyMatch(node -> !node.rtt().isEmpty()));
    }
  }

  @Test
  void aBaseWithRestrictedLeavesNeedsTlsBeyondLoopback() {
    Rights rights = Rights.parse("base@* all\nvan*@* restricted");
    for (SwarmBuilder open :
        List.of(node("base").listen("0.0.0.0"), node("base").name("base@depot"))) {
      String error =
          assertThrows(IllegalArgumentException.class, () -> open.rights(rights).start().close())
              .getMessage();
      assertTrue(error.contains("without TLS") && error.contains("starling certs"), error);
    }
    node("base").rights(rights).start().close();
    node("base", TlsMode.PREFER).listen("0.0.0.0").rights(rights).start().close();
  }

  @Test
  @Tag("full")
  void aRunningBaseWithoutTlsTakesNoRightsThatRestrict(@TempDir Path own) throws Exception {
    Path file = Files.writeString(own.resolve("rights"), "base@* all\n");
    try (Swarm base = node("base").listen("0.0.0.0").rightsFile(file).start()) {
      Files.writeString(file, "base@* all\nvan*@* restricted\n");
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      while (base.problems().isEmpty() && System.nanoTime() < end) {
        LockSupport.parkNanos(5_000_000);
      }
      String problems = base.problems().toString();
      assertTrue(problems.matches("(?s).*unusable-file.*without TLS any leaf.*"), problems);
    }
  }

  @Test
  void onlyALeafStartsWithAnExpiredCertificateAndPeersStillRefuseIt() throws Exception {
    String name = "old@" + HOST;
    authority.issue(name, List.of(), Duration.ofMinutes(-30));
    assertThrows(SwarmException.class, () -> leaf(name).leaf(false).start().close());
    assertThrows(SwarmException.class, () -> leaf(name).name("other@" + HOST).start().close());
    try (Swarm base = node("a", TlsMode.REQUIRE).start();
        Swarm truck = leaf(name).start()) {
      truck.counter("trips").add(1).toCompletableFuture().join();
      awaitProblems(truck, Problem.Kind.CERTIFICATE, List.of("certificate of this node"));
      assertThrows(ExecutionException.class, () -> connect(truck, base));
    }
  }

  private static SwarmBuilder leaf(String name) {
    return node("leaf")
        .name(name)
        .leaf(true)
        .tls(authority.certificate(name), authority.key(name), authority.certificate());
  }

  @Test
  void doesNotStartWithTheCertificateOfAnotherHost() {
    SwarmBuilder elsewhere =
        node("a", TlsMode.REQUIRE).name("a@localhost").epmd(EpmdMode.NONE).distPort(9_100);
    SwarmException refused = assertThrows(SwarmException.class, () -> elsewhere.start().close());
    assertTrue(
        refused
            .getMessage()
            .endsWith(
                "the certificate is valid for nodes on 127.0.0.1, not for a@localhost; one for this node alone has CN=a@localhost and the alternative name DNS:localhost"),
        refused.getMessage());
  }

  private static void awaitPlainNodes(Swarm swarm, List<String> nodes) {
    awaitProblems(swarm, Problem.Kind.PLAIN, nodes);
  }

  private static void awaitProblems(Swarm swarm, Problem.Kind kind, List<String> nodes) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!subjects(swarm, kind).equals(nodes) && System.nanoTime() < end) {
      LockSupport.parkNanos(5_000_000);
    }
    assertEquals(nodes, subjects(swarm, kind));
  }

  private static List<String> subjects(Swarm swarm, Problem.Kind kind) {
    return swarm.problems().stream()
        .filter(problem -> problem.kind() == kind)
        .map(Problem::subject)
        .toList();
  }

  private static void connect(Swarm from, Swarm to) throws Exception {
    from.connect(to.self().name()).toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static SwarmBuilder node(String alive) {
    return Swarm.builder().name(alive + "@" + HOST).cookie("tls-swarm-test").epmdPort(epmdPort);
  }

  private static SwarmBuilder node(String alive, TlsMode mode) {
    return node(alive)
        .tls(authority.certificate(HOST), authority.key(HOST), authority.certificate(), mode);
  }
}
