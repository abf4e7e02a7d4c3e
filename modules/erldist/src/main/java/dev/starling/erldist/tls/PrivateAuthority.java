package dev.starling.erldist.tls;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.CertifiedNames;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.NominalStart;
import dev.starling.erldist.internal.Revocations;
import dev.starling.erldist.internal.UnloadableNetty;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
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
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A certificate authority in a directory, for swarms without one of their own. Uses the {@code
 * keytool} of this Java runtime, because the JDK has no API that creates certificates.
 *
 * <p>The authority is {@code ca.pem} with {@code ca-key.pem}, and each certificate {@code NAME.pem}
 * with {@code NAME-key.pem}. Only the owner can read the keys. {@code NAME.conf} has the same
 * settings for {@code erl -proto_dist inet_tls -ssl_dist_optfile NAME.conf}. {@code NAME.replaced}
 * keeps the last 500 earlier certificates, so that they can be revoked.
 */
public final class PrivateAuthority {
  static {
    UnloadableNetty.prepare();
  }

  /** How long the authority is valid, and the longest time for a certificate. */
  public static final int MAX_DAYS = 3_650;

  private static final String AUTHORITY = "ca";

  /** The permissions of certificates. */
  private static final String PUBLIC = "rw-r--r--";

  /** Protects nothing: the key stores exist only while {@code keytool} runs. */
  private static final String PASSWORD = "temporary";

