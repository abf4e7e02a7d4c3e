package dev.starling.server.json;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Encodes ids as the last segment of a path, percent-encoded (RFC 3986). Decoding is strict: the
 * server's own decoder replaces malformed UTF-8 by U+FFFD, which would map different ids to the
 * same one.
 */
public final class PathId {
  private static final String UNRESERVED = "-_~";

  private PathId() {}

  /**
   * Returns the id as a path segment. Encodes dots, since "." and ".." have a special meaning in
   * paths.
   */
  public static String encode(String id) {
    StringBuilder segment = new StringBuilder();
    for (byte b : id.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      boolean plain = c < 0x80 && (Character.isLetterOrDigit(c) || UNRESERVED.indexOf(c) >= 0);
      segment.append(plain ? String.valueOf(c) : "%%%02X".formatted((int) c));
    }
    return segment.toString();
  }

  /**
   * Returns the id that a path segment stands for.
   *
   * @throws IllegalArgumentException if the segment is not percent-encoded UTF-8
   */
  public static String decode(String segment) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(segment.length());
    for (int i = 0; i < segment.length(); i++) {
      if (segment.charAt(i) == '%') {
        bytes.write(octet(segment, i + 1));
        i += 2;
      } else {
        String character = Character.toString(segment.codePointAt(i));
        bytes.writeBytes(character.getBytes(StandardCharsets.UTF_8));
        i += character.length() - 1;
      }
    }
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.toByteArray()))
          .toString();
    } catch (CharacterCodingException e) {
      throw invalidId();
    }
  }

  private static int octet(String segment, int at) {
    int high = at + 1 < segment.length() ? Character.digit(segment.charAt(at), 16) : -1;
    int low = high < 0 ? -1 : Character.digit(segment.charAt(at + 1), 16);
    if (low < 0) {
      throw invalidId();
    }
    return high << 4 | low;
  }

  private static IllegalArgumentException invalidId() {
    return new IllegalArgumentException(
        "The id must be 1 to 255 bytes of UTF-8, percent-encoded in the path.");
  }
}
