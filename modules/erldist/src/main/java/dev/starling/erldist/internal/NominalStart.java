package dev.starling.erldist.internal;

import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.Locale;

/**
 * When a certificate would start if it were not backdated for slow clocks. Revocations by name and
 * warnings of its end count from there. Starling's authority notes it as the start of the private
 * key usage period (RFC 3280, 4.2.1.4), which other programs ignore.
 */
public final class NominalStart {
  private static final String EXTENSION = "2.5.29.16";

  /** In DER, a sequence with one field of 15 bytes, and the string of bytes around it. */
  private static final String FIELD = "3011800f";

  private static final String WRAPPED_FIELD = "0413" + FIELD;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private NominalStart() {}

  /** Returns the value of the extension in DER. */
  public static byte[] encode(Instant start) {
    HexFormat hex = HexFormat.of();
    return hex.parseHex(
        FIELD + hex.formatHex(TIME.format(start).getBytes(StandardCharsets.US_ASCII)));
  }

  /** Returns the start of its validity, unless the certificate was backdated. */
  public static Instant of(X509Certificate certificate) {
    byte[] value = certificate.getExtensionValue(EXTENSION);
    if (value != null && HexFormat.of().formatHex(value).startsWith(WRAPPED_FIELD)) {
      String text =
          new String(value, StandardCharsets.ISO_8859_1).substring(WRAPPED_FIELD.length() / 2);
      try {
        return TIME.parse(text, Instant::from);
      } catch (DateTimeParseException e) {
        // Another program has made it.
      }
    }
    return certificate.getNotBefore().toInstant();
  }
}
