package dev.starling.core.leaf;

/** Makes a text safe to show on another node. */
public final class PlainLine {
  private static final String CUT = "...";

  private PlainLine() {}

  /** Returns one line without invisible characters, of at most so many bytes in UTF-8. */
  public static String of(String text, int maxBytes) {
    StringBuilder line = new StringBuilder();
    int bytes = 0;
    int lengthIfCut = 0;
    for (int each : text.codePoints().limit(maxBytes + 1L).toArray()) {
      int shown = isVisible(each) ? each : ' ';
      bytes += shown < 0x80 ? 1 : shown < 0x800 ? 2 : shown < 0x10000 ? 3 : 4;
      line.appendCodePoint(shown);
      if (bytes <= maxBytes - CUT.length()) {
        lengthIfCut = line.length();
      }
    }
    return bytes <= maxBytes ? line.toString() : line.substring(0, lengthIfCut) + CUT;
  }

  private static boolean isVisible(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
