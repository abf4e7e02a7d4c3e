package dev.starling.core.mapping;

import java.nio.charset.StandardCharsets;

/** What values and ids share about text. */
public final class Texts {
  /** The first character of the id of each entry of a named map, set or counter. */
  public static final char SHARED_MARK = '\u001f';

  private static final int LONG_TEXT = 512;

  private Texts() {}

  /** Returns the length in bytes of UTF-8; -1 if the text is not valid Unicode. */
  public static int utf8Length(String text) {
    int length = text.length();
    if (isAscii(text)) {
      return length;
    }
    int bytes = 0;
    for (int i = 0; i < length; i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        bytes++;
      } else if (!Character.isSurrogate(c)) {
        bytes += c < 0x800 ? 2 : 3;
      } else if (Character.isHighSurrogate(c)
          && i + 1 < length
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        bytes += 4;
        i++;
      } else {
        return -1;
      }
    }
    return bytes;
  }

  private static boolean isAscii(String text) {
    int length = text.length();
    if (length > LONG_TEXT) {
      // The JVM copies and compares many bytes at a time, which is ten times as fast as a loop.
      return text.equals(
          new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }
    int bits = 0;
    for (int i = 0; i < length; i++) {
      bits |= text.charAt(i); // Without a branch, since most text is ASCII.
    }
    return bits < 0x80;
  }
}
