package dev.starling.benchmarks.runner;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the published table, which decides which metrics it shows, and in which order. */
final class Page {
  static final String FILE = "docs/reference/performance.md";

  /** Times vary so much that fewer samples have shown a lead where there was none. */
  static final int MIN_SAMPLES = 5;

  private Page() {}

  /** Returns whether the page has a line for one of the metrics of a row. */
  static boolean shows(String page, Row row) {
    return row.metrics().stream().anyMatch(each -> page.contains("\n" + Report.firstCell(each)));
  }

  /** Replaces each line that has the same first cell as one of {@code lines}. */
  static String update(String page, List<String> lines) {
    String text = page;
    for (String line : lines) {
      String firstCell = line.substring(0, line.indexOf('|', 1) + 1);
      text =
          text.replaceAll(
              "(?m)^" + Pattern.quote(firstCell) + ".*", Matcher.quoteReplacement(line));
    }
    return text;
  }
}
