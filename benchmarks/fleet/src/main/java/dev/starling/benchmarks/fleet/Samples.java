package dev.starling.benchmarks.fleet;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The results of one contender. */
final class Samples {
  private final List<Double> values = new ArrayList<>();

  void add(double value) {
    values.add(value);
    values.sort(null);
  }

  private double median() {
    return (values.get(values.size() / 2) + values.get((values.size() - 1) / 2)) / 2;
  }

  /** Returns a row with both medians and ranges, and the ratio of the medians. */
  String beside(String title, Samples other) {
    return String.format(
        Locale.ROOT, "| %s | %s | %s | %.2f |", title, this, other, median() / other.median());
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT, "%.1f (%.1f–%.1f)", median(), values.get(0), values.get(values.size() - 1));
  }
}
