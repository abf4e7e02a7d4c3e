package dev.starling.erldist.certificate;

import static dev.starling.erldist.certificate.Der.element;
import static dev.starling.erldist.certificate.Der.extension;
import static dev.starling.erldist.certificate.Der.hex;
import static dev.starling.erldist.certificate.Der.integer;
import static dev.starling.erldist.certificate.Der.time;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Makes the revocation list of an authority (RFC 5280, section 5). The JDK has no API for that. */
final class RevocationList {
  private static final String NUMBER = "2.5.29.20";
  private static final byte[] NUMBER_ID = hex("0603551d14");
  private static final byte[] VERSION_2 = hex("020101");
  private static final int EXTENSIONS = 0xa0;

  private final X509Certificate authority;
  private final Signer signer;

  RevocationList(KeyPairWithChain authority) throws GeneralSecurityException {
    this.authority = authority.chain().get(0);
    this.signer = Signer.of(authority);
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
        .filter(issued -> KeyPairWithChain.hasIssued(authority, issued))
        .forEach(issued -> serials.put(issued.getSerialNumber(), start));
    List<X509CRL> own = lists.stream().filter(this::hasSigned).toList();
    if (serials.isEmpty() && own.stream().noneMatch(this::isOutdated)) {
      return lists;
    }
    BigInteger number = BigInteger.ZERO;
    for (X509CRL list : own) {
      Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
      if (entries != null) {
        entries.forEach(entry ->
            serials.put(
                entry.getSerialNumber(),
                Collections.min(List.of(start, entry.getRevocationDate().toInstant()))));
      }
      byte[] before = list.getExtensionValue(NUMBER);
      number =
          before == null ? number : number.max(new BigInteger(Der.content(Der.content(before))));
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
    byte[][] entries =
        serials.entrySet().stream()
            .map(each -> element(Der.SEQUENCE, integer(each.getKey()), time(each.getValue())))
            .toArray(byte[][]::new);
    byte[] list =
        signer.sign(
            VERSION_2,
            signer.algorithmId(),
            signer.name().getEncoded(),
            time(start),
            time(end),
            entries.length == 0 ? new byte[0] : element(Der.SEQUENCE, entries),
            element(
                EXTENSIONS,
                element(
                    Der.SEQUENCE,
                    signer.authorityKeyExtension(),
                    extension(NUMBER_ID, integer(number)))));
    return (X509CRL)
        CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(list));
  }
}
