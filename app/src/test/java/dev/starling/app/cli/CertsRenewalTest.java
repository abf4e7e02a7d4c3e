package dev.starling.app.cli;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.options.ExitCode;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.tls.PemFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling certs} for names that have a certificate already. */
@Tag("full")
class CertsRenewalTest {
  private static final String TRUCK = "truck@fleet";
  private static final String VAN = "van@fleet";

  @TempDir Path folder;
  private Path certs;

  @BeforeEach
  void makeCertificates() {
    certs = folder.resolve("certs");
    assertEquals("", succeed(TRUCK, VAN));
  }

  private Run certs(String... words) {
    return Run.of(
        Stream.concat(Stream.of("certs", "--dir=" + certs), Stream.of(words))
            .toArray(String[]::new));
  }

  private String succeed(String... words) {
    Run run = certs(words);
    assertEquals(0, run.exitCode(), run.err());
    return run.err();
  }

  private void assertRefused(String why, String... words) {
    Run run = certs(words);
    assertEquals(ExitCode.USAGE, run.exitCode(), run.err());
    assertTrue(run.err().contains(why), run.err());
  }

  private X509Certificate certificate(String name) throws IOException {
    return PemFiles.certificates(certs.resolve(name + ".pem")).get(0);
  }

  private NodeCertificates load(Path key) throws IOException {
    return new NodeCertificates(
        NodeName.parse(TRUCK), certs.resolve(TRUCK + ".pem"), key, certs.resolve("ca.pem"));
  }

  @Test
  void aKeptKeyNeedNotBeThereAndEachOfItsCertificatesCanBeRevoked() throws IOException {
    succeed(TRUCK, "--also-host", "depot");
    Path key = Files.move(certs.resolve(TRUCK + "-key.pem"), folder.resolve("on-the-truck"));
    for (int round = 0; round < 2; round++) {
      X509Certificate before = certificate(TRUCK);
      assertTrue(succeed("--keep-key", TRUCK).contains("keeps --also-host depot"));
      assertNotEquals(before, load(key).certificate());
      assertFalse(Files.exists(certs.resolve(TRUCK + "-key.pem")));
    }
    succeed("--revoke", TRUCK);
    assertEquals(
        4,
        PemFiles.revocationLists(certs.resolve("ca.pem")).get(0).getRevokedCertificates().size());
  }

  @Test
  void aRevokedNameNeedsANewKeyAndStopsTheWholeList() throws IOException {
    for (int round = 0; round < 2; round++) {
      X509Certificate van = certificate(VAN);
      succeed("--revoke", TRUCK);
      Path names = Files.writeString(folder.resolve("names"), VAN + "\n" + TRUCK + "\n");
      assertRefused(
          "line 2: the certificate of truck@fleet was revoked",
          "--keep-key",
          "--names-from=" + names);
      assertEquals(van, certificate(VAN));
      succeed(TRUCK);
      succeed("--keep-key", TRUCK, VAN);
      load(certs.resolve(TRUCK + "-key.pem"));
    }
  }

  @Test
  void aNewAuthorityKeepsKeysOnlyIfItKnowsWhatTheOldOneHasRevoked() throws IOException {
    succeed("--revoke", VAN);
    Path old = certs;
    certs = folder.resolve("next");
    assertRefused("has no authority", "--keep-key", TRUCK);
    assertFalse(Files.exists(certs));
    succeed("base@depot");
    assertRefused("no key to keep", "--keep-key", TRUCK);
    for (String name : new String[] {TRUCK, VAN}) {
      Files.copy(old.resolve(name + ".pem"), certs.resolve(name + ".pem"), REPLACE_EXISTING);
    }
    assertRefused("another authority", "--keep-key", VAN);

    String onlyNext = Files.readString(certs.resolve("ca.pem"));
    Files.write(
        certs.resolve("ca.pem"),
        Files.readAllBytes(old.resolve("ca.pem")),
        StandardOpenOption.APPEND);
    assertRefused("was revoked", "--keep-key", VAN);
    succeed("--keep-key", TRUCK);
    Files.writeString(certs.resolve("ca.pem"), onlyNext);
    load(old.resolve(TRUCK + "-key.pem"));
  }

