package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process of Mosquitto with its vehicles. With TLS, it demands a certificate of each. */
final class Broker implements AutoCloseable {
  private static final InetSocketAddress ADDRESS = new InetSocketAddress(Base.host(0), 1_883);

  final Devices<MqttVehicle> vehicles = new Devices<>(List.of(ADDRESS));

  private final Path folder = Files.createTempDirectory(Path.of("."), "broker");
  private Process process;

  /** Returns when all vehicles have published a position. */
  Broker(Options options, Certificates certificates, int saveSeconds)
      throws IOException, InterruptedException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "user root",
                "persistence true",
                "autosave_interval " + saveSeconds,
                "log_type error",
                "listener " + ADDRESS.getPort() + " " + Base.host(0),
                "allow_anonymous " + !options.tls()));
    if (options.tls()) {
      lines.addAll(
          List.of(
              "cafile " + Certificates.authority(),
              "certfile " + Certificates.certificate(Base.name(0)),
              "keyfile " + Certificates.key(Base.name(0)),
              "require_certificate true",
              "use_identity_as_username true"));
    }
    Files.write(folder.resolve("conf"), lines);
    this.process = start(List.of());
    for (int i = 0; i < options.vehicles(); i++) {
      vehicles.add(new MqttVehicle(i), certificates.ofVehicle(i));
    }
    vehicles.awaitEach("the clients of the broker", Device::isConfirmed);
  }

  private Process start(List<String> prefix) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("mosquitto", "-c", "conf"));
    return new ProcessBuilder(command)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  Process process() {
    return process;
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Returns when the new process listens. */
  void startAgain(List<String> prefix) throws IOException, InterruptedException {
    process = start(prefix);
    Devices.await("the port of the broker", () -> Devices.listens(ADDRESS));
  }

  @Override
  public void close() {
    kill();
    vehicles.close();
  }
}
