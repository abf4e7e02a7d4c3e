package dev.starling.app.top.screen;

import java.util.ArrayList;
import java.util.List;
import org.jline.utils.WCWidth;

/** Filters text for a terminal, and measures it in cells. */
public final class Text {
  /**
   * Maximum combining marks per character. More are not needed by any script, and would overlap
   * other lines.
   */
  private static final int MAX_MARKS = 2;

  private static final char ELLIPSIS = '…';

  private Text() {}

  /** A character with its combining marks, one or two cells wide. */
  record Cluster(String text, int width) {}

  /**
   * Removes characters that a terminal would interpret or that change the text direction: control
   * and format characters, unpaired surrogates and variation selectors. Replaces tabs and line
   * breaks by blanks.
   */
  public static String plain(String text) {
    if (isPrintableAscii(text)) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length());
    text.codePoints()
        .forEach(codePoint -> {
          if (codePoint == '\t' || codePoint == '\n' || codePoint == '\r') {
            plain.append(' ');
          } else if (isShown(codePoint)) {
            plain.appendCodePoint(codePoint);
          }
        });
    return plain.toString();
  }

  private static boolean isPrintableAscii(String text) {
    return text.chars().allMatch(c -> c >= ' ' && c < 0x7f);
  }

  private static boolean isShown(int codePoint) {
    boolean selector =
        (codePoint >= 0xfe00 && codePoint <= 0xfe0f)
            || (codePoint >= 0xe0100 && codePoint <= 0xe01ef);
    return !selector
        && switch (Character.getType(codePoint)) {
          case Character.CONTROL,
              Character.FORMAT,
              Character.SURROGATE,
              Character.LINE_SEPARATOR,
              Character.PARAGRAPH_SEPARATOR,
              Character.UNASSIGNED ->
              false;
          default -> true;
        };
  }

  /** Returns the width of {@code text} in cells. */
  public static int width(String text) {
    return isPrintableAscii(text)
        ? text.length()
        : clusters(text).stream().mapToInt(Cluster::width).sum();
  }

  /** Truncates text to {@code cells}, with an ellipsis in the last cell. */
  public static String fit(String text, int cells) {
    if (cells <= 0) {
      return "";
    }
    if (width(text) <= cells) {
      return text;
    }
    StringBuilder fitting = new StringBuilder();
    int used = 0;
    for (Cluster cluster : clusters(text)) {
      if (used + cluster.width() > cells - 1) {
        break;
      }
      fitting.append(cluster.text());
      used += cluster.width();
    }
    return fitting.append(ELLIPSIS).toString();
  }

  /** Breaks text at blanks into lines of at most {@code cells}. Truncates longer words. */
  public static List<String> wrap(String text, int cells) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String word : text.split(" ", -1)) {
      String cut = fit(word, cells);
      if (!line.isEmpty() && width(line.toString()) + 1 + width(cut) > cells) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : " ").append(cut);
    }
    lines.add(line.toString());
    return lines;
  }

  static List<Cluster> clusters(String text) {
    List<Cluster> clusters = new ArrayList<>(text.length());
    StringBuilder cell = new StringBuilder();
    int width = 0;
    int marks = 0;
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      int codePoint = text.codePointAt(i);
      int cells = WCWidth.wcwidth(codePoint);
      if (cells <= 0) {
        if (!cell.isEmpty() && marks++ < MAX_MARKS) {
          cell.appendCodePoint(codePoint);
        }
        continue;
      }
      if (!cell.isEmpty()) {
        clusters.add(new Cluster(cell.toString(), width));
        cell.setLength(0);
      }
      cell.appendCodePoint(codePoint);
      width = cells;
      marks = 0;
    }
    if (!cell.isEmpty()) {
      clusters.add(new Cluster(cell.toString(), width));
    }
    return clusters;
  }
}
