package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What a base or a broker needs for 200 {@link Vehicles}. The truck follows them in a process of
 * its own.
 */
final class BaseRow {
  private static final int VEHICLES = 200;
  private static final int SETTLE_MOVES = 4;
  private static final int MEASURE_SECONDS = 20;

  private final Session session;
  private final Remote base;
  private final Remote truck;
  private final int count;

  BaseRow(Session session, int divisor) {
    this.session = session;
    this.base = session.base();
    this.truck = session.truck();
    this.count = VEHICLES / divisor;
  }

  Map<Figure, Double> measure(int syncMillis, Figure time)
      throws IOException, InterruptedException {
    truck.ask("close");
    truck.ask("leaf " + Vehicles.PING_SECONDS + " " + syncMillis);
    truck.ask("open " + Host.BASE.node());
    List<String> command =
        Contender.java("1g", Vehicles.class, session.contender.name(), "" + count, "" + syncMillis);
    // Mosquitto's clients connect one after the other, with three round trips each.
    session.network.setShaped(session.contender == Contender.STARLING);
    Process vehicles = session.network.start(Host.ROVER, session.log("vehicles"), command);
    try {
      long settled = truck.ask("positions") + (long) SETTLE_MOVES * count;
      new Remote(vehicles).await("started", 1);
      session.network.setShaped(true);
      if (!Measurements.until(() -> isComplete() && truck.ask("positions") >= settled)) {
        throw new IOException("the vehicles do not connect");
      }

      Map<Figure, Double> figures = new EnumMap<>(Figure.class);
      figures.put(time, processorMillisPerSecond());
      if (time == Figure.BASE_TIME) {
        figures.put(Figure.BASE_MEMORY, base.ask("resident") / 1e6);
        figures.put(Figure.VEHICLE_MEMORY, truck.ask("resident") / 1e6);
        if (session.contender == Contender.STARLING) {
          figures.put(Figure.BASE_HEAP, base.ask("heap") / 1e6);
          figures.put(Figure.VEHICLE_HEAP, truck.ask("heap") / 1e6);
        }
      }
      return figures;
    } finally {
      vehicles.destroyForcibly().waitFor();
    }
  }

  private boolean isComplete() throws IOException, InterruptedException {
    return session.contender != Contender.STARLING || base.ask("healthy") > count;
  }

  private double processorMillisPerSecond() throws IOException, InterruptedException {
    long positions = truck.ask("positions");
    long before = base.ask("processor");
    TimeUnit.SECONDS.sleep(MEASURE_SECONDS);
    long millis = base.ask("processor") - before;
    long arrived = truck.ask("positions") - positions;
    // The last turn of a sync interval may fall just outside.
    if (arrived < count * (MEASURE_SECONDS / Vehicles.MOVE_SECONDS - 1L) || !isComplete()) {
      throw new IOException("the fleet does not keep up: " + arrived + " positions have arrived");
    }
    return (double) millis / MEASURE_SECONDS;
  }
}
