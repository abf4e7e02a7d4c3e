package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.internal.RefusedCertificate;
import dev.starling.erldist.internal.RefusedCertificate.Fault;
import dev.starling.erldist.support.Ports;
import dev.starling.erldist.tls.PemFiles;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node says about certificates that keep a node out, now or soon. */
@Tag("full")
class CertificateProblemsTest {
  private static final String HOST = "127.0.0.1";
  private static final String TRUCK = "truck@fleet";
  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration EXPIRED = Duration.ofMinutes(-30);

  @TempDir Path folder;
  private final int port = Ports.free();
  private Rights rights = Rights.ALL;

  private PrivateAuthority authority(String name) throws IOException {
    return PrivateAuthority.open(folder.resolve(name));
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder()
        .name(name)
        .cookie("certificate-problems")
        .rights(rights)
        .epmd(EpmdMode.NONE)
        .leaveTimeout(Duration.ofSeconds(1));
  }

  private Swarm base(PrivateAuthority by, Path trusted) throws IOException {
    by.issue(HOST, List.of(), MONTH);
    return node("base@" + HOST)
        .distPort(port)
        .tls(by.certificate(HOST), by.key(HOST), trusted)
        .start();
  }

  private Swarm leaf(String name, PrivateAuthority by, Path trusted) {
    return node(name)
        .leaf(true)
        .bases(HOST + ":" + port)
        .tls(by.certificate(name), by.key(name), trusted)
        .start();
  }

