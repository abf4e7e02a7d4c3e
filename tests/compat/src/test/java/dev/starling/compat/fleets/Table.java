package dev.starling.compat.fleets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Puts the output of {@link Fleets} for two builds side by side. Each figure is the median over the
 * seeds, because a single byte more can lead one seed to another history.
 *
 * @param worse how many figures are marked
 */
record Table(List<String> lines, int worse) {
  private static final double MOST_WORSE = 1.25;

  static Table of(List<String> release, List<String> present) {
    var before = read(release);
    var after = read(present);
    if (before.isEmpty() || !before.keySet().equals(after.keySet())) {
      throw new IllegalArgumentException("the builds have not run the same fleets");
    }
    List<String> lines = new ArrayList<>();
    StringBuilder head = new StringBuilder(String.format("%-27s", "link, leaves, kind, load"));
    for (Measure measure : Measure.values()) {
      head.append(String.format(" | %-15s", measure.title));
    }
    lines.add(head.toString().stripTrailing());
    int worse = 0;
    for (var fleet : before.entrySet()) {
      StringBuilder line = new StringBuilder(fleet.getKey());
      for (Measure measure : Measure.values()) {
        double was = median(fleet.getValue().get(measure));
        double is = median(after.get(fleet.getKey()).get(measure));
        boolean isWorse = is >= was * MOST_WORSE && is - was > measure.noise;
        worse += isWorse ? 1 : 0;
        line.append(String.format(Locale.ROOT, " | %6.1f %6.1f %s", was, is, isWorse ? "!" : " "));
      }
      lines.add(line.toString().stripTrailing());
    }
    return new Table(lines, worse);
  }

  private static Map<String, Map<Measure, List<Double>>> read(List<String> lines) {
    Map<String, Map<Measure, List<Double>>> fleets = new LinkedHashMap<>();
    for (String line : lines) {
      String[] fields = line.split("\t", -1);
      fleets
          .computeIfAbsent(fields[0], none -> new EnumMap<>(Measure.class))
          .computeIfAbsent(Measure.valueOf(fields[1]), none -> new ArrayList<>())
          .add(Double.parseDouble(fields[2]));
    }
    return fleets;
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  /** Takes the files of the release and of the present code. Exits with 1 if it marks a figure. */
  public static void main(String[] arguments) throws IOException {
    Table table =
        of(Files.readAllLines(Path.of(arguments[0])), Files.readAllLines(Path.of(arguments[1])));
    table.lines.forEach(System.out::println);
    System.out.println(table.worse + " figures are a quarter worse than in the release (!)");
    System.exit(table.worse == 0 ? 0 : 1);
  }
}
