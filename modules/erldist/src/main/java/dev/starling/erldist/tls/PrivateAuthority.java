package dev.starling.erldist.tls;

import dev.starling.erldist.connection.Causes;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A certificate authority in a directory, for swarms without one of their own. Uses the {@code
 * keytool} of this Java runtime, because the JDK has no API that creates certificates.
 *
 * <p>The authority is {@code ca.pem} with {@code ca-key.pem}, and each certificate {@code NAME.pem}
 * with {@code NAME-key.pem}. Only the owner can read the keys. {@code NAME.conf} has the same
 * settings for {@code erl -proto_dist inet_tls -ssl_dist_optfile NAME.conf}.
 */
public final class PrivateAuthority {
  /** How long the authority is valid, and the longest time for a certificate. */
  public static final int MAX_DAYS = 3_650;

  private static final String AUTHORITY = "ca";

  /** The permissions of certificates. */
  private static final String PUBLIC = "rw-r--r--";

  /** Protects nothing: the key stores exist only while {@code keytool} runs. */
  private static final String PASSWORD = "temporary";

  private static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);
  private static final long KEYTOOL_SECONDS = 60;
  private static final Set<StandardOpenOption> REPLACE =
      Set.of(
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.TRUNCATE_EXISTING);

  private final Path directory;

  private PrivateAuthority(Path directory) {
    this.directory = directory;
  }

  /**
   * Opens the authority in {@code directory}, and creates it if it does not exist.
   *
   * @throws IOException if the files cannot be read or written
   */
  public static PrivateAuthority open(Path directory) throws IOException {
    Files.createDirectories(directory);
    PrivateAuthority authority = new PrivateAuthority(directory);
    if (!Files.exists(authority.certificate(AUTHORITY))) {
      authority.create(
          AUTHORITY,
          Duration.ofDays(MAX_DAYS),
          List.of(
              "-dname",
              "CN=Starling CA of " + Instant.now().truncatedTo(ChronoUnit.SECONDS),
              "-ext",
              "bc:c",
              "-ext",
              "ku:c=keyCertSign,cRLSign"));
    }
    return authority;
  }

  /** The certificate of the authority, which all nodes have to trust. */
  public Path certificate() {
    return certificate(AUTHORITY);
  }

  /** The certificate that {@link #issue} has made for {@code name}. */
  public Path certificate(String name) {
    return directory.resolve(fileName(name) + ".pem");
  }

  /** The key of {@link #certificate(String)}. */
  public Path key(String name) {
    return directory.resolve(fileName(name) + "-key.pem");
  }

  /** The options of an Erlang node with {@link #certificate(String)}. */
  public Path options(String name) {
    return directory.resolve(fileName(name) + ".conf");
  }

  /**
   * Issues a certificate and replaces an earlier one of the same name.
   *
   * @param name a node, {@code name@host}, or a host: then the certificate is valid for all nodes
   *     on it. A host is a DNS name, which may start with {@code *.}, or an IP address
   * @param moreHosts further names of the host
   * @throws IllegalArgumentException if a name is not valid
   * @throws IOException if the files cannot be read or written
   */
  public void issue(String name, List<String> moreHosts, Duration validity) throws IOException {
    List<String> hosts = new ArrayList<>();
    hosts.add(name.substring(name.indexOf('@') + 1));
    hosts.addAll(moreHosts);
    List<String> alternatives = new ArrayList<>();
    for (String host : hosts) {
      if (!host.matches("(\\*\\.)?[A-Za-z0-9.:-]+")) {
        throw new IllegalArgumentException(
            "\"" + host + "\" is not usable; accepted: a host name, *.domain, or an IP address");
      }
      if (NetUtil.createByteArrayFromIpAddressString(host) != null) {
        alternatives.add("ip:" + host);
      }
      if (!NetUtil.isValidIpV6Address(host)) {
        // Erlang nodes look for the address in a node name among the DNS names.
        alternatives.add("dns:" + host);
      }
    }
    if (!name.matches("[^\"\\\\\\p{Cntrl}/]+")) {
      throw new IllegalArgumentException(
          "\"" + name + "\" is not usable; accepted: name@host, host");
    }
    create(
        name,
        validity,
        List.of(
            "-dname",
            "CN=\"" + name + "\"",
            "-signer",
            AUTHORITY,
            "-ext",
            "san=" + String.join(",", alternatives),
            "-ext",
            "eku=serverAuth,clientAuth"));
    writeErlangOptions(name);
  }

  /**
   * Revokes the present certificate of {@code name}. {@link #certificate()} then contains a list of
   * all revoked certificates. Nodes with this file refuse and disconnect the nodes that use them.
   *
   * @throws IOException if the files cannot be read or written
   */
  public void revoke(String name) throws IOException {
    Set<String> serials = new TreeSet<>();
    serials.add(PemFiles.certificates(certificate(name)).get(0).getSerialNumber().toString());
    for (X509CRL list : PemFiles.revocationLists(certificate())) {
      Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
      if (entries != null) {
        entries.forEach(entry -> serials.add(entry.getSerialNumber().toString()));
      }
    }
    Path store = Files.createTempFile(directory, "keytool", ".p12");
    Path next = Files.createTempFile(directory, "ca", ".new");
    try {
      fill(store, true);
      List<String> options = new ArrayList<>(List.of("-gencrl", "-rfc", "-alias", AUTHORITY));
      serials.forEach(serial -> options.addAll(List.of("-id", serial)));
      options.addAll(List.of("-file", next.toString()));
      keytool(store, options);
      byte[] authority = PemFiles.certificates(certificate()).get(0).getEncoded();
      String list = Files.readString(next);
      Files.writeString(next, pem("CERTIFICATE", authority) + list);
      if (next.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(PUBLIC));
      }
      Files.move(next, certificate(), StandardCopyOption.REPLACE_EXISTING);
    } catch (GeneralSecurityException e) {
      throw new IOException("no revocation of " + name + ": " + Causes.describe(e), e);
    } finally {
      Files.deleteIfExists(store);
      Files.deleteIfExists(next);
    }
  }

  /** Erlang has separate options for each side of a connection. */
  private void writeErlangOptions(String name) throws IOException {
    String common =
        """
        {certfile, "%s"},
           {keyfile, "%s"},
           {cacertfile, "%s"},
           {verify, verify_peer},
           {versions, ['tlsv1.3', 'tlsv1.2']}\
        """
            .formatted(
                erlangPath(certificate(name)), erlangPath(key(name)), erlangPath(certificate()));
    Files.writeString(
        options(name),
        """
        [{server,
          [%s,
           {fail_if_no_peer_cert, true}]},
         {client,
          [%s]}].
        """
            .formatted(common, common));
  }

  private static String erlangPath(Path file) {
    return file.toAbsolutePath().toString().replace("\\", "\\\\").replace("\"", "\\\"");
  }

  private static String fileName(String name) {
    return name.replace("*", "_");
  }

  private void create(String alias, Duration validity, List<String> options) throws IOException {
    Path store = Files.createTempFile(directory, "keytool", ".p12");
    try {
      KeyStore keys = fill(store, !alias.equals(AUTHORITY));
      generate(store, alias, validity, options);
      try (InputStream in = Files.newInputStream(store)) {
        keys.load(in, PASSWORD.toCharArray());
      }
      Key key = keys.getKey(alias, PASSWORD.toCharArray());
      write(key(alias), "PRIVATE KEY", key.getEncoded(), "rw-------");
      write(certificate(alias), "CERTIFICATE", keys.getCertificate(alias).getEncoded(), PUBLIC);
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate for " + alias + ": " + Causes.describe(e), e);
    } finally {
      Files.deleteIfExists(store);
    }
  }

  /** Writes a key store, with or without the key of the authority. */
  private KeyStore fill(Path store, boolean withAuthority)
      throws GeneralSecurityException, IOException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    if (withAuthority) {
      PemFiles.KeyPairWithChain own = PemFiles.keyPair(certificate(AUTHORITY), key(AUTHORITY));
      keys.setKeyEntry(
          AUTHORITY, own.key(), PASSWORD.toCharArray(), own.chain().toArray(Certificate[]::new));
    }
    try (OutputStream out = Files.newOutputStream(store)) {
      keys.store(out, PASSWORD.toCharArray());
    }
    return keys;
  }

  private static void generate(Path store, String alias, Duration validity, List<String> options)
      throws IOException {
    // keytool accepts only whole days, and other hosts may have a clock that is slow.
    long days = validity.plus(CLOCK_DIFFERENCE).toDays() + 1;
    Duration startedBefore = Duration.ofDays(days).minus(validity);
    List<String> command =
        new ArrayList<>(
            List.of(
                "-genkeypair",
                "-alias",
                alias,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-startdate",
                "-" + startedBefore.toSeconds() + "S",
                "-validity",
                Long.toString(days)));
    command.addAll(options);
    keytool(store, command);
  }

  private static void keytool(Path store, List<String> options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    // The second compiler would take two thirds of the processor time of such a short program.
    command.add("-J-XX:TieredStopAtLevel=1");
    // The password protects nothing, so there is no need to make guessing it slow.
    command.addAll(
        List.of(
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.macIterationCount=1"));
    command.addAll(options);
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(KEYTOOL_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new IOException("keytool failed: " + output.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while keytool was running", e);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void write(Path file, String type, byte[] der, String permissions)
      throws IOException {
    Files.deleteIfExists(file);
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)));
    }
    try (var out = Files.newByteChannel(file, REPLACE)) {
      out.write(StandardCharsets.US_ASCII.encode(pem(type, der)));
    }
  }

  private static String pem(String type, byte[] der) {
    byte[] lineEnd = {'\n'};
    return "-----BEGIN %s-----%n%s%n-----END %s-----%n"
        .formatted(type, Base64.getMimeEncoder(64, lineEnd).encodeToString(der), type);
  }
}
