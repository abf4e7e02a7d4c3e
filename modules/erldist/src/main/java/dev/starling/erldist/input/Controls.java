package dev.starling.erldist.input;

/** The characters that must not reach a terminal or a log as they are. */
public final class Controls {
  private Controls() {}

  /**
   * Returns whether a character is a C0 or C1 control, separates lines, or changes the direction of
   * text (Unicode's Bidi_Control).
   */
  public static boolean includes(int c) {
    return Character.isISOControl(c)
        || c == 0x061c
        || c == 0x200e
        || c == 0x200f
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }

  /** Escapes each of these characters as JSON does. */
  public static String escaped(String text) {
    if (text.chars().noneMatch(Controls::includes)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder();
    text.chars().forEach(c -> escaped.append(includes(c) ? "\\u%04x".formatted(c) : (char) c));
    return escaped.toString();
  }

  /** Replaces each of these characters by a question mark. */
  public static String masked(String text) {
    StringBuilder masked = new StringBuilder(text.length());
    text.chars().forEach(c -> masked.append(includes(c) ? '?' : (char) c));
    return masked.toString();
  }
}
