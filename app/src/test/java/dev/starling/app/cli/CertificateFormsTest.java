package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses keys and certificates in the forms that OpenSSL and other tools write. */
@Tag("full")
class CertificateFormsTest {
  private static final String SIGN =
      """
      sign() {
        openssl req -new -key $1.key -subj /CN=$1 -addext $3 |
          openssl x509 -req -CA $2.crt -CAkey $2.key -days 1 -copy_extensions copy -out $1.crt
      }
      """;
  private static final String HOST = "subjectAltName=IP:127.0.0.1";

  @TempDir static Path directory;
  private static boolean hasOpenSsl;

  @BeforeAll
  static void makeAuthorities() throws Exception {
    hasOpenSsl = shell("openssl version").startsWith("OpenSSL 3");
    if (hasOpenSsl) {
      run(
          """
          for name in root middle node; do openssl ecparam -name prime256v1 -genkey -out $name.key; done
          openssl req -x509 -key root.key -subj /CN=root -days 1 -out root.crt
          sign middle root basicConstraints=critical,CA:true
          sign node middle %s
          """
              .formatted(HOST));
    }
  }

  @BeforeEach
  void needsOpenSsl() {
    assumeTrue(hasOpenSsl, "OpenSSL 3 is missing");
  }

  @ParameterizedTest
  @CsvSource({
    "pkcs1, RSA PRIVATE KEY, genrsa -traditional 2048",
    "parameters, EC PARAMETERS, ecparam -name prime256v1 -genkey",
    "sec1, EC PRIVATE KEY, ecparam -name secp521r1 -genkey -noout",
    "pkcs8, PRIVATE KEY, genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384",
    "ed25519, PRIVATE KEY, genpkey -algorithm ed25519"
  })
  void eachKeyServesNodesAndHttps(String name, String label, String command) throws Exception {
    run("openssl %2$s >%1$s.key; sign %1$s middle %3$s".formatted(name, command, HOST));
    assertTrue(text(name + ".key").startsWith("-----BEGIN " + label));
    Path all = write(name + ".pem", text("middle.crt") + text(name + ".key") + text(name + ".crt"));
    Path root = Files.write(file("utf16.crt"), ("\uFEFF" + text("root.crt")).getBytes(UTF_16LE));

    NodeCertificates node = new NodeCertificates(NodeName.parse("a@127.0.0.1"), all, all, root);
    assertEquals("CN=" + name, Handshake.between(node, node).getPeerPrincipal().getName());
    try (SwarmServer https =
        SwarmServer.builder(new FakeSwarm()).http("127.0.0.1:0").tls(all, all).start()) {
      Run run = Run.of("nodes", "--url=" + https.url(), "--cacert=" + root);
      assertEquals(0, run.exitCode(), run.err());
    }
  }

  @Test
  void whatIsAppendedInAnotherFormIsReadOrRefused() throws Exception {
    byte[] narrow = text("root.crt").getBytes(UTF_8);
    byte[] wide = ("\uFEFF" + text("middle.crt").replace("\n", "\r\n")).getBytes(UTF_16LE);
    for (List<byte[]> parts : List.of(List.of(narrow, wide), List.of(wide, narrow))) {
      Path both = Files.write(file("both"), parts.get(0));
      Files.write(both, parts.get(1), StandardOpenOption.APPEND);
      assertEquals(2, PemFiles.certificates(both).size());
    }

    run("cat root.crt >both; openssl x509 -in middle.crt -outform DER >>both");
    IOException refusal =
        assertThrows(IOException.class, () -> PemFiles.certificates(file("both")));
    assertTrue(refusal.getMessage().contains("from DER to PEM"), refusal.getMessage());
  }

