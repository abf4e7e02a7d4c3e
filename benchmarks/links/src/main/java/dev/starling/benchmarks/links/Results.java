package dev.starling.benchmarks.links;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToIntFunction;

/** The undisturbed samples, and their table. Thread-safe. */
final class Results {
  /**
   * What the load of the machine has added to a sample.
   *
   * @param shaperMillis how late packets were delivered, 99th percentile
   * @param nodesMillis how long the nodes took to repeat a word, 90th percentile
   */
  record Delays(int shaperMillis, int nodesMillis) {
    boolean disturb(Profile link) {
      int millis = link.meanRoundTripMillis();
      return shaperMillis > Math.max(8, millis / 10) || nodesMillis > Math.max(10, millis / 4);
    }
  }

  private record Sample(
      Contender contender, String link, int number, Figure figure, double value) {}

  private final List<Profile> links;
  private final List<Sample> samples = new ArrayList<>();
  private final List<Delays> accepted = new ArrayList<>();
  private int disturbed;

  /** Takes the links in the order of the table. */
  Results(List<Profile> links) {
    this.links = links;
  }

  /** Returns whether the figures count. That does not depend on their values. */
  synchronized boolean add(
      Contender contender, Profile link, int number, Map<Figure, Double> figures, Delays delays) {
    if (delays.disturb(link)) {
      disturbed++;
      return false;
    }
    figures.forEach(
        (figure, value) -> samples.add(new Sample(contender, link.name(), number, figure, value)));
    accepted.add(delays);
    return true;
  }

  /** Returns Markdown. A cell with fewer samples than were wanted says so, and has no figure. */
  synchronized String table(int wanted) {
    StringBuilder text = new StringBuilder("| work | link | limit |");
    for (Contender contender : Contender.values()) {
      text.append(' ').append(contender.title).append(" |");
    }
    text.append(" ratio |\n|").append(" --- |".repeat(4 + Contender.values().length)).append('\n');
    for (Figure figure : Figure.values()) {
      for (Profile link : links) {
        if (samples.stream()
            .anyMatch(it -> it.figure() == figure && it.link().equals(link.name()))) {
          text.append(line(figure, link, wanted));
        }
      }
    }
    return text
        + "\nThe shaper was at most %d ms late (p99), and the nodes %d ms (p90). Disturbed samples: %d.\n"
            .formatted(worst(Delays::shaperMillis), worst(Delays::nodesMillis), disturbed);
  }

  private int worst(ToIntFunction<Delays> millis) {
    return accepted.stream().mapToInt(millis).max().orElse(0);
  }

  private String line(Figure figure, Profile link, int wanted) {
    List<String> cells = new ArrayList<>();
    cells.addAll(List.of(figure.title, link.name(), number(figure.limit.applyAsDouble(link))));
    for (Contender contender : Contender.values()) {
      cells.add(cell(values(contender, figure, link).values(), wanted, Results::number));
    }
    cells.add(ratios(figure, link, wanted));
    return "| " + String.join(" | ", cells) + " |\n";
  }

  /** Returns the values by the numbers of their samples. */
  private Map<Integer, Double> values(Contender contender, Figure figure, Profile link) {
    Map<Integer, Double> values = new HashMap<>();
    samples.stream()
        .filter(it -> it.figure() == figure && it.link().equals(link.name()))
        .filter(it -> it.contender() == contender)
        .forEach(it -> values.put(it.number(), it.value()));
    return values;
  }

  /** Divides each sample of Starling by the yardstick's sample with the same number. */
  private String ratios(Figure figure, Profile link, int wanted) {
    Map<Integer, Double> own = values(Contender.STARLING, figure, link);
    Contender peer = figure.yardstick();
    if (peer != null) {
      Map<Integer, Double> other = values(peer, figure, link);
      return ratio(own, number -> other.getOrDefault(number, Double.NaN), peer.title, wanted);
    }
    String ofLimit = ratio(own, number -> figure.limit.applyAsDouble(link), "limit", wanted);
    if (figure != Figure.CRITICAL_LOADED || link.loss() == 0) {
      return ofLimit;
    }
    Map<Integer, Double> idle = values(Contender.STARLING, Figure.CRITICAL_IDLE, link);
    return ofLimit
        + "; "
        + ratio(own, number -> idle.getOrDefault(number, Double.NaN), "idle", wanted);
  }

  private static String ratio(
      Map<Integer, Double> own, IntToDoubleFunction yardstick, String name, int wanted) {
    List<Double> ratios = new ArrayList<>();
    own.forEach((number, value) -> {
      double divisor = yardstick.applyAsDouble(number);
      if (divisor > 0 && Double.isFinite(divisor)) {
        ratios.add(value / divisor);
      }
    });
    String cell = cell(ratios, wanted, value -> number("%.2f", value));
    return ratios.size() < wanted ? cell : cell + " × " + name;
  }

  static String cell(Collection<Double> values, int wanted, DoubleFunction<String> format) {
    double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    int count = sorted.length;
    if (count < wanted) {
      return count == 0 ? "–" : "only " + count + " of " + wanted + " samples";
    }
    String median = format.apply((sorted[(count - 1) / 2] + sorted[count / 2]) / 2);
    String least = format.apply(sorted[0]);
    String most = format.apply(sorted[count - 1]);
    return least.equals(most) ? median : median + " (" + least + "–" + most + ")";
  }

  static String number(double value) {
    return number("%,.0f", value);
  }

  private static String number(String pattern, double value) {
    if (Double.isNaN(value)) {
      return "–";
    }
    return Double.isInfinite(value) ? "timeout" : String.format(Locale.ROOT, pattern, value);
  }
}
