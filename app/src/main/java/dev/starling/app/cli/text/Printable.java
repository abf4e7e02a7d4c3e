package dev.starling.app.cli.text;

import dev.starling.erldist.input.Controls;

/** Makes text from other nodes safe to print on a terminal. */
public final class Printable {
  private static final char ELLIPSIS = '…';

  /** The character by which the JVM replaces what it cannot decode. */
  private static final char REPLACEMENT = '\ufffd';

  public static final String NOT_DECODED =
      "the locale is not UTF-8, so some characters cannot be decoded; set LC_ALL=C.UTF-8";

  private Printable() {}

  /**
   * Returns false if the JVM has replaced characters of an argument or variable, because the locale
   * is not UTF-8.
   */
  public static boolean isDecoded(String text) {
    return text.indexOf(REPLACEMENT) < 0 || "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
  }

  /** Escapes the characters that a terminal would interpret, as JSON does. */
  public static String of(String text) {
    if (text.chars().noneMatch(Controls::includes)) {
      return text;
    }
    StringBuilder printable = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      printable.append(Controls.includes(c) ? "\\u%04x".formatted((int) c) : c);
    }
    return printable.toString();
  }

  /** Truncates {@code text} to {@code length} characters, including an ellipsis. */
  public static String shorten(String text, int length) {
    if (text.length() <= length) {
      return text;
    }
    int end = Character.isHighSurrogate(text.charAt(length - 2)) ? length - 2 : length - 1;
    return text.substring(0, end) + ELLIPSIS;
  }
}
