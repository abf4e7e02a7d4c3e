package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.time.Duration;

/** Measures the processor time of a base beside that of Mosquitto. */
final class Load {
  private Load() {}

  static void run(Options options) throws IOException, InterruptedException {
    options.requireBases(1);
    System.out.println(
        "| processor time, ms/s | Starling | Mosquitto | ratio |\n| --- | --- | --- | --- |");
    Certificates certificates = new Certificates(options);
    try (Fleet fleet = new Fleet(options, certificates)) {
      fleet.join();
      try (Broker broker = new Broker(options, certificates, 1)) {
        compare("a position every 5 s", Duration.ofSeconds(5), fleet, broker, options);
      }
      try (Broker broker = new Broker(options, certificates, 1_800)) {
        compare("idle", Duration.ZERO, fleet, broker, options);
      }
      fleet.verify();
    }
  }

  /** Both servers run at the same time, so that the state of the machine is the same for both. */
  private static void compare(
      String title, Duration period, Fleet fleet, Broker broker, Options options)
      throws InterruptedException {
    Process base = fleet.bases.get(0).process();
    broker.vehicles.moveEvery(period);
    fleet.vehicles.moveEvery(period);
    Thread.sleep(3_000L * options.seconds()); // The compilers of the JVM become quiet.
    long closed = broker.vehicles.closedConnections() + fleet.vehicles.closedConnections();
    Samples starling = new Samples();
    Samples mosquitto = new Samples();
    for (int i = 0; i < options.samples(); i++) {
      double baseSeconds = Cpu.seconds(base);
      double brokerSeconds = Cpu.seconds(broker.process());
      Thread.sleep(1_000L * options.seconds());
      starling.add(1e3 * (Cpu.seconds(base) - baseSeconds) / options.seconds());
      mosquitto.add(1e3 * (Cpu.seconds(broker.process()) - brokerSeconds) / options.seconds());
    }
    if (closed != broker.vehicles.closedConnections() + fleet.vehicles.closedConnections()) {
      throw new IllegalStateException("connections have ended during the measurement");
    }
    System.out.println(starling.beside(title, mosquitto));
  }
}
