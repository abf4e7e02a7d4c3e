package dev.starling.benchmarks.links;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Prints each sample to standard error, and the table to standard output. */
final class Main {
  /** How often a row is measured for one sample, if it is disturbed. */
  private static final int ATTEMPTS = 3;

  private final Options options;
  private final Results results;

  private Main(Options options) {
    this.options = options;
    this.results = new Results(options.links());
  }

  public static void main(String[] arguments) throws InterruptedException {
    if (List.of(arguments).contains("--help")) {
      System.out.print(Options.USAGE);
      return;
    }
    Options options;
    try {
      options = Options.parse(List.of(arguments));
    } catch (IllegalArgumentException e) {
      System.err.print(e.getMessage() + "\n" + Options.USAGE);
      System.exit(2);
      return;
    }
    System.exit(new Main(options).run() ? 0 : 1);
  }

  /** Returns whether all samples were taken. */
  private boolean run() throws InterruptedException {
    List<Callable<Boolean>> samples = new ArrayList<>();
    // Steady links have the most rows, so they begin first.
    List<Callable<Boolean>> shorter = new ArrayList<>();
    for (int number = 1; number <= options.samples(); number++) {
      for (Profile link : options.links()) {
        for (Contender contender : options.contenders()) {
          String name = word(contender) + "-" + link.name() + "-" + number;
          int sample = number;
          (link.kind() == Profile.Kind.STEADY ? samples : shorter)
              .add(() -> sample(name, contender, link, sample));
        }
      }
    }
    samples.addAll(shorter);
    boolean complete = true;
    for (Future<Boolean> sample :
        Executors.newFixedThreadPool(options.parallel()).invokeAll(samples)) {
      try {
        complete &= sample.get();
      } catch (ExecutionException e) {
        complete = false;
        e.printStackTrace();
      }
    }
    System.out.print(results.table(options.samples()));
    return complete;
  }

  private boolean sample(String name, Contender contender, Profile link, int number)
      throws InterruptedException {
    List<Row> missing = new ArrayList<>(options.rows());
    missing.removeIf(row -> !row.appliesTo(contender, link));
    for (int attempt = 1; attempt <= ATTEMPTS && !missing.isEmpty(); attempt++) {
      try (Session session = new Session(name + "." + attempt, contender, link, number)) {
        session.start();
        Measurements measurements = new Measurements(session, options.quick());
        for (Row row : List.copyOf(missing)) {
          if (record(session, row, measurements.measure(row)) || options.quick()) {
            missing.remove(row);
          }
        }
      } catch (IOException e) {
        System.err.println(name + " failed: " + e.getMessage() + "; see its logs");
        return false;
      }
    }
    return missing.isEmpty();
  }

  private boolean record(Session session, Row row, Map<Figure, Double> figures) {
    Results.Delays delays = row.onlyCounts() ? new Results.Delays(0, 0) : session.delays();
    boolean counts = results.add(session.contender, session.link, session.sample, figures, delays);
    figures.forEach((figure, value) ->
        System.err.printf(
            "%s: %s: %s; shaper %d ms late, nodes %d ms%s%n",
            session.name,
            figure.title,
            Results.number(value),
            delays.shaperMillis(),
            delays.nodesMillis(),
            counts ? "" : "; disturbed"));
    return counts;
  }

  /** Returns the name of a constant in options, logs and the table. */
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
