package dev.starling.erldist.certificate;

import dev.starling.erldist.input.ShellWord;
import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.internal.Causes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The content of one PEM file (RFC 7468): blocks in any order, with any text between them. An error
 * names the file, and the command that converts it if it has another format.
 */
public final class PemFile {
  private static final System.Logger LOG = System.getLogger("dev.starling.tls");

  /** A block starts a line, or follows a file that did not end its last line. */
  private static final Pattern BEGIN =
      Pattern.compile("(?m)(?:^\\h*[\"']?|(?<=-----)\uFEFF?)-----BEGIN ([A-Z0-9 #]{1,40})-----");

  private static final Set<String> CERTIFICATES =
      Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7", "PKCS #7 SIGNED DATA");

  /** The first bytes of binary formats, in hex. */
  private static final Pattern DER = Pattern.compile("30(8[0-4]|[0-7].0201).*");

  private static final Pattern PKCS12 = Pattern.compile("30(80|82....|83......)020103.*");
  private static final Pattern JKS = Pattern.compile("(feedfeed|cececece).*");
  private static final Pattern DER_TAG = Pattern.compile("[\\x02\\x06]");
  private static final int START_BYTES = 8;

  private final Path file;
  private final byte[] content;
  private final String text;
  private final List<Block> blocks = new ArrayList<>();

  private record Block(String label, String body) {}

  /** Reads a file or a pipe. */
  public PemFile(Path file) throws IOException {
    this(file, TextFile.bytes(file, TextFile.MAX_BYTES));
  }

  /** Takes content from elsewhere, which messages call {@code file}. */
  public PemFile(Path file, byte[] content) throws IOException {
    this.file = file;
    this.content = content;
    this.text = decodeText();
    Matcher begin = BEGIN.matcher(text);
    for (int at = 0; begin.find(at); ) {
      String label = begin.group(1);
      at = text.indexOf("-----", begin.end());
      if (!text.startsWith("-----END " + label + "-----", at)) {
        throw new IOException(file + " is cut off: BEGIN " + label + " has no END");
      }
      blocks.add(new Block(label, text.substring(begin.end(), at)));
    }
    if (!blocks.isEmpty() && DER_TAG.matcher(text).find()) {
      throw new IOException(
          file + " has binary data beside its PEM; convert what was appended from DER to PEM");
    }
  }

  /** PowerShell appends in UTF-16 whatever the file has. Without its zero bytes, PEM is ASCII. */
  private String decodeText() throws IOException {
    String whole = TextFile.of(file.toString(), content).lenientText();
    String ascii =
        new String(content, StandardCharsets.ISO_8859_1)
            .replaceAll("\\x00|\\xff\\xfe|\\xfe\\xff|\\xef\\xbb\\xbf", "");
    boolean isMixed =
        BEGIN.matcher(ascii).results().count() > BEGIN.matcher(whole).results().count();
    return isMixed ? ascii : whole;
  }

  /** Encodes one block. */
  static String block(String label, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  static String blocks(List<X509Certificate> certificates) throws CertificateException {
    StringBuilder all = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      all.append(block("CERTIFICATE", certificate.getEncoded()));
    }
    return all.toString();
  }

  Path path() {
    return file;
  }

  String text() {
    return text;
  }

