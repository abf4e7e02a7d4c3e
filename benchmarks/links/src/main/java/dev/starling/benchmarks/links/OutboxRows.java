package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.IOException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

/** Orders that are stored while the truck is off, and delivered when it returns. */
final class OutboxRows {
  static final int ORDER_BYTES = 200;
  static final int ORDERS = 10_000;

  /** Above the ids of the other rows. */
  private static final int FIRST_ID = 1_000_000;

  private final Session session;
  private final Remote base;
  private final Remote truck;
  private final int orders;

  OutboxRows(Session session, int orders) {
    this.session = session;
    this.base = session.base();
    this.truck = session.truck();
    this.orders = orders;
  }

  Map<Figure, Double> measure(Figure store, Figure heap, Figure drain, Figure fresh)
      throws IOException, InterruptedException {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    session.stopSwarm();
    base.ask("start " + Host.TRUCK.node() + " " + directoryOf(Host.BASE));
    // A broker keeps messages only for a bridge that has subscribed before.
    truck.ask("open " + Host.BASE.node() + " " + directoryOf(Host.TRUCK));
    Thread.sleep(3_000);
    truck.ask("close");

    long heapBytes = base.ask("heap");
    long startNanos = System.nanoTime();
    base.ask("store " + orders);
    figures.put(store, (System.nanoTime() - startNanos) / 1e3 / orders);
    figures.put(heap, (double) (base.ask("heap") - heapBytes) / orders);

    int before = truck.said("order").times();
    session.network.setCut(true); // Until the program listens.
    truck.ask("start " + Host.BASE.node() + " " + directoryOf(Host.TRUCK));
    session.network.setCut(false);
    startNanos = truck.await("order", before + 1).atNanos();
    session.forgetDelays();
    figures.put(fresh, freshMillisUntil(before + orders));
    figures.put(drain, (truck.said("order").atNanos() - startNanos) / 1e3 / orders);
    return figures;
  }

  private String directoryOf(Host host) {
    return session.name + "-" + orders + "-" + Main.word(host);
  }

  /** Sends critical messages until the truck has said "order" so often, and returns their p90. */
  private double freshMillisUntil(int times) throws IOException, InterruptedException {
    Map<String, Long> sentNanos = new LinkedHashMap<>();
    for (int id = FIRST_ID + orders; truck.said("order").times() < times; id++) {
      int arrived = truck.said("order").times();
      sentNanos.put("confirmed-" + id, System.nanoTime());
      base.tell("critical " + id);
      TimeUnit.NANOSECONDS.sleep(Measurements.CRITICAL_INTERVAL_NANOS);
      truck.await("order", Math.min(arrived + 1, times));
    }
    DoubleStream.Builder millis = DoubleStream.builder();
    for (Map.Entry<String, Long> sent : sentNanos.entrySet()) {
      millis.add((base.await(sent.getKey(), 1).atNanos() - sent.getValue()) / 1e6);
    }
    return Measurements.percentile(millis.build().toArray(), 0.9);
  }
}
