package dev.starling.erldist.certificate;

import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.DirectoryLock;
import dev.starling.erldist.internal.NominalStart;
import dev.starling.erldist.internal.UnloadableNetty;
import dev.starling.erldist.support.WholeFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A certificate authority in a directory, for swarms without one of their own.
 *
 * <p>The authority is {@code ca.pem} with {@code ca-key.pem}, and each certificate {@code NAME.pem}
 * with {@code NAME-key.pem}. Only the owner can read the keys. {@code NAME.conf} has the same
 * settings for {@code erl -proto_dist inet_tls -ssl_dist_optfile NAME.conf}. {@code NAME.replaced}
 * keeps the last 500 earlier certificates, so that they can be revoked.
 *
 * <p>Threads and processes take turns when they create the authority or revoke a name. The file
 * {@code .lock} exists meanwhile.
 */
public final class PrivateAuthority {
  static {
    UnloadableNetty.prepare();
  }

  /** How long the authority is valid, and the longest time for a certificate. */
  public static final int MAX_DAYS = 3_650;

  private static final String AUTHORITY = CertificateSubject.AUTHORITY;

  /** The permissions of certificates. */
  private static final String PUBLIC = "rw-r--r--";

  private static final String SECRET = "rw-------";

  private static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);

  /**
   * How long before it is made a certificate has its {@link NominalStart}, if it is valid for whole
   * days.
   */
  private static final Duration USUAL_HEAD_START = Duration.ofDays(1);

  /** For a vehicle whose clock has stood still while it was parked. */
  private static final long BACKDATED_DAYS = 180;

  private static final int MAX_REPLACED = 500;

  private final Path directory;

  /** The files of the authority as they were last read. */
  private volatile @Nullable Issuer lastRead;

  /** What the last certificate was issued with. */
  private volatile @Nullable Issuer lastIssuer;

  /** The two files of the authority, and what they say. */
  private static final class Issuer {
    final byte[] certificateFile;
    final byte[] keyFile;
    final Signer signer;
    final Revocations revocations;
    final X509Certificate own;
    final List<X509Certificate> trusted;

    Issuer(Path certificate, Path key) throws GeneralSecurityException, IOException {
      // The bytes come first: if a file changes meanwhile, they differ, and it is read again.
      certificateFile = TextFile.bytes(certificate, TextFile.MAX_BYTES);
      keyFile = TextFile.bytes(key, TextFile.MAX_BYTES);
      KeyPairWithChain pair = KeyPairWithChain.read(certificate, key);
      signer = Signer.of(pair);
      own = pair.chain().get(0);
      PemFile file = new PemFile(certificate);
      revocations = file.revocations();
      trusted = file.certificates();
    }

    /** A change of the authority has ended when the former one is no longer in the file. */
    boolean isOfFormerAuthority(X509Certificate issued) {
      return trusted.stream()
          .anyMatch(each ->
              !each.getPublicKey().equals(own.getPublicKey())
                  && KeyPairWithChain.hasIssued(each, issued));
    }

    boolean isIn(Path certificate, Path key) throws IOException {
      return Arrays.equals(certificateFile, TextFile.bytes(certificate, TextFile.MAX_BYTES))
          && Arrays.equals(keyFile, TextFile.bytes(key, TextFile.MAX_BYTES));
    }
  }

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
      authority.exclusively(authority::create);
    }
    return authority;
  }

  private interface Change {
    void run() throws IOException;
  }

  private void exclusively(Change change) throws IOException {
    DirectoryLock lock =
        DirectoryLock.take(
            directory,
            notice -> System.getLogger("dev.starling.tls").log(System.Logger.Level.INFO, notice));
    try (lock) {
      change.run();
    }
  }

  /** The certificate of the authority, which all nodes have to trust. */
  public Path certificate() {
    return certificate(AUTHORITY);
  }

  /** The certificate that {@link #issue} has made for {@code name}. */
  public Path certificate(String name) {
    return directory.resolve(CertificateSubject.certificateFile(name));
  }

  /** The key of {@link #certificate(String)}. */
  public Path key(String name) {
    return directory.resolve(CertificateSubject.keyFile(name));
  }

  /** The options of an Erlang node with {@link #certificate(String)}. */
  public Path options(String name) {
    return directory.resolve(CertificateSubject.optionsFile(name));
  }

  /**
   * Issues a certificate and replaces an earlier one of the same name. If the process dies
   * meanwhile, the key may not fit the certificate until the call is repeated.
   *
   * @param name a node, {@code name@host}, or a host: then the certificate is valid for all nodes
   *     on it. A host is a DNS name, which may start with {@code *.}, or an IP address
   * @param moreHosts further names of the host. A port or a final dot is left out
   * @throws IllegalArgumentException if a name is not valid
   * @throws IOException if the files cannot be read or written
   */
  public void issue(String name, List<String> moreHosts, Duration validity) throws IOException {
    certify(name, moreHosts, validity, false);
  }

  private void certify(String name, List<String> moreHosts, Duration validity, boolean keepsKey)
      throws IOException {
    CertificateSubject subject = CertificateSubject.of(name, moreHosts);
    Issuer last = lastIssuer;
    if (last == null) {
      WholeFiles.removeLeftovers(directory);
    }
    Issuer issuer;
    try {
      issuer = issuer();
      Certificates.Validity times = times(validity, issuer.revocations.earliestStart(name));
      if (keepsKey) {
        byte[] renewed = Certificates.of(subject, keptKey(name, issuer), times, issuer.signer);
        keepReplaced(name);
        WholeFiles.write(certificate(name), PemFile.block("CERTIFICATE", renewed), PUBLIC);
      } else {
        KeyPair keys = newKeys();
        store(name, keys, Certificates.of(subject, keys.getPublic(), times, issuer.signer));
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate for " + name + ": " + Causes.describe(e), e);
    }
    writeErlangOptions(name);
    if (!issuer.equals(last)) {
      exclusively(this::extendList);
      lastIssuer = issuer;
    }
  }

  /**
   * Checking the key of the authority takes longer than making a certificate. Its files are
   * compared each time, because another process may have revoked a name or replaced them.
   */
  private Issuer issuer() throws GeneralSecurityException, IOException {
    Issuer known = lastRead;
    if (known == null || !known.isIn(certificate(), key(AUTHORITY))) {
      known = new Issuer(certificate(), key(AUTHORITY));
      lastRead = known;
    }
    return known;
  }

  /** A new certificate for a stolen key would undo its revocation. */
  private PublicKey keptKey(String name, Issuer issuer) throws IOException {
    Path file = certificate(name);
    if (!Files.exists(file)) {
      throw new IllegalArgumentException(file + " does not exist, so there is no key to keep");
    }
    List<X509Certificate> chain = new PemFile(file).certificates();
    PublicKey key = chain.get(0).getPublicKey();
    if (issuer.revocations.include(chain.toArray(X509Certificate[]::new))
        || readable(replaced(name)).stream()
            .anyMatch(old -> old.getPublicKey().equals(key) && issuer.revocations.include(old))) {
      throw new IllegalArgumentException(
          "the certificate of " + name + " was revoked, so that name needs a new key");
    }
    if (Chains.firstToEnd(chain, issuer.trusted).isEmpty()) {
      throw new IllegalArgumentException(
          "%s was issued by another authority, which may have revoked it; append the ca.pem of that one to %s"
              .formatted(file, certificate()));
    }
    return key;
  }

  private static List<X509Certificate> readable(Path file) {
    try {
      return Files.exists(file) ? new PemFile(file).certificates() : List.of();
    } catch (IOException e) {
      return List.of(); // As in keepReplaced.
    }
  }

  /**
   * Checks that the key of the present certificate of a name may be certified again.
   *
   * @throws IllegalArgumentException if there is none, or if it is or may be revoked
   */
  public void requireRenewable(String name) throws IOException {
    keptKey(name, usableIssuer());
  }

  /**
   * What a node that still uses an earlier, unrevoked certificate of its name may lack.
   *
   * @param key the key of the new certificate
   * @param authority the authority of the new certificate
   */
  public record Missing(boolean key, boolean authority) {}

  /**
   * Like {@link #issue(String, List, Duration)}.
   *
   * @param keepsKey certifies the present key, which is checked as by {@link #requireRenewable}
   */
  public Missing issue(String name, List<String> moreHosts, Duration validity, boolean keepsKey)
      throws IOException {
    List<X509Certificate> earlier =
        new ArrayList<>(readable(certificate(name)).stream().limit(1).toList());
    earlier.addAll(readable(replaced(name)));
    certify(name, moreHosts, validity, keepsKey);
    if (earlier.isEmpty()) {
      return new Missing(false, false);
    }
    Issuer issuer = Objects.requireNonNull(lastIssuer);
    earlier.removeIf(issuer.revocations::include);
    PublicKey key = new PemFile(certificate(name)).certificates().get(0).getPublicKey();
    return new Missing(
        earlier.stream().anyMatch(old -> !old.getPublicKey().equals(key)),
        earlier.stream().anyMatch(issuer::isOfFormerAuthority));
  }

  /** Revokes all of these names with one signature and one write, or none. */
  public void revoke(List<String> names) throws IOException {
    exclusively(() -> revokeAll(names));
  }

  /** Returns the certificate that expires first, of the authority and those above it. */
  public X509Certificate firstToEnd() throws IOException {
    Issuer issuer = usableIssuer();
    X509Certificate above = Chains.firstToEnd(List.of(issuer.own), issuer.trusted).orElseThrow();
    return above.getNotAfter().toInstant().isBefore(issuer.own.getNotAfter().toInstant())
        ? above
        : issuer.own;
  }

  private Issuer usableIssuer() throws IOException {
    try {
      return issuer();
    } catch (GeneralSecurityException e) {
      throw new IOException(certificate() + ": " + Causes.describe(e), e);
    }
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
    exclusively(() -> revokeAll(List.of(name)));
  }

  private void revokeAll(List<String> names) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    Map<String, Instant> earliestStarts = new HashMap<>();
    for (String name : names) {
      List<X509Certificate> known = revocable(name);
      // Certificates whose files are lost, or of another authority, started before this time.
      Instant lastStart = Instant.now().minus(USUAL_HEAD_START).truncatedTo(ChronoUnit.SECONDS);
      for (X509Certificate issued : known) {
        lastStart = Revocations.later(lastStart, NominalStart.of(issued));
      }
      String certified = Objects.requireNonNullElse(CertifiedNames.commonName(known.get(0)), name);
      earliestStarts.merge(certified, lastStart.plusSeconds(1), Revocations::later);
      all.addAll(known);
    }
    PemFile file = new PemFile(certificate());
    try {
      Revocations before = file.revocations();
      Revocations after =
          new Revocations(withSerials(before.lists(), all), before.names())
              .and(new Revocations(Set.of(), earliestStarts));
      writeRevocations(file, after);
    } catch (GeneralSecurityException e) {
      String what = names.size() == 1 ? names.get(0) : names.size() + " names";
      throw new IOException("no revocation of " + what + ": " + Causes.describe(e), e);
    }
  }

  private List<X509Certificate> revocable(String name) throws IOException {
    CertificateSubject.requireNoAuthority(name);
    List<X509Certificate> known = known(name);
    if (known.isEmpty()) {
      throw new IOException(
          certificate(name)
              + " does not exist; if the name is right, make a certificate for it, and revoke again");
    }
    return known;
  }

  private void writeRevocations(PemFile file, Revocations revoked)
      throws GeneralSecurityException, IOException {
    StringBuilder text = new StringBuilder(PemFile.blocks(file.certificates()));
    for (X509CRL list : revoked.lists()) {
      text.append(PemFile.block("X509 CRL", list.getEncoded()));
    }
    String whole = text + revoked.lines();
    if (whole.getBytes(StandardCharsets.UTF_8).length > TextFile.MAX_BYTES) {
      // Neither a node nor this class could read the file again.
      throw new IOException(
          certificate() + " has no room for more revocations; change to a new authority");
    }
    WholeFiles.write(certificate(), whole, PUBLIC);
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
    return new RevocationList(KeyPairWithChain.read(certificate(), key(AUTHORITY)))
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
      known.add(new PemFile(certificate(name)).certificates().get(0));
    }
    if (Files.exists(replaced(name))) {
      known.addAll(new PemFile(replaced(name)).certificates());
    }
    return known;
  }

  private Path replaced(String name) {
    return directory.resolve(CertificateSubject.replacedFile(name));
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
            .distinct()
            .limit(MAX_REPLACED)
            .toList();
    if (!valid.isEmpty()) {
      WholeFiles.write(replaced(name), PemFile.blocks(valid), PUBLIC);
    }
  }

  private void writeErlangOptions(String name) throws IOException {
    Files.writeString(options(name), ErlangOptions.of(certificate(name), key(name), certificate()));
    WholeFiles.sync(options(name));
  }

  private void create() throws IOException {
    if (Files.exists(certificate())) {
      return; // Another run has had its turn first.
    }
    WholeFiles.syncName(directory);
    awaitNextSecond();
    String name = "Starling CA of " + Instant.now().truncatedTo(ChronoUnit.SECONDS);
    try {
      KeyPair keys = newKeys();
      Certificates.Validity times = times(Duration.ofDays(MAX_DAYS), Instant.MIN);
      store(AUTHORITY, keys, Certificates.ofAuthority(name, keys, times));
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificate for " + AUTHORITY + ": " + Causes.describe(e), e);
    }
  }

  /**
   * The name of an authority and a revocation by name count in seconds. Within the same second, a
   * new authority would get the name of the one that it replaces, and a revocation there would also
   * cover its new certificates.
   */
  private static void awaitNextSecond() throws IOException {
    try {
      Thread.sleep(1_001 - Instant.now().toEpochMilli() % 1_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the authority was created", e);
    }
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /**
   * The order lets a run be repeated after a kill at any point. The earlier certificate is kept
   * first, or it could not be revoked. The new one comes last, because {@link #open} takes it as
   * proof that the authority has its key.
   */
  private void store(String name, KeyPair keys, byte[] certificate)
      throws CertificateException, IOException {
    keepReplaced(name);
    WholeFiles.write(
        key(name), PemFile.block("PRIVATE KEY", keys.getPrivate().getEncoded()), SECRET);
    WholeFiles.write(certificate(name), PemFile.block("CERTIFICATE", certificate), PUBLIC);
  }

  private static Certificates.Validity times(Duration validity, Instant earliest) {
    // A certificate lasts whole days, and other hosts may have a clock that is slow.
    Duration length = Duration.ofDays(validity.plus(CLOCK_DIFFERENCE).toDays() + 1);
    Instant start = Revocations.later(Instant.now().minus(length.minus(validity)), earliest);
    // Earlier releases compare a revocation with the backdated start.
    long backdatedDays = Math.min(BACKDATED_DAYS, ChronoUnit.DAYS.between(earliest, start));
    return new Certificates.Validity(
        start.minus(Duration.ofDays(backdatedDays)), start, start.plus(length));
  }
}
