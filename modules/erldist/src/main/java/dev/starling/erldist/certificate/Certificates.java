package dev.starling.erldist.certificate;

import static dev.starling.erldist.certificate.Der.element;
import static dev.starling.erldist.certificate.Der.extension;
import static dev.starling.erldist.certificate.Der.hex;

import dev.starling.erldist.internal.NominalStart;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Makes certificates in DER (RFC 5280, section 4). The JDK has no API for that. */
final class Certificates {
  private static final byte[] VERSION_3 = hex("a003020102");
  private static final byte[] SUBJECT_KEY_ID = hex("0603551d0e");
  private static final byte[] KEY_USAGE_PERIOD_ID = hex("0603551d10");
  private static final byte[] ALTERNATIVE_NAMES_ID = hex("0603551d11");

  /** The critical key usage keyCertSign and cRLSign. */
  private static final byte[] SIGNS_CERTIFICATES_AND_LISTS =
      hex("300e0603551d0f0101ff040403020106");

  /** The critical basic constraint cA, without a limit for the path. */
  private static final byte[] IS_AUTHORITY = hex("300f0603551d130101ff040530030101ff");

  /** The extended key usage serverAuth and clientAuth. */
  private static final byte[] IS_SERVER_AND_CLIENT =
      hex("301d0603551d250416301406082b0601050507030106082b06010505070302");

  private static final int EXTENSIONS = 0xa3;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;
  private static final int SERIAL_BITS = 64;
  private static final Instant FIRST_TIME = Instant.parse("1950-01-01T00:00:00Z");
  private static final Instant LAST_TIME = Instant.parse("9999-12-31T23:59:59Z");

  /** The times of a certificate, which holds whole seconds. See {@link NominalStart}. */
  record Validity(Instant notBefore, Instant nominalStart, Instant notAfter) {}

  private Certificates() {}

  /** Returns the certificate of a new authority, which signs it itself. */
  static byte[] ofAuthority(String name, KeyPair keys, Validity validity)
      throws GeneralSecurityException {
    X500Principal subject = commonName(name);
    return sign(
        Signer.of(keys, subject),
        subject,
        keys.getPublic(),
        validity,
        subjectKey(keys.getPublic()),
        SIGNS_CERTIFICATES_AND_LISTS,
        nominalStart(validity),
        IS_AUTHORITY);
  }

  /** Returns the certificate of a node or a host. */
  static byte[] of(CertificateSubject subject, PublicKey key, Validity validity, Signer authority)
      throws GeneralSecurityException {
    return sign(
        authority,
        commonName(subject.name()),
        key,
        validity,
        subjectKey(key),
        nominalStart(validity),
        alternativeNames(subject.hosts()),
        authority.authorityKeyExtension(),
        IS_SERVER_AND_CLIENT);
  }

  private static byte[] sign(
      Signer signer, X500Principal subject, PublicKey key, Validity validity, byte[]... extensions)
      throws GeneralSecurityException {
    Instant start = validity.notBefore();
    Instant end = validity.notAfter();
    if (start.isBefore(FIRST_TIME) || end.isBefore(start) || end.isAfter(LAST_TIME)) {
      throw new GeneralSecurityException("it cannot be valid from " + start + " to " + end);
    }
    return signer.sign(
        VERSION_3,
        Der.integer(new BigInteger(SERIAL_BITS, new SecureRandom()).max(BigInteger.ONE)),
        signer.algorithmId(),
        signer.name().getEncoded(),
        element(Der.SEQUENCE, Der.time(start), Der.time(end)),
        subject.getEncoded(),
        key.getEncoded(),
        element(EXTENSIONS, element(Der.SEQUENCE, extensions)));
  }

  /** The quotes keep a comma or a plus in the name from starting another attribute. */
  private static X500Principal commonName(String name) {
    return new X500Principal("CN=\"" + name + "\"");
  }

  private static byte[] subjectKey(PublicKey key) throws GeneralSecurityException {
    return extension(SUBJECT_KEY_ID, element(Der.OCTET_STRING, Signer.identifierOf(key)));
  }

  private static byte[] nominalStart(Validity validity) {
    return extension(KEY_USAGE_PERIOD_ID, NominalStart.encode(validity.nominalStart()));
  }

  private static byte[] alternativeNames(List<String> hosts) throws GeneralSecurityException {
    List<byte[]> names = new ArrayList<>();
    for (String host : hosts) {
      byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
      if (address != null) {
        names.add(element(IP_ADDRESS, unmapped(address)));
      }
      if (!NetUtil.isValidIpV6Address(host)) {
        // Erlang nodes look for the address in a node name among the DNS names.
        names.add(element(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII)));
      }
    }
    return extension(ALTERNATIVE_NAMES_ID, element(Der.SEQUENCE, names.toArray(byte[][]::new)));
  }

  /** Returns four bytes for an address such as {@code ::ffff:10.0.0.5}. */
  private static byte[] unmapped(byte[] address) throws GeneralSecurityException {
    try {
      return InetAddress.getByAddress(address).getAddress();
    } catch (UnknownHostException e) {
      throw new GeneralSecurityException("an address has " + address.length + " bytes", e);
    }
  }
}
