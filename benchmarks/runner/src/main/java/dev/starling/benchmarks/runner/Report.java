package dev.starling.benchmarks.runner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Returns whether Starling and each peer that was measured have enough samples to publish. */
  boolean hasEnoughSamples(Metric metric) {
    return Stream.concat(Stream.of(Contender.STARLING), peers(metric))
        .allMatch(each -> measurements.all(metric, each).size() >= Page.MIN_SAMPLES);
  }

  /** Returns the line of a metric for the {@link Page}. */
  String pageLine(Metric metric) {
    int samples = measurements.all(metric, Contender.STARLING).size();
    return "%s %s | %s | %d |"
        .formatted(firstCell(metric), cell(metric, Contender.STARLING), others(metric), samples);
  }

  private Stream<Contender> peers(Metric metric) {
    return measurements.medians(metric).keySet().stream().filter(Contender::isPeer);
  }

  private String others(Metric metric) {
    return peers(metric)
        .map(peer -> peer.title() + " " + standing(metric, peer) + ": " + cell(metric, peer))
        .collect(Collectors.joining("; "));
  }

  /** Says how a peer compares. A difference counts only if all samples show it. */
  private String standing(Metric metric, Contender peer) {
    boolean someBetter = false;
    boolean someWorse = false;
    for (double ours : measurements.all(metric, Contender.STARLING)) {
      for (double theirs : measurements.all(metric, peer)) {
        someBetter |= metric.timesBetter(ours, theirs) >= 1;
        someWorse |= metric.timesBetter(ours, theirs) <= 1;
      }
    }
    if (someBetter && someWorse) {
      return "is about equal";
    }
    if (metric.unit().equals("times")) {
      return someWorse ? "is better" : "is worse";
    }
    if (metric.unit().contains("B") && !metric.moreIsBetter()) {
      return someWorse ? "needs less" : "needs more";
    }
    return someWorse ? "is faster" : "is slower";
  }

  private String median(Metric metric, Contender contender) {
    return Numbers.format(Numbers.median(measurements.all(metric, contender)));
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
    String median = median(metric, contender);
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
