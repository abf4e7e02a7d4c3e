package dev.starling.benchmarks.fleet;

import java.io.IOException;

/** Measures how soon all positions are back when all vehicles dial a restarted base at once. */
final class Restarts {
  private Restarts() {}

  static void run(Options options) throws IOException, InterruptedException {
    if (options.bases() != 1) {
      throw new IllegalArgumentException("this scenario has one base");
    }
    Samples with = new Samples();
    Samples without = new Samples();
    for (int i = 0; i < options.samples(); i++) {
      with.add(seconds(options));
      without.add(seconds(options.withoutKeys()));
    }
    System.out.println("| work | with common keys | without | ratio |\n| --- | --- | --- | --- |");
    System.out.println(with.beside("all positions are back, s", without));
  }

  private static double seconds(Options options) throws IOException, InterruptedException {
    try (Fleet fleet = new Fleet(options)) {
      fleet.join();
      fleet.vehicles.holdDials();
      fleet.bases.get(0).kill();
      fleet.bases.get(0).startAgain();
      Devices.await("the end of all connections", fleet.vehicles::areAllHeld);
      long start = System.nanoTime();
      fleet.vehicles.moveAndDialAtOnce();
      fleet.vehicles.awaitEach("all positions", Vehicle::isConfirmed);
      double seconds = (System.nanoTime() - start) / 1e9;
      fleet.verify();
      return seconds;
    }
  }
}
