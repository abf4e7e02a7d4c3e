package dev.starling.benchmarks.runner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Creates the table in Markdown. */
final class Report {
  private static final String UNKNOWN = "–";

  private final Measurements measurements;

  Report(Measurements measurements) {
    this.measurements = measurements;
  }

  /** Returns the complete table, with the median and the range of each result. */
  String full() {
    Set<Contender> columns = measured();
    StringBuilder table = new StringBuilder("| work |");
    for (Contender contender : columns) {
      table.append(' ').append(contender.title()).append(" |");
    }
    table.append(" times the best peer |\n| --- |");
    table.append(" --- |".repeat(columns.size() + 1)).append('\n');
    for (Metric metric : metrics()) {
      table.append(firstCell(metric));
      for (Contender contender : columns) {
        table.append(' ').append(cell(metric, contender)).append(" |");
      }
      table.append(' ').append(timesBestPeer(metric)).append(" |\n");
    }
    return table.toString();
  }

  /**
   * Returns the line of a metric for the {@link Page}; empty if Starling was not measured.
   *
   * @param commit what was measured
   * @param brief whether the samples are those of {@code --short}
   */
  Optional<String> pageLine(Metric metric, String commit, boolean brief) {
    int samples = measurements.all(metric, Contender.STARLING).size();
    if (samples == 0) {
      return Optional.empty();
    }
    String peers =
        measurements.medians(metric).entrySet().stream()
            .filter(each -> each.getKey().isPeer())
            .map(each -> each.getKey().title() + " " + Numbers.format(each.getValue()))
            .collect(Collectors.joining("; "));
    String origin = commit + ", " + samples + (brief ? " short" : "");
    return Optional.of(
        "%s %s | %s | %s |"
            .formatted(firstCell(metric), cell(metric, Contender.STARLING), peers, origin));
  }

  static String firstCell(Metric metric) {
    return "| " + metric.title() + ", " + metric.unit() + " |";
  }

  private Set<Contender> measured() {
    Set<Contender> found = EnumSet.noneOf(Contender.class);
    for (Metric metric : Metric.values()) {
      found.addAll(measurements.medians(metric).keySet());
    }
    return found;
  }

  /** Returns what was measured. */
  private List<Metric> metrics() {
    List<Metric> found = new ArrayList<>();
    for (Metric metric : Metric.values()) {
      if (!measurements.medians(metric).isEmpty()) {
        found.add(metric);
      }
    }
    return found;
  }

  private String cell(Metric metric, Contender contender) {
    List<Double> all = measurements.all(metric, contender);
    if (all.isEmpty()) {
      return UNKNOWN;
    }
    String median = Numbers.format(Numbers.median(all));
    return all.size() == 1
        ? median
        : "%s (%s–%s)"
            .formatted(
                median, Numbers.format(Collections.min(all)), Numbers.format(Collections.max(all)));
  }

  private String timesBestPeer(Metric metric) {
    Map<Contender, Double> medians = measurements.medians(metric);
    Double ours = medians.get(Contender.STARLING);
    Optional<Contender> best = metric.bestPeer(medians);
    if (ours == null || best.isEmpty()) {
      return UNKNOWN;
    }
    double theirs = medians.getOrDefault(best.get(), Double.NaN);
    return Numbers.format(metric.timesBetter(ours, theirs)) + " (" + best.get().title() + ")";
  }
}
