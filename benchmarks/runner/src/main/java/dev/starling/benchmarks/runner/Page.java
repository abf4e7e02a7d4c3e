package dev.starling.benchmarks.runner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Updates the published tables. Each decides which metrics it shows, and in which order. */
final class Page {
  static final String FILE = "docs/reference/performance.md";

  static final String README = "README.md";

  /** Times vary so much that fewer samples have shown a lead where there was none. */
  static final int MIN_SAMPLES = 5;

  /** Follows the name of a peer that was better in all samples. */
  private static final Pattern AHEAD = Pattern.compile(" (is faster|needs less|is better): ");

  private static final String README_HEAD = "| work | Starling | others |\n| --- | --- | --- |\n";

  /** An item of the list of runs. All but the first name their lines of the table. */
  private static final Pattern RUN = Pattern.compile("(?m)^- (Commit .*)\n((?:  - .*\n)*)");

  private Page() {}

  /**
   * Replaces each line that has the same first cell as one of {@code lines}. The list below the
   * table then names each run once that still has a line.
   */
  static String update(String page, List<String> lines, String commit, String setup) {
    List<MatchResult> runs = RUN.matcher(page).results().toList();
    if (runs.isEmpty()) {
      throw new IllegalArgumentException(FILE + " has no line that begins with - Commit");
    }
    String table = page.substring(0, runs.get(0).start());
    List<String> measured = lines.stream().map(Page::item).toList();
    Map<String, List<String>> itemsByRun = new LinkedHashMap<>();
    for (String line : table.lines().filter(each -> each.startsWith("|")).skip(2).toList()) {
      String item = item(line);
      String run = measured.contains(item) ? "Commit " + commit + ": " + setup : runOf(item, runs);
      itemsByRun.computeIfAbsent(run, any -> new ArrayList<>()).add(item);
    }
    return replace(table, lines)
        + list(itemsByRun)
        + page.substring(runs.get(runs.size() - 1).end());
  }

  /** Returns how the list of runs names a line of the table. */
  private static String item(String line) {
    return "  - " + line.substring(1, line.indexOf('|', 1)).strip() + "\n";
  }

  private static String runOf(String item, List<MatchResult> runs) {
    return runs.stream()
        .filter(run -> run.group(2).contains(item))
        .findFirst()
        .orElse(runs.get(0))
        .group(1);
  }

  /** The run with the most lines comes first, so that the list is short. */
  private static String list(Map<String, List<String>> itemsByRun) {
    List<Map.Entry<String, List<String>>> runs = new ArrayList<>(itemsByRun.entrySet());
    runs.sort(Comparator.comparingInt(run -> -run.getValue().size()));
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, List<String>> run : runs) {
      String items = text.isEmpty() ? "" : String.join("", run.getValue());
      text.append("- ").append(run.getKey()).append('\n').append(items);
    }
    return text.toString();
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
    if (AHEAD.matcher(text.substring(start, end)).find()) {
      return text;
    }
    return lines.stream()
        .filter(AHEAD.asPredicate())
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
