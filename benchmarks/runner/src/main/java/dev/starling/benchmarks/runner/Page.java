package dev.starling.benchmarks.runner;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the published table, which decides which metrics it shows, and in which order. */
final class Page {
  static final String FILE = "docs/reference/performance.md";

  /** Times vary so much that fewer samples have shown a lead where there was none. */
  static final int MIN_SAMPLES = 5;

  /** A paragraph below the table: commits, and the machine and libraries that measured them. */
  private static final Pattern SETUP = Pattern.compile("(?m)^Setup for (.*?): (.*)\n\n");

  private Page() {}

  /**
   * Replaces each line that has the same first cell as one of {@code lines}, and adds the commit as
   * its last cell. Below the table, each setup that still has a line is named once.
   */
  static String update(String page, List<String> lines, String commit, String setup) {
    List<MatchResult> setups = SETUP.matcher(page).results().toList();
    if (setups.isEmpty()) {
      throw new IllegalArgumentException(FILE + " has no paragraph that begins with Setup for");
    }
    String table =
        replace(
            page.substring(0, setups.get(0).start()),
            lines.stream().map(line -> line + " " + commit + " |").toList());
    Map<String, List<String>> commitsBySetup = new LinkedHashMap<>();
    for (MatchResult each : setups) {
      commitsBySetup.put(each.group(2), new ArrayList<>(List.of(each.group(1).split(", ", -1))));
    }
    commitsBySetup.computeIfAbsent(setup, any -> new ArrayList<>()).add(commit);
    StringBuilder text = new StringBuilder(table);
    commitsBySetup.forEach((each, commits) -> text.append(paragraph(each, commits, table)));
    return text + page.substring(setups.get(setups.size() - 1).end());
  }

  private static String paragraph(String setup, List<String> commits, String table) {
    List<String> shown =
        commits.stream().distinct().filter(each -> table.contains("| " + each + " |\n")).toList();
    return shown.isEmpty() ? "" : "Setup for " + String.join(", ", shown) + ": " + setup + "\n\n";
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
