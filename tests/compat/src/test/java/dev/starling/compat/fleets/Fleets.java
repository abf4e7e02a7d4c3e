package dev.starling.compat.fleets;

import java.util.Locale;
import java.util.logging.LogManager;
import java.util.regex.Pattern;

/** Runs the fleets with the libraries on its class path, and prints what {@link Table} reads. */
final class Fleets {
  private static final int SEEDS = 3;

  private Fleets() {}

  /** Takes a regular expression for the names of the fleets; the default is all. */
  public static void main(String[] arguments) {
    LogManager.getLogManager().reset();
    Pattern chosen = Pattern.compile(arguments.length == 0 ? "" : arguments[0]);
    for (Fleet fleet : Fleet.all()) {
      for (int seed = 1; seed <= SEEDS && chosen.matcher(fleet.toString()).find(); seed++) {
        new FleetRun(fleet, seed)
            .run()
            .forEach(
                (measure, value) ->
                    System.out.printf(Locale.ROOT, "%s\t%s\t%.3f%n", fleet, measure, value));
      }
    }
    System.exit(0);
  }
}
