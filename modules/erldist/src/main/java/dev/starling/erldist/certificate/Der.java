package dev.starling.erldist.certificate;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;

/** Writes and reads elements in the Distinguished Encoding Rules of ASN.1. */
final class Der {
  static final int INTEGER = 0x02;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int UTC_TIME = 0x17;
  static final int GENERALIZED_TIME = 0x18;
  static final int SEQUENCE = 0x30;
  static final int LONG_LENGTH = 0x80;

  private static final Instant LAST_SHORT_TIME = Instant.parse("2049-12-31T23:59:59.999999999Z");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Der() {}

  static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < LONG_LENGTH) {
      out.write(length);
    } else {
      int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
      out.write(LONG_LENGTH + bytes);
      out.write(
          ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), Integer.BYTES - bytes, bytes);
    }
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  /** Returns an extension of X.509 that is not critical. */
  static byte[] extension(byte[] id, byte[] value) {
    return element(SEQUENCE, id, element(OCTET_STRING, value));
  }

  static byte[] integer(BigInteger value) {
    return element(INTEGER, value.toByteArray());
  }

  static byte[] time(Instant time) {
    String text = TIME.format(time);
    return time.isAfter(LAST_SHORT_TIME)
        ? element(GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII))
        : element(UTC_TIME, text.substring(2).getBytes(StandardCharsets.US_ASCII));
  }

  static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  /** Returns an element without its tag and length. */
  static byte[] content(byte[] element) {
    return next(ByteBuffer.wrap(element));
  }

  /** Reads an element of up to 64 KiB, and returns its content. */
  static byte[] next(ByteBuffer in) {
    in.get();
    int length = Byte.toUnsignedInt(in.get());
    if (length == LONG_LENGTH + 1) {
      length = Byte.toUnsignedInt(in.get());
    } else if (length == LONG_LENGTH + 2) {
      length = Short.toUnsignedInt(in.getShort());
    }
    byte[] content = new byte[length];
    in.get(content);
    return content;
  }
}
