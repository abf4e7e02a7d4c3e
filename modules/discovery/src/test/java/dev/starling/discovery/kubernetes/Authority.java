package dev.starling.discovery.kubernetes;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A certificate authority for tests, with a server certificate that it signed. Created with {@code
 * keytool}.
 */
public final class Authority {
  private static final String PASSWORD = "changeit";

  private final Path directory;
  private final String name;

  /**
   * Creates both certificates, which takes seconds.
   *
   * @param directory the directory for the files
   * @param host the IP address in the server certificate
   */
  public Authority(Path directory, String name, String host)
      throws IOException, InterruptedException {
    this.directory = directory;
    this.name = name;
    generate("ca", "CN=" + name, "-ext", "bc:critical=ca:true", "-ext", "ku:critical=keyCertSign");
    generate("server", "CN=kube-apiserver");
    keytool("server", "-certreq", "-alias", "server", "-file", file("server.csr").toString());
    keytool(
        "ca",
        "-gencert",
        "-alias",
        "ca",
        "-infile",
        file("server.csr").toString(),
        "-outfile",
        file("server.crt").toString(),
        "-ext",
        "san=ip:" + host,
        "-rfc");
    keytool("ca", "-exportcert", "-alias", "ca", "-rfc", "-file", certificate().toString());
    keytool(
        "server", "-importcert", "-noprompt", "-alias", "ca", "-file", certificate().toString());
    keytool(
        "server",
        "-importcert",
        "-noprompt",
        "-alias",
        "server",
        "-file",
        file("server.crt").toString());
  }

  /** Returns the file with the CA certificate in PEM format. */
  Path certificate() {
    return file("ca.crt");
  }

  /** Returns the TLS context for the server. */
  SSLContext serverContext() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(
        new ByteArrayInputStream(Files.readAllBytes(file("server.p12"))), PASSWORD.toCharArray());
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  private Path file(String suffix) {
    return directory.resolve(name + "-" + suffix);
  }

  private void generate(String alias, String subject, String... extensions)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(
            List.of("-genkeypair", "-keyalg", "EC", "-alias", alias, "-dname", subject));
    arguments.addAll(List.of(extensions));
    keytool(alias, arguments.toArray(String[]::new));
  }

  private void keytool(String store, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(
        List.of(
            "-J-XX:TieredStopAtLevel=1",
            "-J-XX:+UseSerialGC",
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.macIterationCount=1"));
    command.addAll(List.of(arguments));
    command.addAll(
        List.of(
            "-storetype",
            "PKCS12",
            "-keystore",
            file(store + ".p12").toString(),
            "-storepass",
            PASSWORD));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command + ": " + output);
    }
  }
}
