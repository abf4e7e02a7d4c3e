package dev.starling.app.cli;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.certificate.KeyPairWithChain;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.tls.PemFiles;
import dev.starling.server.SwarmServer;
import dev.starling.testkit.support.FakeSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class CertsCommandTest {
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";

  @TempDir Path directory;
  private final Map<NodeCertificates, Path> trustedFiles = new HashMap<>();

  @Test
  void laterCallsUseTheSameAuthority() throws IOException {
    Path certs = directory.resolve("certs");
    Run first = Run.of("certs", "a@10.0.0.5", "--dir=" + certs);
    assertEquals(0, first.exitCode(), first.err());
    assertEquals(
        "a@10.0.0.5: --tls-cert %1$s/a@10.0.0.5.pem --tls-key %1$s/a@10.0.0.5-key.pem --tls-ca %1$s/ca.pem%n"
            .formatted(certs),
        first.out());
    assertEquals(0, Run.of("certs", "*.example.org", "--dir=" + certs).exitCode());
    Path authority = certs.resolve("ca.pem");
    // The constructor checks that the authority has issued the certificate, and the name.
    new NodeCertificates(
        NodeName.parse("a@10.0.0.5"),
        certs.resolve("a@10.0.0.5.pem"),
        certs.resolve("a@10.0.0.5-key.pem"),
        authority);
    new NodeCertificates(
        NodeName.parse("any@db.example.org"),
        certs.resolve("_.example.org.pem"),
        certs.resolve("_.example.org-key.pem"),
        authority);
    for (String key : List.of("ca-key.pem", "a@10.0.0.5-key.pem")) {
      assertEquals(
          "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(certs.resolve(key))));
    }
    try (var files = Files.list(certs)) {
      assertEquals(8, files.count(), "no temporary file is left");
    }
  }

  /** Follows docs/operations/tls.md, and revokes a node while both authorities are trusted. */
  @Test
  void changesTheAuthorityAndRevokesCertificatesOfBoth() throws IOException {
    Path old = directory.resolve("old");
    Path next = directory.resolve("next");
    certs(old, A, B);
    NodeCertificates a = install(A, old, "a");
    NodeCertificates b = install(B, old, "b");
    NodeCertificates stolen = install(B, old, "stolen");
    SSLSession open = Handshake.between(stolen, a);

    certs(next, A);
    String onlyNext = Files.readString(next.resolve("ca.pem"));
    String both = Files.readString(old.resolve("ca.pem")) + onlyNext;
    Files.writeString(old.resolve("ca.pem"), both);
    Files.writeString(next.resolve("ca.pem"), both);
    certs(next, B);
    distribute(both, a, b, stolen);
    copy(A, next, "a");
    a.refresh();
    assertEquals(PemFiles.certificates(next.resolve(A + ".pem")).get(0), a.certificate());
    assertFalse(a.isRevoked(Handshake.between(b, a)));

    assertEquals(
        B + ": revoked; copy " + next.resolve("ca.pem") + " to all nodes\n",
        certs(next, "--revoke", B));
    assertEquals(2, PemFiles.certificates(next.resolve("ca.pem")).size());
    assertEquals(
        "rw-r--r--",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(next.resolve("ca.pem"))));
    String revoking = Files.readString(next.resolve("ca.pem"));
    // A node that cannot use its own files still applies the revocation.
    Files.writeString(directory.resolve("a/key"), "damaged");
    distribute(revoking, a);
    assertTrue(a.isRevoked(open));
    assertThrows(SSLException.class, () -> Handshake.between(stolen, a));
    IOException refused = assertThrows(IOException.class, () -> install(B, next, "revoked"));
    assertTrue(refused.getMessage().endsWith("was revoked"), refused.getMessage());

    certs(next, B);
    copy(A, next, "a");
    copy(B, next, "b");
    distribute(revoking.substring(revoking.indexOf(onlyNext)), a, b);
    assertFalse(a.isRevoked(Handshake.between(b, a)));
    assertFalse(b.isRevoked(Handshake.between(a, b)));
    assertThrows(SSLException.class, () -> Handshake.between(install(A, old, "late"), b));
  }

  @Test
  void backdatesButNotBehindARevocation() throws IOException {
    Path old = directory.resolve("old");
    certs(old, A);
    assertEquals(List.of(-181L, 364L), daysFromNow(old));
    certs(old, "--revoke", A);
    certs(old, A);
    assertTrue(daysFromNow(old).get(0) >= -1);
    install(A, old, "renewed");

    // A new authority does not know the revocation yet when it makes its certificates.
    Path next = directory.resolve("next");
    certs(next, A);
    Files.writeString(
        next.resolve("ca.pem"),
        Files.readString(old.resolve("ca.pem")) + Files.readString(next.resolve("ca.pem")));
    install(A, next, "moved");
  }

  private static List<Long> daysFromNow(Path authority) throws IOException {
    var certificate = PemFiles.certificates(authority.resolve(A + ".pem")).get(0);
    return Stream.of(certificate.getNotBefore(), certificate.getNotAfter())
        .map(date -> Duration.between(Instant.now(), date.toInstant()).toDays())
        .toList();
  }

  /** The first release kept no replaced certificates. */
  @Test
  @Tag("long")
  void revokesCertificatesWhoseFilesAreLost() throws IOException {
    certs(directory, A);
    Path lost = Files.move(directory.resolve(A + ".pem"), directory.resolve("lost"));
    Path lostKey = Files.move(directory.resolve(A + "-key.pem"), directory.resolve("lost-key"));
    Run unknown = Run.of("certs", "--revoke", A, "--dir=" + directory);
    assertTrue(unknown.err().contains("does not exist"), unknown.err());
    certs(directory, A);
    try (SwarmServer https =
        SwarmServer.builder(new FakeSwarm()).http("127.0.0.1:0").tls(lost, lostKey).start()) {
      String[] nodes = {"nodes", "--url=" + https.url(), "--cacert=" + directory.resolve("ca.pem")};
      assertEquals(0, Run.of(nodes).exitCode());
      certs(directory, "--revoke", A);
      String err = Run.of(nodes).err();
      assertTrue(err.contains("its certificate was revoked"), err);
    }
    assertEquals(2, Run.of("certs", "ca-key", "--dir=" + directory).exitCode());
  }

  private static String certs(Path authority, String... arguments) {
    Run run =
        Run.of(
            Stream.concat(Stream.of("certs", "--dir=" + authority), Stream.of(arguments))
                .toArray(String[]::new));
    assertEquals(0, run.exitCode(), run.err());
    return run.out();
  }

  /** Copies the files of a node to a folder, and loads them. */
  private NodeCertificates install(String node, Path authority, String folder) throws IOException {
    Path host = Files.createDirectory(directory.resolve(folder));
    copy(node, authority, folder);
    Path trusted = Files.copy(authority.resolve("ca.pem"), host.resolve("ca.pem"));
    NodeCertificates files =
        new NodeCertificates(
            NodeName.parse(node), host.resolve("cert"), host.resolve("key"), trusted);
    trustedFiles.put(files, trusted);
    return files;
  }

  private void copy(String node, Path authority, String folder) throws IOException {
    Path host = directory.resolve(folder);
    Files.copy(authority.resolve(node + ".pem"), host.resolve("cert"), REPLACE_EXISTING);
    Files.copy(authority.resolve(node + "-key.pem"), host.resolve("key"), REPLACE_EXISTING);
  }

  private void distribute(String authorities, NodeCertificates... nodes) throws IOException {
    for (NodeCertificates node : nodes) {
      Files.writeString(trustedFiles.get(node), authorities);
      node.refresh();
    }
  }

  @Test
  void renewalsKeepTheHostsUntilOthersAreGiven() throws IOException {
    String dir = "--dir=" + directory;
    String err = Run.of("certs", "t@fleet", "--also-host=depot.test.:443,[::2]:1", dir).err();
    assertTrue(err.contains("warning: t@fleet can answer as a base at depot.test,"), err);
    for (int i = 0; i < 2; i++) {
      assertTrue(Run.of("certs", "t@fleet", dir).err().contains("keeps --also-host depot.test,"));
      assertListed("t@fleet +fleet,depot.test,0:0:0:0:0:0:0:2 +\\d{4}-\\S+ +valid");
    }
    certs(directory, "--revoke", "t@fleet");
    assertListed("t@fleet .* revoked");
    assertListOutlastsTheAuthority();
    err = Run.of("certs", "t@fleet", "--also-host=fleet", dir).err();
    assertTrue(err.contains("no longer covers depot.test"), err);
    assertListed("t@fleet +fleet +\\S+ +valid");
    Files.writeString(directory.resolve("t@fleet.pem"), "damaged");
    assertListed("t@fleet.pem .* unreadable");
    for (String name : List.of("a@host:1", "host.", "a..b", "a.-b")) {
      assertEquals(2, Run.of("certs", name, dir).exitCode(), name);
    }
  }

  private void assertListed(String row) {
    assertLinesMatch(List.of("NAME .*", row), certs(directory, "--list").lines().toList());
  }

  private void assertListOutlastsTheAuthority() throws IOException {
    Path authority = directory.resolve("ca.pem");
    Instant end = PemFiles.revocationLists(authority).get(0).getNextUpdate().toInstant();
    assertTrue(end.isAfter(PemFiles.certificates(authority).get(0).getNotAfter().toInstant()));
  }

  @Test
  void listingCreatesNoAuthority() {
    Path missing = directory.resolve("missing");
    assertEquals(1, Run.of("certs", "--list", "--dir=" + missing).exitCode());
    assertEquals(2, Run.of("certs", "--dir=" + missing).exitCode());
    assertFalse(Files.exists(missing));
  }

  @Test
  void rejectsNamesThatNoCertificateCanHave() {
    Run run = Run.of("certs", "a@my_host", "--dir=" + directory);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("accepted: a host name, *.domain, or an IP address"), run.err());
  }

  @Test
  void makesNoCertificateForAllVehiclesFromAMistypedName() {
    for (String name : List.of("truck 7@fleet", " t@fleet", "t @fleet", "@fleet", "\u0142@fleet")) {
      Run run = Run.of("certs", name, "--dir=" + directory);
      assertEquals(2, run.exitCode(), name);
      assertTrue(run.err().contains("is not usable: a node name"), run.err());
    }
  }

  @Test
  void anOptionWithoutTheOthersIsAnError() {
    Run run = Run.of("node", "--tls-cert=a.pem");
    assertEquals(2, run.exitCode());
    assertEquals(
        "starling node: --tls-cert, --tls-key and --tls-ca belong together",
        run.err().lines().findFirst().orElse(""));
  }

  @Test
  void aRenewalExtendsTheListOfAnEarlierReleaseOnce() throws Exception {
    certs(directory, A);
    Path authority = directory.resolve("ca.pem");
    X509Certificate lost = PemFiles.certificates(directory.resolve(A + ".pem")).get(0);
    String byName = "Revoked if valid from before 2020-01-01T00:00:00Z: c@h\n";
    Files.writeString(authority, listFor90Days(lost) + byName, StandardOpenOption.APPEND);

    assertTrue(Run.of("certs", B, "--dir=" + directory).err().contains("list was extended"));
    assertListOutlastsTheAuthority();
    assertTrue(PemFiles.revocationLists(authority).get(0).isRevoked(lost));
    String extended = Files.readString(authority);
    assertTrue(extended.endsWith(byName));
    certs(directory, B);
    assertEquals(extended, Files.readString(authority));
  }

  private String listFor90Days(X509Certificate revoked) throws Exception {
    var own = KeyPairWithChain.read(directory.resolve("ca.pem"), directory.resolve("ca-key.pem"));
    char[] password = "unused".toCharArray();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("ca", own.key(), password, own.chain().toArray(X509Certificate[]::new));
    try (var out = Files.newOutputStream(directory.resolve("store"))) {
      store.store(out, password);
    }
    String options = "-gencrl -rfc -alias ca -keystore store -storepass unused -file list -id ";
    var keytool = new ProcessBuilder((options + revoked.getSerialNumber()).split(" "));
    keytool.command().add(0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    assertEquals(0, keytool.directory(directory.toFile()).start().waitFor());
    return Files.readString(directory.resolve("list"));
  }
}
