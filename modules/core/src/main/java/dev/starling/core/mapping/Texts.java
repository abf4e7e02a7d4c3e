package dev.starling.core.mapping;

/** What values and ids share about text. */
public final class Texts {
  /** The first character of the id of each entry of a named map, set or counter. */
  public static final char SHARED_MARK = '\u001f';

  private Texts() {}

  /** Returns the length in bytes of UTF-8; -1 if the text is not valid Unicode. */
  public static int utf8Length(String text) {
    int length = text.length();
    int bits = 0;
    for (int i = 0; i < length; i++) {
      bits |= text.charAt(i); // Without a branch, since most text is ASCII.
    }
    if (bits < 0x80) {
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
}
