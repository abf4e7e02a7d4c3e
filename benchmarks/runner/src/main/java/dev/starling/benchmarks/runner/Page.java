package dev.starling.benchmarks.runner;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the published table. The page decides which metrics it shows, and in which order. */
final class Page {
  static final String FILE = "docs/reference/performance.md";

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
    for (String line : lines) {
      String firstCell = line.substring(0, line.indexOf('|', 1) + 1);
      text =
          text.replaceAll(
              "(?m)^" + Pattern.quote(firstCell) + ".*", Matcher.quoteReplacement(line));
    }
    String updated = text;
    return SETUP
        .matcher(updated)
        .replaceAll(old -> updated.contains("| " + old.group(1) + ", ") ? "$0" : "");
  }
}
