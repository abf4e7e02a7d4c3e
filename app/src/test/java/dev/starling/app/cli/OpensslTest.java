package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates that OpenSSL makes for Starling, and revocation lists that it gets from it. */
@Tag("full")
class OpensslTest {
  private static final String EC = "ec -pkeyopt ec_paramgen_curve:P-256";

  @TempDir Path folder;

  @BeforeEach
  void needsOpenssl() {
    assumeTrue(Files.exists(Path.of("/usr/bin/openssl")), "openssl is not installed");
  }

  private String shell(String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  private void makeAuthority(String key) throws Exception {
    shell(
        "mkdir certs; cd certs; openssl req -x509 -nodes -keyout ca-key.pem -out ca.pem"
            + " -subj /CN=Company -days 30 -newkey "
            + key);
  }

  private static String recipe() throws IOException {
    return Pattern.compile("(?s)```sh\n(openssl .*?)```")
        .matcher(Files.readString(Path.of("..", "docs", "operations", "tls.md")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private void load(String node) throws IOException {
    new NodeCertificates(
        NodeName.parse(node),
        folder.resolve("truck2.pem"),
        folder.resolve("truck2-key.pem"),
        folder.resolve("certs/ca.pem"));
  }

  private void assertRefused(String node, String end) {
    String error = assertThrows(IOException.class, () -> load(node)).getMessage();
    assertTrue(error.endsWith(end), error);
  }

  @Test
  void theRecipeOfTheManualBindsOneVehicleAndErrorsLeadToIt() throws Exception {
    makeAuthority(EC);
    shell(recipe());
    load("truck2@fleet");
    assertRefused("truck1@fleet", "valid for truck2@fleet, not for truck1@fleet");

    shell(recipe().replace("DNS:fleet", "DNS:truck2"));
    assertRefused("truck2@fleet", "names truck2@fleet, but lacks the alternative name DNS:fleet");

    for (String alternative : new String[] {"DNS:truck2", "email:a@example.org"}) {
      shell(recipe().replace("CN=truck2@fleet", "CN=truck2").replace("DNS:fleet", alternative));
      assertRefused("truck2@fleet", "has CN=truck2@fleet and the alternative name DNS:fleet");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {EC, "rsa:2048", "rsa-pss", "ed25519"})
  void aRevocationListIsBackdatedNumberedAndAccepted(String key) throws Exception {
    makeAuthority(key);
    Path certs = folder.resolve("certs");
    for (int number = 1; number <= 2; number++) {
      shell(recipe() + "cp truck2.pem certs/truck2@fleet.pem; cp truck2.pem revoked" + number);
      Run run = Run.of("certs", "--revoke", "truck2@fleet", "--dir=" + certs);
      assertEquals(0, run.exitCode(), run.err());
      String list = shell("openssl crl -in certs/ca.pem -noout -text").replaceAll("\\s+", " ");
      assertTrue(list.contains("Version 2") && list.contains("Authority Key Identifier"), list);
      assertTrue(list.contains("CRL Number: " + number), list);
    }
    Instant start =
        PemFiles.revocationLists(certs.resolve("ca.pem")).get(0).getThisUpdate().toInstant();
    assertTrue(start.isBefore(Instant.now().minus(Duration.ofDays(180))), start.toString());

    shell(recipe());
    String verify = "openssl verify -crl_check -CAfile certs/ca.pem ";
    assertFalse(shell(verify + "truck2.pem").contains("error"));
    assertTrue(shell(verify + "revoked1 || true").contains("certificate revoked"));
    assertTrue(shell(verify + "revoked2 || true").contains("certificate revoked"));
  }
}
