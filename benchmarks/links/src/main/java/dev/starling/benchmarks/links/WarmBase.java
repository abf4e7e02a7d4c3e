package dev.starling.benchmarks.links;

import dev.starling.erldist.certificate.PrivateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Prints the processor time that a warm base and Mosquitto need to keep the position of each
 * vehicle, and to pass it to one program. This process runs all vehicles. It needs a network of its
 * own, and the servers end with its namespace.
 */
final class WarmBase {
  static final int VEHICLES = 200;
  static final String HOST = "127.0.0.1";
  static final String FLEET = "fleet";

  private static final int SAMPLES = 5;
  private static final int SAMPLE_SECONDS = 10;
  private static final int WARM_UP_SECONDS = 60;
  private static final int WARM_UP_SPEED = 20;
  private static final int SETTLE_SECONDS = 30;

  /** A server with its connected vehicles. */
  interface Fleet {
    ProcessHandle server();

    void move(int unit) throws IOException;

    /** Returns how many positions have reached the program. */
    long positions() throws IOException, InterruptedException;
  }

  private WarmBase() {}

  public static void main(String[] arguments) throws Exception {
    Node.haltOnFailure();
    Logger.getLogger("").setLevel(Level.SEVERE);
    PrivateAuthority authority = PrivateAuthority.open(Path.of("certs"));
    for (String host : List.of(HOST, FLEET)) {
      authority.issue(host, List.of(), Duration.ofDays(1));
    }
    Fleet leaves = new LeafFleet(authority);
    drive(leaves, WARM_UP_SECONDS, WARM_UP_SPEED);
    drive(leaves, SETTLE_SECONDS, 1); // The compilers catch up.
    Map<String, Fleet> fleets = new LinkedHashMap<>();
    fleets.put("Starling", leaves);
    fleets.put("Mosquitto, saving each change", new MqttFleet(authority, 8883, true));
    fleets.put("Mosquitto", new MqttFleet(authority, 8884, false));
    for (Fleet fleet : fleets.values()) {
      drive(fleet, Vehicles.MOVE_SECONDS, 1);
    }
    Map<String, List<Double>> samples = new LinkedHashMap<>();
    for (int sample = 0; sample < SAMPLES; sample++) {
      for (var fleet : fleets.entrySet()) {
        double millis = millisPerSecond(fleet.getValue());
        System.err.println(fleet.getKey() + ": " + millis);
        samples.computeIfAbsent(fleet.getKey(), title -> new ArrayList<>()).add(millis);
      }
    }
    FleetTables.head("server", "processor time, ms/s");
    samples.forEach(
        (title, all) -> FleetTables.line(title, Results.cell(all, SAMPLES, Results::number)));
    Runtime.getRuntime().halt(0);
  }

  private static double millisPerSecond(Fleet fleet) throws IOException, InterruptedException {
    long expected = fleet.positions() + VEHICLES * SAMPLE_SECONDS / Vehicles.MOVE_SECONDS;
    long before = Node.processorMillis(fleet.server());
    drive(fleet, SAMPLE_SECONDS, 1);
    if (!Measurements.until(() -> fleet.positions() >= expected)) {
      throw new IOException((expected - fleet.positions()) + " positions have not arrived");
    }
    return (double) (Node.processorMillis(fleet.server()) - before) / SAMPLE_SECONDS;
  }

  private static void drive(Fleet fleet, int seconds, int speed)
      throws IOException, InterruptedException {
    Measurements.repeat(
        seconds * Measurements.SECOND,
        Vehicles.MOVE_SECONDS * Measurements.SECOND / VEHICLES / speed,
        step -> fleet.move(step % VEHICLES));
  }
}
