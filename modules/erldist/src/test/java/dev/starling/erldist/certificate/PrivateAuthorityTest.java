package dev.starling.erldist.certificate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.support.WholeFiles;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class PrivateAuthorityTest {
  private static final String A = "a@host";
  private static final Duration YEAR = Duration.ofDays(365);

  /** An authority and its certificate for t-1@10.0.0.5, from a release that used keytool. */
  private static final String RELEASED =
      """
      -----BEGIN CERTIFICATE-----
      MIIBsDCCAVagAwIBAgIICZG2Kc9z2xgwCgYIKoZIzj0EAwIwLjEsMCoGA1UEAxMj
      U3RhcmxpbmcgQ0Egb2YgMjAyNy0wMS0wM1QxMTo0NTo1NVowHhcNMjYwNzA2MTE0
      NTU2WhcNMzYxMjMxMTE0NTU2WjAuMSwwKgYDVQQDEyNTdGFybGluZyBDQSBvZiAy
      MDI3LTAxLTAzVDExOjQ1OjU1WjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABHQJ
      fx1xba94/x7n5Q9XLQhuZCpqGLJMGg60SNKcKjMTCP05or4y/bqZGPfwWmPGJ0B9
      oETLc+uVyQP0Satwua6jXjBcMB0GA1UdDgQWBBQuO33s2d8gmblMnEb7zeh0nvby
      cDAOBgNVHQ8BAf8EBAMCAQYwGgYDVR0QBBMwEYAPMjAyNzAxMDIxMTQ1NTVaMA8G
      A1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIhAJl4vVJJh3o19ASRylnF
      uCz8G3ilXGnRzODteLlEXIrHAiB6VKd4kLkgAYMvYZ+0WsEUcvezGowOMUSaImk/
      VhGNig==
      -----END CERTIFICATE-----
      -----BEGIN CERTIFICATE-----
      MIIB7TCCAZOgAwIBAgIIcYmRSraBthswCgYIKoZIzj0EAwIwLjEsMCoGA1UEAxMj
      U3RhcmxpbmcgQ0Egb2YgMjAyNy0wMS0wM1QxMTo0NTo1NVowHhcNMjYwNzA2MTE0
      NjA0WhcNMjgwMTAzMTE0NjA0WjAXMRUwEwYDVQQDDAx0LTFAMTAuMC4wLjUwWTAT
      BgcqhkjOPQIBBggqhkjOPQMBBwNCAATBC/5mcGwrhXjjBvSSu9jUYBMUaTO/0dgA
      gXZCFsq04uXBcz0TeHCdZiqB8egljnLAoQa5T40ibo15eAAHw9DDo4GxMIGuMB0G
      A1UdDgQWBBQdGSFmpPUvr2gZIybLs++F16byrjAaBgNVHRAEEzARgA8yMDI3MDEw
      MjExNDYwM1owMQYDVR0RBCowKIcECgAABYIIMTAuMC4wLjWHEAAAAAAAAAAAAAAA
      AAAAAAKCBDFhLmIwHwYDVR0jBBgwFoAULjt97NnfIJm5TJxG+83odJ728nAwHQYD
      VR0lBBYwFAYIKwYBBQUHAwEGCCsGAQUFBwMCMAoGCCqGSM49BAMCA0gAMEUCIQDs
      LMJdYYdzXmPyxiSrrJFpyfcy5aM2fLxDFTg1z7q+qgIgfDeU3MKtBBikJWq9vzQi
      BIA8q7kQUq+4vokhScn39uI=
      -----END CERTIFICATE-----
      """;

  @TempDir Path folder;

  @Test
  void certificatesHaveTheFieldsOfEarlierReleases() throws Exception {
    List<X509Certificate> released =
        PemFiles.certificates(Files.writeString(folder.resolve("released"), RELEASED));
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue("t-1@10.0.0.5", List.of("::2", "1a.b"), YEAR);
    X509Certificate root = first(authority.certificate());
    X509Certificate issued = first(authority.certificate("t-1@10.0.0.5"));

    assertAlike(released.get(0), root, "2.5.29.15", "2.5.29.19");
    assertAlike(released.get(1), issued, "2.5.29.17", "2.5.29.37");
    assertArrayEquals(
        released.get(1).getSubjectX500Principal().getEncoded(),
        issued.getSubjectX500Principal().getEncoded());
    assertArrayEquals(
        Der.content(Der.content(released.get(0).getExtensionValue("2.5.29.14"))),
        Signer.identifierOf(released.get(0).getPublicKey()));
    root.verify(root.getPublicKey());
    issued.verify(root.getPublicKey());
  }

  private static void assertAlike(X509Certificate expected, X509Certificate actual, String... ids) {
    assertEquals(expected.getVersion(), actual.getVersion());
    assertEquals(expected.getSigAlgOID(), actual.getSigAlgOID());
    assertEquals(expected.getCriticalExtensionOIDs(), actual.getCriticalExtensionOIDs());
    assertEquals(expected.getNonCriticalExtensionOIDs(), actual.getNonCriticalExtensionOIDs());
    assertEquals(length(expected), length(actual));
    for (String id : ids) {
      assertArrayEquals(expected.getExtensionValue(id), actual.getExtensionValue(id), id);
    }
  }

  private static Duration length(X509Certificate certificate) {
    return Duration.between(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(
      strings = {
        "rsa:2048",
        "rsa-pss",
        "rsa-pss -pkeyopt rsa_pss_keygen_md:sha384 -pkeyopt rsa_pss_keygen_mgf1_md:sha384"
            + " -pkeyopt rsa_pss_keygen_saltlen:48",
        "ec -pkeyopt ec_paramgen_curve:P-256",
        "ec -pkeyopt ec_paramgen_curve:P-384",
        "ec -pkeyopt ec_paramgen_curve:P-521",
        "ed25519",
        "ed448"
      })
  void issuesAndRevokesWithTheAuthorityOfAUser(String key) throws Exception {
    openssl(
        "req -x509 -nodes -subj /O=Own/CN=Root -keyout ca-key.pem -out ca.pem"
            + " -addext keyUsage=critical,keyCertSign,cRLSign -newkey "
            + key);
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue(A, List.of(), YEAR);
    load(authority);
    assertEquals(A + ".pem: OK", openssl("verify -x509_strict -CAfile ca.pem " + A + ".pem"));

    authority.revoke(A);
    String refusal = openssl("verify -x509_strict -crl_check -CAfile ca.pem " + A + ".pem");
    assertTrue(refusal.contains("certificate revoked"), refusal);
  }

  @Test
  void followsChangesOfItsFiles() throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue(A, List.of(), YEAR);
    for (int round = 0; round < 2; round++) {
      PrivateAuthority.open(folder).revoke(A);
      assertThrows(IOException.class, () -> load(authority));
      authority.issue(A, List.of(), YEAR);
      load(authority);

      PrivateAuthority other = PrivateAuthority.open(folder.resolve("other" + round));
      assertNotEquals(
          first(authority.certificate()).getSubjectX500Principal(),
          first(other.certificate()).getSubjectX500Principal());
      Files.copy(other.key("ca"), authority.key("ca"), REPLACE_EXISTING);
      assertThrows(IOException.class, () -> authority.issue(A, List.of(), YEAR));
      Files.copy(other.certificate(), authority.certificate(), REPLACE_EXISTING);
      authority.issue(A, List.of(), YEAR);
      load(authority);
    }
  }

  /** Each state is what a kill leaves after one more file of a renewal. */
  @Test
  void aKilledRenewalCanBeRepeated() throws IOException {
    List<String> order = List.of(A + ".replaced", A + "-key.pem", A + ".pem");
    Path before = folder.resolve("before");
    PrivateAuthority.open(before).issue(A, List.of(), YEAR);
    Path after = copy(before, "after");
    PrivateAuthority.open(after).issue(A, List.of(), YEAR);
    for (int written = 0; written <= order.size(); written++) {
      Path killed = copy(before, "killed" + written);
      for (String file : order.subList(0, written)) {
        Files.copy(after.resolve(file), killed.resolve(file), REPLACE_EXISTING);
      }
      Files.writeString(killed.resolve(A + ".conf"), "[{ser");
      Path leftover = Files.createTempFile(killed, "next", ".new");

      PrivateAuthority authority = PrivateAuthority.open(killed);
      authority.issue(A, List.of(), YEAR);
      load(authority);
      assertFalse(Files.exists(leftover));
      assertTrue(Files.readString(authority.options(A)).endsWith("end().\n"));
      authority.revoke(A);
      assertTrue(
          PemFiles.revocationLists(authority.certificate())
              .get(0)
              .isRevoked(first(before.resolve(A + ".pem"))));
    }
  }

  @Test
  void aKilledCreationCanBeRepeated() throws IOException {
    Files.delete(PrivateAuthority.open(folder).certificate());
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue(A, List.of(), YEAR);
    assertEquals(first(authority.certificate(A)), load(authority).certificate());
  }

  @Test
  void runsInOneDirectoryDoNotDisturbEachOther() throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder);
    for (int i = 0; i < 10; i++) {
      CompletableFuture<Void> otherRun =
          CompletableFuture.runAsync(this::removeTheNextTemporaryFile);
      do {
        authority.issue(A, List.of(), YEAR);
      } while (!otherRun.isDone());
      otherRun.join();
      load(authority);
    }
  }

  private void removeTheNextTemporaryFile() {
    for (int look = 0; look < 10_000; look++) {
      String[] temporary = folder.toFile().list((parent, name) -> name.endsWith(".new"));
      if (temporary.length > 0) {
        WholeFiles.removeLeftovers(folder);
        return;
      }
    }
  }

  @Test
  void aRevocationNeverMakesTheAuthorityUnreadable() throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue(A, List.of(), YEAR);
    StringBuilder lines = new StringBuilder();
    long room = TextFile.MAX_BYTES - Files.size(authority.certificate()) - 100;
    for (int i = 0; lines.length() < room; i++) {
      lines.append("Revoked if valid from before " + Instant.EPOCH + ": t" + i + "@fleet\n");
    }
    Files.writeString(authority.certificate(), lines, StandardOpenOption.APPEND);

    IOException full = assertThrows(IOException.class, () -> authority.revoke(A));
    assertTrue(full.getMessage().contains("no room for more revocations"), full.getMessage());
    load(authority);
  }

  private Path copy(Path directory, String name) throws IOException {
    Path copy = Files.createDirectory(folder.resolve(name));
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    return copy;
  }

  /** Checks the key, the name, the chain and the revocations, as a node does. */
  private static NodeCertificates load(PrivateAuthority authority) throws IOException {
    return new NodeCertificates(
        NodeName.parse(A), authority.certificate(A), authority.key(A), authority.certificate());
  }

  private static X509Certificate first(Path file) throws IOException {
    return PemFiles.certificates(file).get(0);
  }

  private String openssl(String arguments) throws IOException, InterruptedException {
    Process process;
    try {
      process =
          new ProcessBuilder(("openssl " + arguments).split(" ", -1))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      return abort("the program openssl");
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();
    return output.strip();
  }
}