  @Test
  void orderTextAndEncodingDoNotMatter() throws Exception {
    var expected =
        KeyPairWithChain.read(
            write("chain", text("node.crt") + text("middle.crt")), file("node.key"));
    assertEquals(2, expected.chain().size());
    List<String> parts = List.of(text("node.key"), text("node.crt"), text("middle.crt"));
    String disabled = text("root.crt").replaceAll("(?m)^", "# ");
    for (String order : List.of("012", "021", "102", "120", "201", "210", "21120")) {
      for (String between : List.of("", "\n\uFEFF", "\n0: f\u00fcr\n", "\n" + disabled)) {
        List<String> ordered = order.chars().mapToObj(c -> parts.get(c - '0').strip()).toList();
        String text = between + String.join(between, ordered);
        for (byte[] content :
            List.of(
                text.getBytes(UTF_8),
                text.replace("\uFEFF", "").getBytes(ISO_8859_1),
                ("\uFEFF" + text).getBytes(UTF_8),
                ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE),
                text.getBytes(UTF_16BE))) {
          Path all = Files.write(file("all"), content);
          assertEquals(2, PemFiles.certificates(all).size(), order + between);
        }
        Path all = write("all", text);
        assertEquals(expected, KeyPairWithChain.read(all, all), order + between);
      }
    }
  }

  @Test
  void readsCertificatesInDerAndPkcs7() throws Exception {
    run(
        """
        openssl x509 -in root.crt -outform DER -out root.der
        openssl crl2pkcs7 -nocrl -certfile root.crt -out root.p7b
        """);
    assertEquals(PemFiles.certificates(file("root.crt")), PemFiles.certificates(file("root.der")));
    assertEquals(PemFiles.certificates(file("root.crt")), PemFiles.certificates(file("root.p7b")));
  }

  /** Runs the command that the error names. */
  @ParameterizedTest
  @CsvSource({
    "it's locked, holds an encrypted key, pkey -aes128 -passout pass:secret",
    "locked, holds an encrypted key, ec -aes128 -passout pass:secret",
    "der, is DER, pkey -outform DER",
    "der8, is DER, pkcs8 -topk8 -nocrypt -outform DER",
    "p12, is PKCS #12, pkcs12 -export -nocerts -passout pass:secret"
  })
  void namesTheCommandThatConvertsAKey(String name, String problem, String command)
      throws Exception {
    run("openssl " + command + " -in node.key -out \"" + name + "\"");
    String message = failure("node.crt", name);
    assertTrue(message.startsWith(file(name) + " " + problem), message);
    run(message.substring(message.indexOf("openssl ")) + " -passin pass:secret");
    assertEquals(1, KeyPairWithChain.read(file("node.crt"), file(name + ".pem")).chain().size());
  }

  @Test
  void namesOtherFaults() throws Exception {
    run(
        """
        openssl ecparam -name prime256v1 -genkey -param_enc explicit -out explicit.key
        openssl ecparam -name secp256k1 -genkey -out other-curve.key
        openssl pkcs12 -export -passout pass: -in node.crt -inkey node.key -out node.p12
        head -n 3 node.crt >cut.crt
        head -c 2000000 /dev/zero >large
        """);
    assertFails("node.crt", "root.key", "must print the same: openssl pkey -pubout -in ");
    assertFails("node.key", "node.crt", "no certificate in PEM, only EC PARAMETERS, EC PRIVATE");
    assertFails("node.crt", "node.crt", "holds no private key in PEM, only CERTIFICATE");
    assertFails("node.crt", "explicit.key", "the named curve P-256");
    assertFails("node.crt", "other-curve.key", "the named curve P-256");
    assertFails("node.p12", "node.key", "convert it: openssl pkcs12");
    assertFails("cut.crt", "node.key", "is cut off");
    assertFails("large", "node.key", "is too large");
  }

  @Test
  @Tag("long")
  void certsUsesAnAuthorityOfAnotherTool() throws Exception {
    run("mkdir own; cp root.crt own/ca.pem; cp root.key own/ca-key.pem");
    Run run = Run.of("certs", "127.0.0.1", "--dir=" + file("own"));
    assertEquals(0, run.exitCode(), run.err());
    run("openssl verify -CAfile root.crt own/127.0.0.1.pem");
  }

  private static void assertFails(String certificate, String key, String part) {
    String message = failure(certificate, key);
    assertTrue(message.contains(part), message);
  }

  private static String failure(String certificate, String key) {
    return assertThrows(
            IOException.class, () -> KeyPairWithChain.read(file(certificate), file(key)))
        .getMessage();
  }

  private static Path file(String name) {
    return directory.resolve(name);
  }

  private static String text(String name) throws IOException {
    return Files.readString(file(name));
  }

  private static Path write(String name, String text) throws IOException {
    return Files.writeString(file(name), text);
  }

  private static void run(String script) throws IOException {
    String output = shell("set -e\n" + SIGN + script + "\necho succeeded");
    assertTrue(output.endsWith("succeeded\n"), script + "\n" + output);
  }

  private static String shell(String script) throws IOException {
    Process process =
        new ProcessBuilder("sh", "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
