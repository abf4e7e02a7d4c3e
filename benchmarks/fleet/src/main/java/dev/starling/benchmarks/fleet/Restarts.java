package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Measures what it costs a restarted server on one core until a whole fleet is back. */
final class Restarts {
  private final Samples cpuSeconds = new Samples();
  private final Samples seconds = new Samples();

  private Restarts() {}

  /** With {@code --jdk}, the base takes turns with and without the native provider. */
  static void run(Options options) throws IOException, InterruptedException {
    options.requireBases(1);
    Map<String, List<String>> setups = new TreeMap<>(Map.of("as shipped", List.of()));
    if (options.alsoJdkCrypto()) {
      setups.put("without the native provider", Base.JDK_CRYPTO);
    }
    Map<String, Restarts> starling = new TreeMap<>();
    Restarts mosquitto = new Restarts();
    Certificates certificates = new Certificates(options);
    try (Fleet fleet = new Fleet(options, certificates);
        Broker broker = new Broker(options, certificates, 1)) {
      fleet.join();
      Base base = fleet.bases.get(0);
      for (int i = 0; i < options.samples(); i++) {
        broker.vehicles.holdDialsAfter(broker::kill);
        for (String setup : setups.keySet()) {
          fleet.vehicles.holdDialsAfter(base::kill);
          base.launch(Cpu.oneCore(0), setups.get(setup));
          base.awaitReady();
          starling
              .computeIfAbsent(setup, first -> new Restarts())
              .sample(base.process(), fleet.vehicles, options);
        }
        fleet.verify();
        fleet.vehicles.holdDialsAfter(base::kill);
        broker.startAgain(Cpu.oneCore(0));
        mosquitto.sample(broker.process(), broker.vehicles, options);
      }
    }
    System.out.println("| until all are back | Starling | Mosquitto | ratio |");
    System.out.println("| --- | --- | --- | --- |");
    starling.forEach((setup, base) -> {
      System.out.println(
          base.cpuSeconds.beside(
              setup + ": processor time from the start, s", mosquitto.cpuSeconds));
      System.out.println(
          base.seconds.beside(setup + ": time from the first dial, s", mosquitto.seconds));
    });
  }

  private void sample(Process server, Devices<?> vehicles, Options options)
      throws IOException, InterruptedException {
    Cpu.limit(server, options.cpuPercent());
    long start = System.nanoTime();
    vehicles.moveAndDialAtOnce();
    vehicles.awaitEach("all positions", Device::isConfirmed);
    seconds.add((double) (System.nanoTime() - start) / 1e9);
    cpuSeconds.add(Cpu.seconds(server));
    System.err.println("a sample has ended; so far " + cpuSeconds + " s of processor time");
  }
}
