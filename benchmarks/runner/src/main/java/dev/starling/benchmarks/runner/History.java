package dev.starling.benchmarks.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The medians with which a run is compared, one per line: date, commit, machine, metric, contender
 * and value, separated by tabs. For each machine, metric and other library, only the last complete
 * run is kept.
 *
 * <p>Values of different machines cannot be compared. What counts is by which factor Starling is
 * better than another library in the same run. Even that factor depends on the processor, so runs
 * on the same one are preferred.
 */
final class History {
  private static final String HEADER = "date\tcommit\tmachine\tmetric\tcontender\tvalue\n";

  /** Smaller changes can be chance. */
  private static final double REGRESSION = 0.8;

  private final List<Entry> entries;

  private record Run(String date, String commit, String machine) {}

  private record Entry(Run run, String metric, String contender, double value) {
    String line() {
      String number = String.format(Locale.ROOT, "%.4g", value);
      return String.join("\t", run.date, run.commit, run.machine, metric, contender, number) + "\n";
    }
  }

  private History(List<Entry> entries) {
    this.entries = entries;
  }

  /** Reads a file; a missing one is empty. */
  static History read(Path file) throws IOException {
    List<Entry> entries = new ArrayList<>();
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file).stream().skip(1).toList()) {
        String[] cells = line.split("\t", -1);
        Run run = new Run(cells[0], cells[1], cells[2]);
        entries.add(new Entry(run, cells[3], cells[4], Double.parseDouble(cells[5])));
      }
    }
    return new History(entries);
  }

  /** Adds the medians of a run, and removes the lines with which no later run is compared. */
  static void update(
      Path file, String date, String commit, String machine, Measurements measurements)
      throws IOException {
    History history = read(file);
    Run run = new Run(date, commit, machine);
    for (Metric metric : Metric.values()) {
      measurements
          .medians(metric)
          .forEach(
              (contender, median) ->
                  history.entries.add(new Entry(run, id(metric), contender.id(), median)));
    }
    Set<Entry> needed = history.needed();
    Stream<String> lines =
        history.entries.stream().filter(needed::contains).distinct().map(Entry::line);
    Files.writeString(file, lines.collect(Collectors.joining("", HEADER, "")));
  }

  /** Returns both values of each lead that {@link #earlier} can return, on any machine. */
  private Set<Entry> needed() {
    Set<Entry> needed = new HashSet<>();
    for (String machine : entries.stream().map(entry -> entry.run.machine).distinct().toList()) {
      for (Metric metric : Metric.values()) {
        for (Contender peer : Stream.of(Contender.values()).filter(Contender::isPeer).toList()) {
          earlier(metric, peer, machine)
              .ifPresent(lead -> needed.addAll(List.of(lead.ours, lead.theirs)));
        }
      }
    }
    return needed;
  }

  private static String id(Metric metric) {
    return metric.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Compares each metric with the last run that has measured it for Starling and for the library
   * that is the best one now. Uses a run on another machine only if there is none on this one.
   *
   * @return a line for each metric in which Starling has lost a fifth or more of its lead
   */
  List<String> regressions(Measurements now, String machine) {
    List<String> found = new ArrayList<>();
    for (Metric metric : Metric.values()) {
      Map<Contender, Double> medians = now.medians(metric);
      Double ours = medians.get(Contender.STARLING);
      Optional<Contender> best = metric.bestPeer(medians);
      if (ours != null && best.isPresent()) {
        Contender peer = best.get();
        double factor = metric.timesBetter(ours, medians.getOrDefault(peer, Double.NaN));
        earlier(metric, peer, machine)
            .filter(lead -> factor < REGRESSION * lead.factor)
            .ifPresent(lead -> found.add(describe(metric, peer, factor, lead, machine)));
      }
    }
    return found;
  }

  private static String describe(
      Metric metric, Contender peer, double now, Lead earlier, String machine) {
    Run run = earlier.ours.run;
    return "worse than on %s (%s%s): %s: %s times as good as %s, was %s"
        .formatted(
            run.date,
            run.commit,
            run.machine.equals(machine) ? "" : ", on another machine",
            metric.title(),
            Numbers.format(now),
            peer.title(),
            Numbers.format(earlier.factor));
  }

  /** By which factor Starling was better than another library in one run. */
  private record Lead(Entry ours, Entry theirs, double factor) {}

  private Optional<Lead> earlier(Metric metric, Contender peer, String machine) {
    Map<Run, Entry> ours = entries(metric, Contender.STARLING);
    Lead last = null;
    Lead lastHere = null;
    for (Entry theirs : entries(metric, peer).values()) {
      Entry own = ours.get(theirs.run);
      if (own != null) {
        last = new Lead(own, theirs, metric.timesBetter(own.value, theirs.value));
        lastHere = own.run.machine.equals(machine) ? last : lastHere;
      }
    }
    return Optional.ofNullable(lastHere == null ? last : lastHere);
  }

  /** Returns the entry of each run, the oldest first. */
  private Map<Run, Entry> entries(Metric metric, Contender contender) {
    Map<Run, Entry> found = new LinkedHashMap<>();
    for (Entry entry : entries) {
      if (entry.metric.equals(id(metric)) && entry.contender.equals(contender.id())) {
        found.put(entry.run, entry);
      }
    }
    return found;
  }
}