  /** Returns the names of the files that a renewal says to copy, and checks its warning. */
  private String toCopy(String name, String warning) {
    Run run = certs("--keep-key", name);
    assertEquals(warning.isEmpty(), run.err().isEmpty(), run.err());
    assertTrue(inFolder(run.err()).contains(warning), run.err());
    return inFolder(run.out()).strip().replaceFirst(".*; copy ", "");
  }

  private String inFolder(String text) {
    return text.replace(certs + File.separator, "");
  }

  @Test
  void bothCommandsWarnWhileAVehicleMayHaveAnotherKey() throws IOException {
    for (int round = 0; round < 2; round++) {
      assertEquals("only truck@fleet.pem", toCopy(TRUCK, ""));
      byte[] onTruck = Files.readAllBytes(certs.resolve(TRUCK + ".pem"));
      Path names = Files.writeString(folder.resolve("names"), TRUCK + "\nnew" + round + "@fleet");
      String warning = inFolder(succeed("--names-from=" + names));
      assertEquals(1, warning.lines().count(), warning);
      assertTrue(warning.contains("copy both truck@fleet-key.pem and truck@fleet.pem"), warning);
      for (int renewal = 0; renewal < 2; renewal++) {
        assertEquals(
            "truck@fleet-key.pem and truck@fleet.pem",
            toCopy(TRUCK, "unless you also copy truck@fleet-key.pem"));
      }

      // The key file of the office would now break a vehicle that works.
      Files.write(certs.resolve(TRUCK + ".pem"), onTruck);
      assertEquals("truck@fleet.pem", toCopy(TRUCK, "The right key is not in"));

      succeed("--revoke", TRUCK);
      assertEquals("", succeed(TRUCK));
    }
  }

  @Test
  void aRenewalNamesTheAuthorityUntilItsChangeHasEnded() throws IOException {
    Path old = certs;
    certs = folder.resolve("next");
    succeed("base@depot");
    String onlyNext = Files.readString(certs.resolve("ca.pem"));
    Files.writeString(certs.resolve("ca.pem"), onlyNext + Files.readString(old.resolve("ca.pem")));
    Files.copy(old.resolve(TRUCK + ".pem"), certs.resolve(TRUCK + ".pem"));
    for (int round = 0; round < 2; round++) {
      assertEquals("ca.pem and truck@fleet.pem", toCopy(TRUCK, "copied ca.pem first"));
    }
    assertEquals("only base@depot.pem", toCopy("base@depot", ""));
    Files.writeString(certs.resolve("ca.pem"), onlyNext);
    assertEquals("only truck@fleet.pem", toCopy(TRUCK, ""));
  }

  @Test
  void keepsNoKeyBesideAnotherAction() {
    assertRefused("excludes", "--keep-key", "--revoke", TRUCK);
    assertRefused("excludes", "--keep-key", "--list");
  }

  @Test
  void warnsOnceIfTheDefaultShortensLifetimes() {
    assertEquals("", succeed("--keep-key", TRUCK, VAN));
    assertEquals("", succeed("--keep-key", TRUCK, "--days", "3650"));
    assertEquals("", succeed("--keep-key", VAN, "--days", "366"));
    String warning = succeed("--keep-key", TRUCK, VAN);
    assertEquals(1, warning.lines().count(), warning);
    assertTrue(warning.contains("2 names") && warning.endsWith("--days 3650\n"), warning);

    succeed(TRUCK, "--days", "1825");
    assertTrue(succeed(TRUCK).endsWith("--days 1825\n"));
    assertFalse(succeed(TRUCK, "--days", "30").contains("--days"));
  }
}
