package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.SimulatedFleet.OnChannel;
import dev.starling.benchmarks.links.SimulatedFleet.Vehicle;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prints the figures of fleets that are too large for real processes on one machine. */
final class FleetTables {
  private static final String USAGE =
      "usage: benchmarks/links/run simulated radio|mobile|sizes|bases|restricted [--quick]";
  private static final int RADIO_BITS = 8 * Profile.RADIO.bytesPerSecond();
  private static final int NARROW_BITS = 9_600;
  private static final int MAX_AGE_SECONDS = 40;
  private static final int SECONDS_OF_MONTH = 30 * 86_400;
  private static final List<Integer> SIZES = List.of(1, 2, 3, 5, 7, 10, 15, 20, 30, 40, 60);
  private static final Vehicle QUIET = Vehicle.leaf(10, 30_000);

  private final int samples;

  private FleetTables(int samples) {
    this.samples = samples;
  }

  public static void main(String[] arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    FleetTables tables = new FleetTables(words.remove("--quick") ? 1 : 5);
    switch (String.join(" ", words)) {
      case "radio" -> tables.radio();
      case "mobile" -> tables.mobile();
      case "sizes" -> tables.sizes();
      case "bases" -> tables.bases();
      case "restricted" -> tables.restricted();
      default -> {
        System.err.println(USAGE);
        System.exit(2);
      }
    }
  }

  private void radio() {
    head(
        "on one radio channel",
        "used without orders, %",
        "order, p90, ms",
        "oldest position, s",
        "reports of down");
    for (int nodes : List.of(6, 8, 12)) {
      radioRow(nodes + " nodes with default settings", nodes - 1, Vehicle.ORDINARY);
    }
    radioRow("a base and 30 idle leaves", 30, QUIET);
    radioRow("the same, each with a position every 5 s", 30, QUIET.movingEvery(5));
  }

  private void radioRow(String title, int size, Vehicle kind) {
    List<OnChannel> all = fleets(size, kind).map(fleet -> fleet.onChannel(RADIO_BITS)).toList();
    line(
        title,
        cell(all.stream().map(OnChannel::usedPercent)),
        cell(all.stream().map(OnChannel::orderMillis)),
        kind.moveMillis() == 0 ? "–" : cell(all.stream().map(OnChannel::ageSeconds)),
        cell(all.stream().map(sample -> (double) sample.downs())));
  }

  private void mobile() {
    head("one vehicle on the mobile link", "Starling");
    mobileRow("idle ordinary node, alone with its base, bytes/s", 1, Vehicle.ORDINARY, 1);
    for (int size : List.of(1, 20, 200)) {
      mobileRow("idle leaf among " + size + ", bytes/min", size, Vehicle.leaf(10, 500), 60);
    }
    int size = LeafRows.FOLLOWED_UNITS + 1;
    mobileRow(
        "leaf that follows 20 other leaves, bytes/s",
        size,
        Vehicle.leaf(10, 500).movingEvery(1),
        1);
    mobileRow(
        "the same with a sync interval of 10 s, bytes/s",
        size,
        Vehicle.leaf(10, 10_000).movingEvery(1),
        1);
  }

  private void mobileRow(String title, int size, Vehicle kind, int seconds) {
    line(title, cell(fleets(size, kind).map(fleet -> seconds * fleet.behindRouters(true))));
  }

  private void sizes() {
    head("vehicles", "fit 9.6 kbit/s", "fit 64 kbit/s", "MB a month");
    sizeRow("ordinary nodes, idle", Vehicle.ORDINARY);
    sizeRow("leaves with default intervals, idle", Vehicle.LEAF);
    sizeRow("leaves with pings of 10 s and a sync interval of 30 s, idle", QUIET);
    sizeRow("the same, each with a position every 5 s", QUIET.movingEvery(5));
    sizeRow("leaves with pings of 60 s, idle", Vehicle.leaf(60, 30_000));
  }

  private void bases() {
    head("MB a month", "one base", "three bases");
    basesRow("leaves with default intervals, idle", Vehicle.LEAF);
    basesRow("leaves with pings of 10 s and a sync interval of 30 s, idle", QUIET);
    basesRow("the same, each with a position every 5 s", QUIET.movingEvery(5));
    basesRow("leaves with pings of 60 s, idle", Vehicle.leaf(60, 30_000));
  }

  private void restricted() {
    head("restricted leaves", "fit 9.6 kbit/s", "fit 64 kbit/s", "MB a month", "with three bases");
    restrictedRow("with pings of 10 s and a sync interval of 30 s, idle", QUIET.restricted());
    restrictedRow("the same, each with a position every 5 s", QUIET.restricted().movingEvery(5));
  }

  private void restrictedRow(String title, Vehicle kind) {
    line(
        title,
        "" + mostThatFit(kind, NARROW_BITS),
        "" + mostThatFit(kind, RADIO_BITS),
        monthlyMegabytes(1, kind),
        monthlyMegabytes(3, kind));
  }

  private void basesRow(String title, Vehicle kind) {
    line(title, monthlyMegabytes(1, kind), monthlyMegabytes(3, kind));
  }

  private String monthlyMegabytes(int bases, Vehicle kind) {
    return cell(
        IntStream.rangeClosed(1, samples)
            .mapToObj(seed -> new SimulatedFleet(seed, bases, 20, kind))
            .map(fleet -> fleet.behindRouters(false) * SECONDS_OF_MONTH / 1e6));
  }

  private void sizeRow(String title, Vehicle kind) {
    String megabytes = monthlyMegabytes(1, kind);
    line(title, "" + mostThatFit(kind, NARROW_BITS), "" + mostThatFit(kind, RADIO_BITS), megabytes);
  }

  /** Returns the last size before the first at which any sample fails. */
  private int mostThatFit(Vehicle kind, int bitsPerSecond) {
    double limitMillis =
        Profile.RADIO.roundTripMillis()
            + 8e3 * (Node.CRITICAL_BYTES + Profile.PACKET_BYTES) / bitsPerSecond;
    Predicate<OnChannel> works =
        sample ->
            sample.downs() == 0
                && sample.orderMillis() <= 3 * limitMillis
                && sample.ageSeconds() <= MAX_AGE_SECONDS;
    return SIZES.stream()
        .takeWhile(
            size -> fleets(size, kind).map(fleet -> fleet.onChannel(bitsPerSecond)).allMatch(works))
        .reduce(0, Math::max);
  }

  private Stream<SimulatedFleet> fleets(int size, Vehicle kind) {
    return IntStream.rangeClosed(1, samples).mapToObj(seed -> new SimulatedFleet(seed, size, kind));
  }

  private String cell(Stream<Double> values) {
    return Results.cell(values.toList(), samples, Results::number);
  }

  static void head(String... titles) {
    line(titles);
    System.out.println("|" + " --- |".repeat(titles.length));
  }

  static void line(String... cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }
}
