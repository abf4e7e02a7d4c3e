package dev.starling.erldist.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** Writes elements in the Distinguished Encoding Rules of ASN.1. */
final class Der {
  static final int INTEGER = 0x02;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int UTC_TIME = 0x17;
  static final int GENERALIZED_TIME = 0x18;
  static final int SEQUENCE = 0x30;
  static final int LONG_LENGTH = 0x80;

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
}
