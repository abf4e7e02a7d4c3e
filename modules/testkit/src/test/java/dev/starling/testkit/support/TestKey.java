package dev.starling.testkit.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A key with a self-signed certificate for 127.0.0.1, in PEM files. */
public final class TestKey {
  private static final String PASSWORD = "changeit";
  private static final String ALIAS = "it";

  /** Contains the certificate chain. */
  public final Path certificate;

  /** Contains the private key. */
  public final Path privateKey;

  private TestKey(Path certificate, Path privateKey) {
    this.certificate = certificate;
    this.privateKey = privateKey;
  }

  /**
   * Generates a key.
   *
   * @param directory where to write the files
   * @param algorithm {@code RSA} or {@code EC}
   * @param options further options of {@code keytool -genkeypair}
   */
  public static TestKey generate(Path directory, String algorithm, String... options)
      throws IOException, InterruptedException, GeneralSecurityException {
    return generateFor("ip:127.0.0.1", directory, algorithm, options);
  }

  /**
   * Generates a key.
   *
   * @param name the subject alternative name of the certificate, such as {@code dns:a.example}
   */
  public static TestKey generateFor(
      String name, Path directory, String algorithm, String... options)
      throws IOException, InterruptedException, GeneralSecurityException {
    Path store = Files.createTempDirectory(directory, "key").resolve("store");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-keyalg",
                algorithm,
                "-alias",
                ALIAS,
                "-dname",
                "CN=127.0.0.1",
                "-ext",
                "san=" + name,
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
    command.addAll(List.of(options));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, keytool.waitFor(), output);
    KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    return new TestKey(
        pem(store, "CERTIFICATE", keys.getCertificate(ALIAS).getEncoded()),
        pem(store, "PRIVATE KEY", keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
  }

  private static Path pem(Path store, String label, byte[] content) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return Files.writeString(
        store.resolveSibling(label.replace(' ', '-')),
        "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(label, body, label));
  }
}
