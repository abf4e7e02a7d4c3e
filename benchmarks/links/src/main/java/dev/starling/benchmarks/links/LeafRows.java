package dev.starling.benchmarks.links;

import static dev.starling.benchmarks.links.Measurements.SECOND;

import dev.starling.benchmarks.links.Network.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a vehicle pays as a leaf, or with a bridge of Mosquitto. */
final class LeafRows {
  static final int FOLLOWED_UNITS = 20;

  private final Session session;
  private final Remote truck;
  private final int divisor;
  private @Nullable Path certificates;

  LeafRows(Session session, int divisor) {
    this.session = session;
    this.truck = session.truck();
    this.divisor = divisor;
  }

  LeafRows withTls() throws IOException, InterruptedException {
    LeafRows rows = new LeafRows(session, divisor);
    rows.certificates = ChannelRow.createCertificates(session);
    return rows;
  }

  /** Counts whole minutes, since digests of shared data come that often. */
  double idleBytesPerMinute(int pingSeconds) throws IOException, InterruptedException {
    restartAsLeaf(pingSeconds, 500, "");
    int minutes = pingSeconds < 60 ? 2 : 5;
    TimeUnit.NANOSECONDS.sleep(95 * SECOND / divisor);
    long before = session.network.bytes();
    TimeUnit.NANOSECONDS.sleep(60 * SECOND * minutes / divisor);
    if (session.base().ask("healthy") != 1 || truck.ask("healthy") != 1) {
      throw new IOException("the idle link has not lasted");
    }
    return (double) (session.network.bytes() - before) * divisor / minutes;
  }

  Map<Figure, Double> follow(Figure prompt, Figure slow) throws IOException, InterruptedException {
    return Map.of(prompt, followBytesPerSecond(500), slow, followBytesPerSecond(10_000));
  }

  private double followBytesPerSecond(int syncMillis) throws IOException, InterruptedException {
    restartAsLeaf(10, syncMillis, "");
    moveUnits(25);
    long before = session.network.bytes();
    followForAMinute();
    return (session.network.bytes() - before) * divisor / 60.0;
  }

  /** Compares what the kernel writes for the process with the growth of its journal. */
  double diskPercent() throws IOException, InterruptedException {
    Path directory = Path.of(session.name + "-leaf");
    restartAsLeaf(10, 500, " " + directory);
    moveUnits(10);
    long written = truck.ask("written");
    long stored = size(directory);
    followForAMinute();
    return 100.0 * (truck.ask("written") - written) / (size(directory) - stored);
  }

  private static long size(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private void restartAsLeaf(int pingSeconds, int syncMillis, String furtherArguments)
      throws IOException, InterruptedException {
    session.stopSwarm();
    if (certificates != null) {
      session.base().ask("tls " + certificates);
      truck.ask("tls " + certificates);
    }
    session.base().ask("start " + Host.TRUCK.node());
    truck.ask("leaf " + pingSeconds + " " + syncMillis);
    truck.ask("open " + Host.BASE.node() + furtherArguments);
  }

  private void followForAMinute() throws IOException, InterruptedException {
    long before = truck.ask("positions");
    moveUnits(60);
    if (truck.ask("positions") - before < FOLLOWED_UNITS * 5 / divisor) {
      throw new IOException("the positions do not arrive");
    }
  }

  /** Each unit moves once a second, at a moment of its own. */
  private void moveUnits(int seconds) throws IOException, InterruptedException {
    Measurements.repeat(
        seconds * SECOND / divisor,
        SECOND / FOLLOWED_UNITS,
        step -> session.base().tell("position " + step % FOLLOWED_UNITS));
  }
}
