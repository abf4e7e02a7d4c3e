package dev.starling.benchmarks.links;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
      return shaperMillis > link.roundTripMillis / 10 || nodesMillis > link.roundTripMillis / 4;
    }
  }

  private record Sample(Contender contender, Profile link, Figure figure, double value) {}

  private final List<Sample> samples = new ArrayList<>();
  private final List<Delays> accepted = new ArrayList<>();
  private int disturbed;

  /** Returns whether the figures count. That does not depend on their values. */
  synchronized boolean add(
      Contender contender, Profile link, Map<Figure, Double> figures, Delays delays) {
    if (delays.disturb(link)) {
      disturbed++;
      return false;
    }
    figures.forEach((figure, value) -> samples.add(new Sample(contender, link, figure, value)));
    accepted.add(delays);
    return true;
  }

  /** Returns Markdown. A cell with fewer samples than were wanted says so, and has no figure. */
  synchronized String table(int wanted) {
    StringBuilder text = new StringBuilder("| work | link | limit |");
    for (Contender contender : Contender.values()) {
      text.append(' ').append(contender.title).append(" |");
    }
    text.append("\n|").append(" --- |".repeat(3 + Contender.values().length)).append('\n');
    for (Figure figure : Figure.values()) {
      for (Profile link : Profile.values()) {
        if (samples.stream().anyMatch(it -> it.figure() == figure && it.link() == link)) {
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
    cells.addAll(List.of(figure.title, Main.word(link), number(figure.limit.applyAsDouble(link))));
    for (Contender contender : Contender.values()) {
      double[] values =
          samples.stream()
              .filter(it -> it.figure() == figure && it.link() == link)
              .filter(it -> it.contender() == contender)
              .mapToDouble(Sample::value)
              .sorted()
              .toArray();
      cells.add(cell(values, wanted));
    }
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String cell(double[] sorted, int wanted) {
    int count = sorted.length;
    if (count < wanted) {
      return count == 0 ? "–" : "only " + count + " of " + wanted + " samples";
    }
    String median = number((sorted[(count - 1) / 2] + sorted[count / 2]) / 2);
    String least = number(sorted[0]);
    String most = number(sorted[count - 1]);
    return least.equals(most) ? median : median + " (" + least + "–" + most + ")";
  }

  static String number(double value) {
    if (Double.isNaN(value)) {
      return "–";
    }
    return Double.isInfinite(value) ? "timeout" : String.format(Locale.ROOT, "%,.0f", value);
  }
}