  /** Returns each certificate once, at least one. Also reads a certificate in DER. */
  public List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      if (startsLike(DER) && !startsLike(PKCS12)) {
        certificates.addAll(parse(content));
      }
      for (Block block : blocks) {
        if (CERTIFICATES.contains(block.label())) {
          certificates.addAll(parse(decode(block)));
        }
      }
    } catch (CertificateException e) {
      throw new IOException(file + " holds an unreadable certificate: " + Causes.describe(e), e);
    }
    long withTrust =
        blocks.stream().filter(block -> block.label().equals("TRUSTED CERTIFICATE")).count();
    if (withTrust > 0 && !certificates.isEmpty()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} holds certificates with trust settings (BEGIN TRUSTED CERTIFICATE), which are not"
              + " used: {1}. Convert each with: openssl x509 -in FILE",
          file.toString(),
          withTrust);
    }
    if (certificates.isEmpty()) {
      throw withTrust > 0
          ? convertible("holds a certificate with trust settings", "openssl x509")
          : lacks("certificate");
    }
    return certificates.stream().distinct().toList();
  }

  private static List<X509Certificate> parse(byte[] der) throws CertificateException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(der))
        .stream()
        .map(X509Certificate.class::cast)
        .toList();
  }

  public List<X509CRL> revocationLists() throws IOException {
    List<X509CRL> lists = new ArrayList<>();
    for (Block block : blocks) {
      if (block.label().equals("X509 CRL")) {
        try {
          CertificateFactory factory = CertificateFactory.getInstance("X.509");
          lists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(decode(block))));
        } catch (GeneralSecurityException e) {
          throw new IOException(
              file + " holds an unreadable revocation list: " + Causes.describe(e), e);
        }
      }
    }
    return lists;
  }

  /** Returns the first key that is not encrypted. */
  public PrivateKey privateKey() throws IOException {
    List<Block> keys =
        blocks.stream().filter(block -> block.label().endsWith("PRIVATE KEY")).toList();
    for (Block key : keys) {
      if (!key.label().startsWith("ENCRYPTED") && !key.body().contains("Proc-Type:")) {
        return privateKey(key);
      }
    }
    if (!keys.isEmpty()) {
      throw convertible("holds an encrypted key", "openssl pkey");
    }
    if (startsLike(DER) && !startsLike(PKCS12)) {
      throw convertible("is DER, not a key in PEM", "openssl pkey -inform DER");
    }
    throw lacks("private key");
  }

  private PrivateKey privateKey(Block key) throws IOException {
    try {
      return switch (key.label()) {
        case "RSA PRIVATE KEY" -> PrivateKeys.ofPkcs1(decode(key));
        case "EC PRIVATE KEY" -> PrivateKeys.ofSec1(decode(key));
        default -> PrivateKeys.ofPkcs8(decode(key));
      };
    } catch (GeneralSecurityException e) {
      throw unusableKey(e);
    }
  }

  IOException unusableKey(GeneralSecurityException cause) {
    return new IOException(
        file
            + " holds a key that is damaged or of another type; accepted: RSA, Ed25519, Ed448, and"
            + " EC with the named curve P-256, P-384 or P-521. To see what it is: openssl pkey"
            + " -noout -text_pub -in "
            + ShellWord.of(file),
        cause);
  }

  private byte[] decode(Block block) throws IOException {
    try {
      return Base64.getMimeDecoder().decode(block.body());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged: its " + block.label() + " is not Base64", e);
    }
  }

  private boolean startsLike(Pattern format) {
    String start = HexFormat.of().formatHex(content, 0, Math.min(START_BYTES, content.length));
    return blocks.isEmpty() && format.matcher(start).matches();
  }

  private IOException lacks(String what) {
    if (startsLike(PKCS12)) {
      return convertible("is PKCS #12, not PEM", "openssl pkcs12 -nodes");
    }
    if (startsLike(JKS)) {
      return new IOException(
          "%s is a Java key store, not PEM; convert it: keytool -importkeystore -srckeystore %s -destkeystore %3$s && openssl pkcs12 -nodes -in %3$s -out %4$s"
              .formatted(
                  file,
                  ShellWord.of(file),
                  ShellWord.of(file + ".p12"),
                  ShellWord.of(file + ".pem")));
    }
    String others =
        blocks.stream().map(Block::label).distinct().limit(4).collect(Collectors.joining(", "));
    return new IOException(
        file + " holds no " + what + " in PEM" + (others.isEmpty() ? "" : ", only " + others));
  }

  private IOException convertible(String problem, String command) {
    return new IOException(
        "%s %s; convert it: %s -in %s -out %s"
            .formatted(file, problem, command, ShellWord.of(file), ShellWord.of(file + ".pem")));
  }

  public Revocations revocations() throws IOException {
    return Revocations.in(path(), text(), revocationLists());
  }
}
