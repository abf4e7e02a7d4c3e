package dev.starling.benchmarks.runner;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The results: for each metric and contender, one value from each process or pair. */
final class Measurements {
  private final Map<Metric, Map<Contender, List<Double>>> figures = new EnumMap<>(Metric.class);

  void add(Metric metric, Contender contender, double figure) {
    figures
        .computeIfAbsent(metric, m -> new EnumMap<>(Contender.class))
        .computeIfAbsent(contender, c -> new ArrayList<>())
        .add(figure);
  }

  void addAll(Measurements other) {
    for (Metric metric : Metric.values()) {
      for (Contender contender : Contender.values()) {
        other.all(metric, contender).forEach(figure -> add(metric, contender, figure));
      }
    }
  }

  /** Returns the median of each contender that was measured. */
  Map<Contender, Double> medians(Metric metric) {
    Map<Contender, Double> medians = new EnumMap<>(Contender.class);
    figures
        .getOrDefault(metric, Map.of())
        .forEach((contender, values) -> medians.put(contender, Numbers.median(values)));
    return medians;
  }

  /** Returns all values in the order in which they were measured; empty if there are none. */
  List<Double> all(Metric metric, Contender contender) {
    return figures.getOrDefault(metric, Map.of()).getOrDefault(contender, List.of());
  }
}
