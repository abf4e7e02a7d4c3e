package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.server.SwarmServer;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.server.http.transport.HttpsFiles;
import dev.starling.server.http.transport.Owner;
import dev.starling.testkit.support.FakeSwarm;
import dev.starling.testkit.support.TestKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class TlsTest {
  @TempDir private static Path directory;
  private static TestKey rsa;
  private static TestKey ec;

  @BeforeAll
  static void generateKeys() throws Exception {
    rsa = TestKey.generate(directory, "RSA");
    ec = TestKey.generate(directory, "EC");
  }

  @Test
  void servesHttpsWithPemFiles() throws Exception {
    assertServes(rsa);
    assertServes(ec);
  }

  private static void assertServes(TestKey key) throws Exception {
    try (SwarmServer server =
        SwarmServer.builder(new FakeSwarm())
            .http("127.0.0.1:0")
            .tls(key.certificate, key.privateKey)
            .start()) {
      HttpResponse<String> response =
          trusting(key)
              .send(
                  HttpRequest.newBuilder(server.url().resolve("/health/live")).build(),
                  BodyHandlers.ofString());

      assertEquals("https://127.0.0.1:" + server.port(), server.url().toString());
      assertEquals(200, response.statusCode());
    }
  }

  @Test
  void reportsUnusablePemFiles() throws Exception {
    Path text = Files.writeString(directory.resolve("text"), "no PEM\n");

    assertMessage("no certificate in PEM", text, ec.privateKey);
    assertMessage("holds no private key in PEM", ec.certificate, text);
    assertMessage("does not exist", ec.certificate, directory.resolve("absent"));
    assertMessage("is not the key of the certificate", ec.certificate, rsa.privateKey);
    TestKey other = TestKey.generate(directory, "EC");
    assertMessage("is not the key of the certificate", ec.certificate, other.privateKey);
  }

  @Test
  void usesAReplacedCertificate() throws Exception {
    Path certificate = Files.copy(rsa.certificate, directory.resolve("live.pem"));
    Path key = Files.copy(rsa.privateKey, directory.resolve("live-key.pem"));
    HttpsFiles files = new HttpsFiles(certificate, key);
    HttpSocket socket = HttpSocket.bind("127.0.0.1", 0);
    ApiServer.Settings settings =
        new ApiServer.Settings(
            null, null, Owner.of(socket), files, ApiServer.Settings.DEFAULT_IDLE_TIMEOUT);
    try (ApiServer server =
        ApiServer.start(socket, settings, new NodeHandle(NodeHandle.Receiver.SERVER))) {
      URI page = URI.create(server.url() + "/");
      assertEquals(200, status(rsa, page));

      Files.copy(ec.certificate, certificate, StandardCopyOption.REPLACE_EXISTING);
      files.refresh();
      assertEquals(200, status(rsa, page), "the key does not match yet");
      Files.copy(ec.privateKey, key, StandardCopyOption.REPLACE_EXISTING);
      files.refresh();
      assertEquals(200, status(ec, page));
      assertThrows(IOException.class, () -> status(rsa, page));
    }
  }

  private static int status(TestKey key, URI page) throws Exception {
    return trusting(key)
        .send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString())
        .statusCode();
  }

  private static void assertMessage(String part, Path certificate, Path key) {
    IOException error = assertThrows(IOException.class, () -> new HttpsFiles(certificate, key));
    assertTrue(error.getMessage().contains(part), error.getMessage());
    assertEquals(1, error.getMessage().lines().count());
  }

  private static HttpClient trusting(TestKey key) throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(key.certificate)) {
      trusted.setCertificateEntry(
          "it", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(context).build();
  }
}