  private Path trusting(String file, PrivateAuthority... authorities) throws IOException {
    StringBuilder text = new StringBuilder();
    for (PrivateAuthority each : authorities) {
      text.append(Files.readString(each.certificate()));
    }
    return Files.move(
        Files.writeString(folder.resolve("whole"), text),
        folder.resolve(file),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private static List<String> problems(Swarm node) {
    return node.problems().stream().map(each -> each.kind() + " " + each.subject()).toList();
  }

  private static void awaitProblems(Swarm node, String... expected) throws Exception {
    try {
      Await.until("the problems fit", () -> problems(node).equals(List.of(expected)));
    } catch (AssertionError e) {
      assertEquals(List.of(expected), problems(node));
    }
  }

  private static void awaitMember(Swarm base, String name) throws Exception {
    Await.until(
        name + " is connected",
        () -> base.monitor().health(name).filter(health -> health.connected()).isPresent());
  }

  @Test
  void namesAnExpiredVehicleUntilItConnectsButNoStranger() throws Exception {
    PrivateAuthority own = authority("own");
    PrivateAuthority foreign = authority("foreign");
    foreign.issue("stranger@fleet", List.of(), EXPIRED);
    try (Swarm base = base(own, own.certificate());
        Swarm stranger = leaf("stranger@fleet", foreign, trusting("both", own, foreign))) {
      Await.until(
          "the stranger is refused",
          () -> stranger.problems().toString().contains("refuses the certificate"));
      for (int round = 0; round < 2; round++) {
        own.issue(TRUCK, List.of(), EXPIRED);
        try (Swarm truck = leaf(TRUCK, own, own.certificate())) {
          awaitProblems(base, "CERTIFICATE " + truck.self().name() + " [locked-out]");
          assertTrue(base.problems().get(0).text().contains("the certificate expired at "));
        }
        own.issue(TRUCK, List.of(), MONTH);
        try (Swarm truck = leaf(TRUCK, own, own.certificate())) {
          awaitMember(base, truck.self().name());
          awaitProblems(base);
        }
      }
    }
  }

  /** Each node that listens shows its certificate to anybody, who can keep it until it expires. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the partner uses a second loopback address")
  void theFormerCertificateOfAWorkingNodeFiresNoAlert() throws Exception {
    String other = "127.0.0.2";
    PrivateAuthority own = authority("own");
    List<SwarmBuilder> callers = new ArrayList<>();
    for (String name : List.of(HOST, other, TRUCK, "van@fleet")) {
      own.issue(name, List.of(), EXPIRED);
      callers.add(
          node(name.contains("@") ? name : "any@" + name)
              .leaf(true)
              .bases(HOST + ":" + port)
              .tls(
                  Files.copy(own.certificate(name), folder.resolve(name + ".pem")),
                  Files.copy(own.key(name), folder.resolve(name + ".key")),
                  own.certificate()));
      own.issue(name, List.of(), MONTH);
    }
    try (Swarm base = base(own, own.certificate());
        Swarm partner =
            node("partner@" + other)
                .distPort(port)
                .tls(own.certificate(other), own.key(other), own.certificate())
                .start();
        Swarm truck = leaf(TRUCK, own, own.certificate())) {
      partner.connect("base@" + HOST).toCompletableFuture().join();
      awaitMember(base, partner.self().name());
      awaitMember(base, truck.self().name());
      for (SwarmBuilder each : callers) {
        try (Swarm caller = each.start()) {
          Await.until(
              "it is refused",
              () -> caller.problems().toString().contains("refuses the certificate"));
        }
      }
      awaitProblems(base, "CERTIFICATE van@fleet [locked-out]");
    }
  }

  @Test
  void theDialsOfASuspendedVehicleFireNoAlertWhateverItsCertificate() throws Exception {
    PrivateAuthority own = authority("own");
    own.issue(TRUCK, List.of(), MONTH);
    own.issue("van@fleet", List.of(), EXPIRED);
    rights = Rights.parse("*@fleet refuse\nunlisted refuse\nbase@* all\n*@fleet restricted");
    try (Swarm base = base(own, own.certificate());
        Swarm truck = leaf(TRUCK, own, own.certificate());
        Swarm van = leaf("van@fleet", own, own.certificate())) {
      awaitProblems(
          base,
          "CANDIDATE " + TRUCK + " [suspended]",
          "CANDIDATE " + van.self().name() + " [suspended]");
      Await.until(
          "it says why", () -> truck.problems().toString().contains("that name is suspended"));
    }
  }

  @Test
  void aRevokedVehicleNeedsNoRenewalAndFiresNoAlert() throws Exception {
    PrivateAuthority own = authority("own");
    own.issue(TRUCK, List.of(), Duration.ofHours(3));
    try (Swarm base = base(own, own.certificate());
        Swarm truck = leaf(TRUCK, own, trusting("before", own))) {
      awaitProblems(base, "CERTIFICATE " + TRUCK + " [leaf-certificate]");
      own.revoke(truck.self().name());
      awaitProblems(base, "CANDIDATE " + TRUCK + " [revoked]");
    }
  }

  @Test
  void namesAVehicleOfAWithdrawnAuthorityAndAlertsWhenItIsStranded() throws Exception {
    PrivateAuthority old = authority("old");
    PrivateAuthority next = authority("next");
    old.issue(TRUCK, List.of(), MONTH);
    old.issue("bus@fleet", List.of(), MONTH);
    next.issue("van@fleet", List.of(), MONTH);
    Path both = trusting("both", old, next);
    String withdrawn = "CANDIDATE " + TRUCK + " [authority-withdrawn]";
    try (Swarm base = base(next, trusting("of-base", old, next));
        Swarm van = leaf("van@fleet", next, both)) {
      awaitMember(base, van.self().name());
      try (Swarm parked = leaf("bus@fleet", old, both)) {
        awaitMember(base, parked.self().name());
      }
      try (Swarm truck = leaf(TRUCK, old, both)) {
        awaitMember(base, truck.self().name());
        trusting("of-base", next);
        awaitProblems(base, "CANDIDATE bus@fleet [authority-withdrawn]", withdrawn);
        assertTrue(base.monitor().health(TRUCK).orElseThrow().connected());
      }
      try (Swarm truck = leaf(TRUCK, old, both)) {
        Await.until(
            "it is locked out",
            () -> problems(base).contains("CERTIFICATE " + TRUCK + " [locked-out]"));
        assertTrue(problems(base).contains(withdrawn));
        trusting("of-base", old, next);
        awaitMember(base, truck.self().name());
        awaitProblems(base);
      }
    }
  }

  /** Lets OpenSSL make NAME.pem, which is valid from 100 days ago, and NAME.key if it is new. */
  private void openssl(String name, String subject, String issuer, int daysLeft) throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/openssl")), "openssl is not installed");
    DateTimeFormatter time =
        DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    String script =
        """
        : >index; [ -f serial ] || echo 10 >serial
        printf '%%s\\n' '[ca]' default_ca=own '[own]' database=index serial=serial new_certs_dir=. \\
          default_md=sha256 copy_extensions=copy policy=any '[any]' commonName=supplied >config
        [ -f %2$s.key ] || openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:P-256 -out %2$s.key
        openssl req -new -key %2$s.key -subj /CN=%2$s -addext %3$s -out request
        openssl ca -batch -notext -config config -in request -out %1$s.pem %4$s -keyfile %5$s.key -startdate %6$s -enddate %7$s
        """
            .formatted(
                name,
                subject,
                subject.contains("@")
                    ? "subjectAltName=IP:" + HOST
                    : "basicConstraints=critical,CA:TRUE",
                subject.equals(issuer) ? "-selfsign" : "-cert " + issuer + ".pem",
                issuer,
                time.format(Instant.now().minus(Duration.ofDays(100))),
                time.format(Instant.now().plus(Duration.ofDays(daysLeft))));
    shell(script);
  }

  private void shell(String script) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-ec", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), output);
  }