  private static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);
  private static final long KEYTOOL_SECONDS = 60;

  /**
   * How long before it is made a certificate has its {@link NominalStart}, if it is valid for whole
   * days.
   */
  private static final Duration USUAL_HEAD_START = Duration.ofDays(1);

  /** For a vehicle whose clock has stood still while it was parked. */
  private static final long BACKDATED_DAYS = 180;

  private static final int MAX_REPLACED = 500;

  private static final String DNS_NAME =
      "(\\*\\.)?\\p{Alnum}[\\p{Alnum}-]*(\\.\\p{Alnum}[\\p{Alnum}-]*)*";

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
      syncName(directory);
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
   * @param moreHosts further names of the host. A port or a final dot is left out
   * @throws IllegalArgumentException if a name is not valid
   * @throws IOException if the files cannot be read or written
   */
  public void issue(String name, List<String> moreHosts, Duration validity) throws IOException {
    requireNoAuthority(name);
    List<String> hosts = new ArrayList<>();
    hosts.add(name.substring(name.indexOf('@') + 1));
    moreHosts.forEach(each -> hosts.add(HostPort.certifiedHost(each)));
    List<String> alternatives = new ArrayList<>();
    for (String host : hosts) {
      if (!host.matches(NetUtil.isValidIpV6Address(host) ? "[A-Fa-f0-9.:]+" : DNS_NAME)) {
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
    if (name.contains("@")) {
      requireNodeName(name);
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
    extendList();
  }

  /**
   * Revokes all certificates that were made for {@code name} until now, and records that in {@link
   * #certificate()}. Nodes with this file refuse and disconnect the nodes that use them. Other
   * authorities in the file stay there.
   *
   * @throws IllegalArgumentException if the name is that of the authority
   * @throws IOException if the files cannot be read or written
   */
  public void revoke(String name) throws IOException {
    requireNoAuthority(name);
    List<X509Certificate> known = known(name);
    if (known.isEmpty()) {
      throw new IOException(
          certificate(name)
              + " does not exist; if the name is right, make a certificate for it, and revoke again");
    }
    // Certificates whose files are lost, or of another authority, started before this time.
    Instant lastStart = Instant.now().minus(USUAL_HEAD_START).truncatedTo(ChronoUnit.SECONDS);
    for (X509Certificate issued : known) {
      lastStart = Revocations.later(lastStart, NominalStart.of(issued));
    }
    PemFile file = new PemFile(certificate());
    try {
      String certified = Objects.requireNonNullElse(CertifiedNames.commonName(known.get(0)), name);
      Revocations before = file.revocations();
      Revocations after =
          new Revocations(withSerials(before.lists(), known), before.names())
              .and(new Revocations(Set.of(), Map.of(certified, lastStart.plusSeconds(1))));
      writeRevocations(file, after);
    } catch (GeneralSecurityException e) {
      throw new IOException("no revocation of " + name + ": " + Causes.describe(e), e);
    }
  }

  private void writeRevocations(PemFile file, Revocations revoked)
      throws GeneralSecurityException, IOException {
    StringBuilder text = new StringBuilder(PemFile.blocks(file.certificates()));
    for (X509CRL list : revoked.lists()) {
      text.append(PemFile.block("X509 CRL", list.getEncoded()));
    }
    write(certificate(), text + revoked.lines(), PUBLIC);
  }

  /** Earlier releases made lists that expire after 90 days, or lack extensions. */
  private void extendList() throws IOException {
    PemFile file = new PemFile(certificate());
    Revocations before = file.revocations();
    try {
      Set<X509CRL> lists = withSerials(before.lists(), List.of());
      if (!lists.equals(before.lists())) {
        writeRevocations(file, new Revocations(lists, before.names()));
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("no new revocation list: " + Causes.describe(e), e);
    }
  }

  /** Replaces the lists of this authority by one that also has its certificates among these. */
  private Set<X509CRL> withSerials(Set<X509CRL> lists, List<X509Certificate> revoked)
      throws GeneralSecurityException, IOException {
    Instant now = Instant.now();
    return new RevocationList(PemFiles.keyPair(certificate(), key(AUTHORITY)))
        .replaceIn(
            lists,
            revoked,
            now.minus(USUAL_HEAD_START).minus(Duration.ofDays(BACKDATED_DAYS)),
            now.plus(Duration.ofDays(MAX_DAYS)));
  }

  /** Returns the present certificate of {@code name}, and those that it has replaced. */
  private List<X509Certificate> known(String name) throws IOException {
    List<X509Certificate> known = new ArrayList<>();
    if (Files.exists(certificate(name))) {
      known.add(PemFiles.certificates(certificate(name)).get(0));
    }
    if (Files.exists(replaced(name))) {
      known.addAll(PemFiles.certificates(replaced(name)));
    }
    return known;
  }

  private Path replaced(String name) {
    return directory.resolve(fileName(name) + ".replaced");
  }

  /** Keeps the certificates of {@code name} until they expire, for {@link #revoke}. */
  private void keepReplaced(String name) throws IOException, CertificateException {
    List<X509Certificate> known;
    try {
      known = known(name);
    } catch (IOException e) {
      // A damaged file must not prevent its renewal. The revocation by name covers it.
      return;
    }
    Instant now = Instant.now();
    List<X509Certificate> valid =
        known.stream()
            .filter(issued -> issued.getNotAfter().toInstant().isAfter(now))
            .limit(MAX_REPLACED)
            .toList();
    if (!valid.isEmpty()) {
      write(replaced(name), PemFile.blocks(valid), PUBLIC);
    }
  }

  /** With any other common name, a certificate would be valid for all nodes on its host. */
  private static void requireNodeName(String name) {
    try {
      NodeName.parse(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("\"" + name + "\" is not usable: " + e.getMessage(), e);
    }
  }

  private static void requireNoAuthority(String name) {
    if (name.equalsIgnoreCase(AUTHORITY) || name.equalsIgnoreCase(AUTHORITY + "-key")) {
      throw new IllegalArgumentException(
          "\"" + name + "\" is not usable: the files of the authority have this name");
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
    sync(options(name));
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
      keepReplaced(alias);
      write(key(alias), PemFile.block("PRIVATE KEY", key.getEncoded()), "rw-------");
      byte[] certificate = keys.getCertificate(alias).getEncoded();
      write(certificate(alias), PemFile.block("CERTIFICATE", certificate), PUBLIC);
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

  private void generate(Path store, String alias, Duration validity, List<String> options)
      throws IOException {
    // keytool accepts only whole days, and other hosts may have a clock that is slow.
    long days = validity.plus(CLOCK_DIFFERENCE).toDays() + 1;
    Instant now = Instant.now();
    Instant earliest =
        Files.exists(certificate())
            ? new PemFile(certificate()).revocations().earliestStart(alias)
            : Instant.MIN;
    Instant start = Revocations.later(now.minus(Duration.ofDays(days).minus(validity)), earliest);
    // Earlier releases compare a revocation with the backdated start.
    long backdatedDays = Math.min(BACKDATED_DAYS, ChronoUnit.DAYS.between(earliest, start));
    long secondsAgo = Duration.between(start, now).plusDays(backdatedDays).toSeconds();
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
                (secondsAgo < 0 ? "+" : "-") + Math.abs(secondsAgo) + "S",
                "-validity",
                Long.toString(days + backdatedDays),
                "-ext",
                NominalStart.toOption(start)));
    command.addAll(options);
    keytool(store, command);
  }

  private static void keytool(Path store, List<String> options) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    // The second compiler would take two thirds of the processor time of such a short program.
    command.add("-J-XX:TieredStopAtLevel=1");
    // keytool compares its options by the rules of the locale.
    command.addAll(List.of("-J-Duser.language=en", "-J-Duser.country=US"));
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

  /** Replaces a file at once, because running nodes may read it. */
  private void write(Path file, String text, String permissions) throws IOException {
    // Only the owner can read a temporary file.
    Path next = Files.createTempFile(directory, "next", ".new");
    try {
      Files.writeString(next, text);
      if (next.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(permissions));
      }
      sync(next);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      syncName(file);
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /** A power cut must not leave an empty key of the authority, or undo a revocation. */
  private static void sync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  private static void syncName(Path file) {
    try (FileChannel parent = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
      parent.force(true);
    } catch (IOException e) {
      // Some systems and volumes cannot sync a directory.
    }
  }
}
