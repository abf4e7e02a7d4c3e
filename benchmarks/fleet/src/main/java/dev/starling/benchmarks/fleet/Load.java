package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Measures the processor time of a base beside that of Mosquitto. */
final class Load {
  private static final int MQTT_PORT = 1_883;

  private Load() {}

  static void run(Options options) throws IOException, InterruptedException {
    if (options.bases() != 1 || options.tls()) {
      throw new IllegalArgumentException("this scenario has one base, and no TLS");
    }
    System.out.println(
        "| processor time, ms/s | Starling | Mosquitto | ratio |\n| --- | --- | --- | --- |");
    try (Fleet fleet = new Fleet(options)) {
      fleet.join();
      compare("a position every 5 s", Duration.ofSeconds(5), 1, fleet, options);
      compare("idle", Duration.ZERO, 1_800, fleet, options);
      fleet.verify();
    }
  }

  /** Both servers run at the same time, so that the state of the machine is the same for both. */
  private static void compare(
      String title, Duration period, int saveSeconds, Fleet fleet, Options options)
      throws IOException, InterruptedException {
    Process broker = startBroker(saveSeconds);
    Process base = fleet.bases.get(0).process();
    try (Devices<MqttVehicle> clients =
        new Devices<>(List.of(new InetSocketAddress(Base.host(0), MQTT_PORT)))) {
      for (int i = 0; i < options.vehicles(); i++) {
        clients.add(new MqttVehicle(i));
      }
      clients.awaitEach("the clients of the broker", Device::isConfirmed);
      clients.moveEvery(period);
      fleet.vehicles.moveEvery(period);
      Thread.sleep(3_000L * options.seconds()); // The compilers of the JVM become quiet.
      long closed = clients.closedConnections() + fleet.vehicles.closedConnections();
      Samples starling = new Samples();
      Samples mosquitto = new Samples();
      for (int i = 0; i < options.samples(); i++) {
        double baseMillis = cpuMillis(base);
        double brokerMillis = cpuMillis(broker);
        Thread.sleep(1_000L * options.seconds());
        starling.add((cpuMillis(base) - baseMillis) / options.seconds());
        mosquitto.add((cpuMillis(broker) - brokerMillis) / options.seconds());
      }
      if (closed != clients.closedConnections() + fleet.vehicles.closedConnections()) {
        throw new IllegalStateException("connections have ended during the measurement");
      }
      System.out.println(starling.beside(title, mosquitto));
    } finally {
      broker.destroyForcibly().waitFor();
    }
  }

  private static Process startBroker(int saveSeconds) throws IOException {
    Path folder = Files.createTempDirectory(Path.of("."), "broker");
    Files.write(
        folder.resolve("conf"),
        List.of(
            "listener " + MQTT_PORT + " " + Base.host(0),
            "allow_anonymous true",
            "user root",
            "persistence true",
            "autosave_interval " + saveSeconds,
            "log_type error"));
    return new ProcessBuilder("mosquitto", "-c", "conf")
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  private static double cpuMillis(Process process) {
    return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e6;
  }
}