  private Path joined(String names) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String name : names.split(" ", -1)) {
      text.append(Files.readString(folder.resolve(name + ".pem")));
    }
    return Files.writeString(Files.createTempFile(folder, "joined", ""), text);
  }

  private NodeCertificates load(String node, String issuers, String trusted, boolean atAnyDate)
      throws IOException {
    return new NodeCertificates(
        NodeName.parse(node),
        joined(node + " " + issuers),
        folder.resolve(node + ".key"),
        joined(trusted),
        atAnyDate);
  }

  private String firstToEnd(String issuers, String trusted) throws IOException {
    X509Certificate issuer =
        load("a@" + HOST, issuers, trusted, false).ownPath().stream()
            .skip(1)
            .min(Comparator.comparing(X509Certificate::getNotAfter))
            .orElseThrow();
    long days =
        Duration.between(Instant.now(), issuer.getNotAfter().toInstant().plusSeconds(3_600))
            .toDays();
    return CertifiedNames.subject(issuer) + (days > 14 ? " lasts" : " ends");
  }

  @Test
  void watchesTheWholeChainButNoUnusedOrRenewedAuthority() throws Exception {
    String a = "a@" + HOST;
    openssl("root", "root", "root", 900);
    openssl("root-expired", "root", "root", -3);
    openssl("unused", "unused", "unused", -3);
    openssl("root-crossed", "root", "unused", 2);
    openssl("middle", "middle", "root", 800);
    openssl("middle-ending", "middle", "root", 3);
    openssl("middle-expired", "middle", "root", -3);
    openssl(a, a, "middle", 300);

    assertEquals("middle lasts", firstToEnd("middle", "unused root"));
    assertEquals("middle lasts", firstToEnd("middle-ending middle", "root-expired root"));
    assertEquals("middle lasts", firstToEnd("middle root-crossed", "root unused"));
    assertEquals("middle ends", firstToEnd("middle-ending", "root"));
    assertEquals("middle ends", firstToEnd("unused", "root middle-ending"));
    assertEquals("root ends", firstToEnd("middle", "root-expired"));
    String error =
        assertThrows(IOException.class, () -> load(a, "middle-expired", "root", false))
            .getMessage();
    assertTrue(error.contains("the certificate of its authority middle expired at "), error);

    try (Swarm node =
        node(a)
            .tls(joined(a + " middle-ending"), folder.resolve(a + ".key"), joined("root"))
            .start()) {
      awaitProblems(node, "CERTIFICATE authority of this node");
      Problem problem = node.problems().get(0);
      assertTrue(problem.text().contains("the authority middle expires at "), problem.text());
    }
  }

  @Test
  void aRegisteredVehicleOfARevokedAuthorityNeedsNoRenewal() throws Exception {
    String name = "base@" + HOST;
    String vehicle = "truck@" + HOST;
    openssl("root", "root", "root", 900);
    openssl("middle", "middle", "root", 800);
    openssl(name, name, "root", 300);
    openssl(vehicle, vehicle, "middle", 3);
    Path trusted = joined("root");
    try (Swarm base =
        node(name)
            .distPort(port)
            .register("vehicles")
            .tls(joined(name), folder.resolve(name + ".key"), trusted)
            .start()) {
      try (Swarm truck =
          node(vehicle)
              .leaf(true)
              .bases(HOST + ":" + port)
              .tls(joined(vehicle + " middle"), folder.resolve(vehicle + ".key"), joined("root"))
              .start()) {
        awaitProblems(base, "CERTIFICATE " + truck.self().name() + " [leaf-certificate]");
      }
      shell(
          """
          ca='openssl ca -config config -cert root.pem -keyfile root.key'
          $ca -revoke middle.pem
          $ca -gencrl -crldays 30 -out list.pem
          """);
      Files.move(joined("root list"), trusted, StandardCopyOption.ATOMIC_MOVE);
      awaitProblems(base);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVehicleIsDueWithItsIntermediateButNotWithAnUnneededOne(boolean registers) throws Exception {
    String name = "base@" + HOST;
    String due = "truck@" + HOST;
    String fine = "van@" + HOST;
    openssl("root", "root", "root", 900);
    openssl("former", "former", "former", 900);
    openssl("root-crossed", "root", "former", 2);
    openssl("ending", "ending", "root", 3);
    openssl("middle", "middle", "root", 800);
    openssl(name, name, "root", 300);
    openssl(due, due, "ending", 300);
    openssl(fine, fine, "middle", 300);
    SwarmBuilder settings =
        node(name).distPort(port).tls(joined(name), folder.resolve(name + ".key"), joined("root"));
    try (Swarm base = (registers ? settings.register("vehicles") : settings).start();
        Swarm van = leafBelow(fine, "middle root-crossed")) {
      awaitMember(base, van.self().name());
      try (Swarm truck = leafBelow(due, "ending")) {
        awaitProblems(base, "CERTIFICATE " + truck.self().name() + " [leaf-certificate]");
      }
      Instant end = PemFiles.certificates(joined("ending")).get(0).getNotAfter().toInstant();
      String text = base.problems().get(0).text();
      assertTrue(
          text.startsWith("an intermediate authority of its certificate expires at " + end), text);
    }
  }

  private Swarm leafBelow(String name, String issuers) throws IOException {
    return node(name)
        .leaf(true)
        .bases(HOST + ":" + port)
        .tls(joined(name + " " + issuers), folder.resolve(name + ".key"), joined("root"))
        .start();
  }

  @Test
  void certsSaysWhenACertificateOutlastsItsAuthority() throws Exception {
    openssl("root", "root", "root", 200);
    openssl("middle", "middle", "root", 800);
    Files.copy(joined("middle root"), folder.resolve("ca.pem"));
    Files.copy(folder.resolve("middle.key"), folder.resolve("ca-key.pem"));
    String warning = Run.of("certs", "--dir=" + folder, TRUCK, "van@fleet").err();
    assertTrue(warning.matches(".*outlast their authority root, which expires at .*\n"), warning);
    assertEquals("", Run.of("certs", "--dir=" + folder, "--keep-key", TRUCK, "--days=199").err());
  }

  @Test
  void onlyATrueAuthorityVouchesForTheNameOfARefusedCaller() throws Exception {
    String base = "base@" + HOST;
    String member = "member@" + HOST;
    String invented = "invented@" + HOST;
    openssl("root", "root", "root", 900);
    openssl("middle", "middle", "root", -3);
    openssl(base, base, "root", 300);
    openssl(member, member, "middle", 300);
    openssl(invented, invented, base, -3);
    NodeCertificates accepting = load(base, "root", "root", false);
    List<RefusedCertificate> refused = new ArrayList<>();
    accepting.watchRefusals(refused::add);

    for (NodeCertificates caller :
        List.of(
            load(member, "middle", "root", true), load(invented, base, invented + " root", true))) {
      assertThrows(SSLException.class, () -> Handshake.between(caller, accepting));
    }
    assertEquals(
        List.of(Fault.DATES, Fault.OTHER),
        refused.stream().map(RefusedCertificate::fault).toList());
    assertTrue(refused.get(0).reason().contains("its authority middle expired"));
  }
}
