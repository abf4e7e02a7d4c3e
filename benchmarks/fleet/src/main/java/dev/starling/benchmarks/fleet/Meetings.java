package dev.starling.benchmarks.fleet;

import java.io.IOException;

/** Measures how soon two restarted bases meet, with and without a fleet that dials them. */
final class Meetings {
  private Meetings() {}

  static void run(Options options) throws IOException, InterruptedException {
    options.requireBases(2);
    Samples storm = new Samples();
    Samples calm = new Samples();
    try (Fleet fleet = new Fleet(options, new Certificates(options))) {
      fleet.addVehicles();
      for (int i = 0; i < options.samples(); i++) {
        calm.add(seconds(fleet, options, false));
        storm.add(seconds(fleet, options, true));
      }
    }
    System.out.println("| work | in a storm | without vehicles | ratio |");
    System.out.println("| --- | --- | --- | --- |");
    System.out.println(storm.beside("from their start until two bases meet, s", calm));
  }

  private static double seconds(Fleet fleet, Options options, boolean hasStorm)
      throws IOException, InterruptedException {
    fleet.vehicles.holdDialsAfter(() -> fleet.bases.forEach(Base::kill));
    long startMillis = System.currentTimeMillis();
    for (int i = 0; i < 2; i++) {
      fleet.bases.get(i).launch(Cpu.oneCore(i));
      Cpu.limit(fleet.bases.get(i).process(), options.cpuPercent());
    }
    if (hasStorm) {
      // The worst moment: earlier dials would be refused, and their pauses would thin the crowd.
      fleet.vehicles.dialWhenListening();
    }
    return (double) (fleet.askAll("met").getMax() - startMillis) / 1e3;
  }
}
