package dev.starling.erldist.tls;

import static dev.starling.erldist.tls.Der.element;

import dev.starling.erldist.internal.Revocations;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Makes the revocation list of an authority (RFC 5280, section 5). {@code keytool} cannot give a
 * list the two extensions that the RFC requires, and the JDK has no API that makes one.
 */
final class RevocationList {
  private static final String NUMBER = "2.5.29.20";
  private static final String SUBJECT_KEY = "2.5.29.14";
  private static final byte[] NUMBER_ID = hex("0603551d14");
  private static final byte[] AUTHORITY_KEY_ID = hex("0603551d23");
  private static final byte[] VERSION_2 = hex("020101");
  private static final int EXTENSIONS = 0xa0;
  private static final int KEY_IDENTIFIER = 0x80;
  private static final Instant LAST_SHORT_TIME = Instant.parse("2049-12-31T23:59:59Z");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final X509Certificate authority;
  private final PrivateKey key;

  RevocationList(PemFiles.KeyPairWithChain authority) {
    this.authority = authority.chain().get(0);
    this.key = authority.key();
  }

  /**
   * Replaces the lists of this authority by one that also has its certificates among {@code
   * revoked}. Returns the same lists if there are no such certificates, and no list is outdated.
   *
   * @param start of the new list, and at the latest of its entries, so that a slow clock accepts
   *     them
   * @param end the new list outlasts this time, and the authority
   */
  Set<X509CRL> replaceIn(
      Set<X509CRL> lists, List<X509Certificate> revoked, Instant start, Instant end)
      throws GeneralSecurityException {
    Map<BigInteger, Instant> serials = new TreeMap<>();
    revoked.stream()
        .filter(issued -> PemFiles.hasIssued(authority, issued))
        .forEach(issued -> serials.put(issued.getSerialNumber(), start));
    List<X509CRL> own = lists.stream().filter(this::hasSigned).toList();
    if (serials.isEmpty() && own.stream().noneMatch(this::isOutdated)) {
      return lists;
    }
    BigInteger number = BigInteger.ZERO;
    for (X509CRL list : own) {
      Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
      if (entries != null) {
        entries.forEach(
            entry ->
                serials.put(
                    entry.getSerialNumber(),
                    Collections.min(List.of(start, entry.getRevocationDate().toInstant()))));
      }
      byte[] before = list.getExtensionValue(NUMBER);
      number = before == null ? number : number.max(new BigInteger(content(before)));
    }
    Instant last = Revocations.later(end, authority.getNotAfter().toInstant());
    Set<X509CRL> result = new LinkedHashSet<>(lists);
    own.forEach(result::remove);
    result.add(sign(serials, number.add(BigInteger.ONE), start, last.plus(Duration.ofDays(1))));
    return result;
  }

  private boolean hasSigned(X509CRL list) {
    try {
      list.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private boolean isOutdated(X509CRL list) {
    return list.getExtensionValue(NUMBER) == null
        || (list.getNextUpdate() != null
            && list.getNextUpdate().toInstant().isBefore(authority.getNotAfter().toInstant()));
  }

  private X509CRL sign(
      Map<BigInteger, Instant> serials, BigInteger number, Instant start, Instant end)
      throws GeneralSecurityException {
    String algorithm =
        key instanceof EdECKey edwards
            ? edwards.getParams().getName()
            : switch (key.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "RSA" -> "SHA256withRSA";
              default -> key.getAlgorithm();
            };
    byte[] algorithmId = identifier(algorithm);
    byte[][] entries =
        serials.entrySet().stream()
            .map(each -> element(Der.SEQUENCE, integer(each.getKey()), time(each.getValue())))
            .toArray(byte[][]::new);
    byte[] keyId = element(Der.SEQUENCE, element(KEY_IDENTIFIER, keyIdentifier()));
    byte[] signed =
        element(
            Der.SEQUENCE,
            VERSION_2,
            algorithmId,
            authority.getSubjectX500Principal().getEncoded(),
            time(start),
            time(end),
            entries.length == 0 ? new byte[0] : element(Der.SEQUENCE, entries),
            element(
                EXTENSIONS,
                element(
                    Der.SEQUENCE,
                    extension(AUTHORITY_KEY_ID, keyId),
                    extension(NUMBER_ID, integer(number)))));
    Signature signature = Signature.getInstance(algorithm);
    if (algorithm.equals("RSASSA-PSS")) {
      signature.setParameter(
          new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
    }
    signature.initSign(key);
    signature.update(signed);
    byte[] proof = element(Der.BIT_STRING, new byte[] {0}, signature.sign());
    byte[] list = element(Der.SEQUENCE, signed, algorithmId, proof);
    return (X509CRL)
        CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(list));
  }

  private static byte[] identifier(String algorithm) throws GeneralSecurityException {
    return switch (algorithm) {
      case "SHA256withECDSA" -> hex("300a06082a8648ce3d040302");
      case "SHA256withRSA" -> hex("300d06092a864886f70d01010b0500");
      case "Ed25519" -> hex("300506032b6570");
      case "Ed448" -> hex("300506032b6571");
      case "RSASSA-PSS" ->
          hex(
              "304106092a864886f70d01010a3034a00f300d06096086480165030402010500"
                  + "a11c301a06092a864886f70d010108300d06096086480165030402010500a203020120");
      default -> throw new GeneralSecurityException("no signatures with " + algorithm);
    };
  }

  /** An authority that another program has made may lack an identifier. Any unique one will do. */
  private byte[] keyIdentifier() throws GeneralSecurityException {
    byte[] stated = authority.getExtensionValue(SUBJECT_KEY);
    return stated != null
        ? content(stated)
        : MessageDigest.getInstance("SHA-256").digest(authority.getPublicKey().getEncoded());
  }

  /** Returns a short value of an extension, which has two headers of two bytes. */
  private static byte[] content(byte[] extension) {
    return Arrays.copyOfRange(extension, 4, extension.length);
  }

  private static byte[] extension(byte[] id, byte[] value) {
    return element(Der.SEQUENCE, id, element(Der.OCTET_STRING, value));
  }

  private static byte[] integer(BigInteger value) {
    return element(Der.INTEGER, value.toByteArray());
  }

  private static byte[] time(Instant time) {
    String text = TIME.format(time);
    return time.isAfter(LAST_SHORT_TIME)
        ? element(Der.GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII))
        : element(Der.UTC_TIME, text.substring(2).getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
