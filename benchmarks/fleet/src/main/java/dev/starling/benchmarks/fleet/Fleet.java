package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;

/** Running bases with their vehicles. */
final class Fleet implements AutoCloseable {
  final List<Base> bases = new ArrayList<>();
  final Devices<Vehicle> vehicles;

  private final Options options;
  private final Certificates certificates;
  private final Path folder = Files.createTempDirectory(Path.of("."), "fleet");

  /** Starts the bases, and writes the common keys. */
  Fleet(Options options, Certificates certificates) throws IOException {
    this.options = options;
    this.certificates = certificates;
    writeRights(0, "");
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (int i = 0; i < options.bases(); i++) {
      bases.add(new Base(folder, i, options));
      addresses.add(new InetSocketAddress(Base.host(i), Base.PORT));
    }
    this.vehicles = new Devices<>(addresses);
    bases.forEach(Base::awaitReady);
    bases.get(0).ask("import " + options.keys() + " 1");
  }

  /** Writes a line for each vehicle. The first {@code count} of them get one more grant. */
  void writeRights(int count, String grant) throws IOException {
    List<String> lines =
        new ArrayList<>(List.of("unlisted refuse", "base@127.0.0.* all", "spare@fleet restricted"));
    for (int i = 0; i < options.vehicles(); i++) {
      lines.add(
          "%s restricted to:base@* subscribe:news write:entities/{name} write:maps/records/{name}/* read:maps/stops/* read:maps/depot%d/* %s"
              .formatted(Vehicle.node(i), i % 20, i < count ? grant : ""));
    }
    Files.move(
        Files.write(folder.resolve("rights.new"), lines),
        folder.resolve("rights"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  void join() throws InterruptedException {
    addVehicles();
    awaitAll();
  }

  /**
   * One vehicle loads the common keys. All others start with a copy, as after an earlier contact.
   */
  void addVehicles() throws InterruptedException {
    CommonKeys common = new CommonKeys(options.keys());
    Vehicle first = new Vehicle(0, common, new byte[options.keys()]);
    vehicles.add(first, certificates.ofVehicle(0));
    vehicles.awaitEach(
        "the first vehicle",
        it -> IntStream.range(0, options.keys()).allMatch(i -> it.versions[i] == 1));
    for (int i = 1; i < options.vehicles(); i++) {
      vehicles.add(new Vehicle(i, common, first.versions), certificates.ofVehicle(i));
    }
  }

  /** Waits until all vehicles are fed, and each base knows their subscriptions. */
  void awaitAll() throws InterruptedException {
    vehicles.awaitEach("the feeds of all vehicles", Vehicle::isUpToDate);
    awaitOnBases("subscribers", options.vehicles());
  }

  /** Stops the positions, and fails unless each base has all that the vehicles have written. */
  void verify() throws InterruptedException {
    vehicles.moveEvery(Duration.ZERO);
    awaitAll();
    awaitOnBases("records", (long) options.vehicles() * Vehicle.RECORDS);
    awaitOnBases("positions", vehicles.sum(vehicle -> vehicle.moves));
    long losses = vehicles.sum(vehicle -> vehicle.losses);
    if (losses > 0) {
      throw new IllegalStateException("bases have lacked confirmed writes " + losses + " times");
    }
  }

  private void awaitOnBases(String question, long answer) throws InterruptedException {
    for (Base base : bases) {
      Devices.await("all " + question + " on each base", () -> base.ask(question) == answer);
    }
  }

  LongSummaryStatistics askAll(String question) {
    return bases.stream().mapToLong(base -> base.ask(question)).summaryStatistics();
  }

  @Override
  public void close() {
    bases.forEach(Base::kill);
    vehicles.close();
  }
}
