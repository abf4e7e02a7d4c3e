package dev.starling.benchmarks.runner;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the published tables. Each decides which metrics it shows, and in which order. */
final class Page {
  static final String FILE = "docs/reference/performance.md";

  static final String README = "README.md";

  /** Times vary so much that fewer samples have shown a lead where there was none. */
  static final int MIN_SAMPLES = 5;

  /** Follows the figure of a peer that was better in all samples. */
  static final String AHEAD = ", ahead";

  private static final String README_HEAD = "| work | Starling | others |\n| --- | --- | --- |\n";

  /** An item of the list that says where each commit of the table was measured. */
  private static final Pattern SETUP = Pattern.compile("(?m)^- Commit (\\S+): .*\n");

  private Page() {}

  /**
   * Replaces each line that has the same first cell as one of {@code lines}. Adds the setup to the
   * list, and removes those to which no line refers.
   */
  static String update(String page, List<String> lines, String commit, String setup) {
    String item = "- Commit " + commit + ": " + setup + "\n";
    String text =
        page.contains(item)
            ? page
            : SETUP.matcher(page).replaceFirst(Matcher.quoteReplacement(item) + "$0");
    String updated = replace(text, lines);
    return SETUP
        .matcher(updated)
        .replaceAll(old -> updated.contains("| " + old.group(1) + ", ") ? "$0" : "");
  }

  /**
   * Replaces lines like {@link #update}. If no line shows a peer that is ahead afterwards, adds the
   * first of {@code lines} that does.
   */
  static String updateReadme(String readme, List<String> lines) {
    String text = replace(readme, lines);
    int start = text.indexOf(README_HEAD);
    if (start < 0) {
      throw new IllegalArgumentException(README + " has no table that begins with " + README_HEAD);
    }
    int end = text.indexOf("\n\n", start);
    if (text.substring(start, end).contains(AHEAD)) {
      return text;
    }
    return lines.stream()
        .filter(line -> line.contains(AHEAD))
        .findFirst()
        .map(line -> text.substring(0, end) + "\n" + line + text.substring(end))
        .orElse(text);
  }

  /** Returns whether the page has a line for one of the metrics of a row. */
  static boolean shows(String page, Row row) {
    return row.metrics().stream().anyMatch(each -> page.contains("\n" + Report.firstCell(each)));
  }

  private static String replace(String page, List<String> lines) {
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
