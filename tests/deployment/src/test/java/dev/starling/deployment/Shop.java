package dev.starling.deployment;

import dev.starling.beam.support.Await;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The clients of {@code examples/orders}. They read and change prices on any instance, also on one
 * that is cut off from the others. {@link OrderRules} names the events.
 */
final class Shop implements AutoCloseable {
  private static final int ITEMS = 40;
  private static final long INTERVAL_MILLIS = 500;
  private static final int TIMEOUT_MILLIS = 5_000;

  /** Far less than the time after which prices expire. */
  private static final Duration FRESH_WITHIN = Duration.ofSeconds(30);

  private final Fleet fleet;
  private final History history;
  private final Database database;
  private final Random random;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private int cents;

  Shop(Fleet fleet, History history, Database database, Random random) {
    this.fleet = fleet;
    this.history = history;
    this.database = database;
    this.random = random;
    var unused = timer.scheduleWithFixedDelay(this::use, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** All instances read the price as one of them changes it. */
  private synchronized void use() {
    List<Instance> instances = fleet.of(SpringExample.ORDERS);
    if (instances.isEmpty()) {
      return;
    }
    int item = random.nextInt(ITEMS);
    Instance writer = instances.get(random.nextInt(instances.size()));
    if (random.nextBoolean() && call(writer, "PUT", item + "/" + ++cents) != null) {
      history.add("price", item, cents, writer);
    }
    instances.forEach(instance -> call(instance, "GET", Integer.toString(item)));
  }

  /** Pauses the clients, and records what each instance serves once evictions have had time. */
  synchronized void inspectCaches() {
    long endNanos = System.nanoTime() + FRESH_WITHIN.toNanos();
    for (Instance instance : fleet.of(SpringExample.ORDERS)) {
      List<String> stale = stale(instance);
      while (!stale.isEmpty() && System.nanoTime() - endNanos < 0) {
        stale = stale(instance);
      }
      history.add(new Event(history.nowMicros(), instance.toString(), "stale", stale));
    }
  }

  private List<String> stale(Instance instance) {
    Map<String, String> prices = new HashMap<>();
    database.rows("select item, cents from prices").forEach(row -> prices.put(row[0], row[1]));
    List<String> stale = new ArrayList<>();
    for (int item = 0; item < ITEMS; item++) {
      String served = call(instance, "GET", Integer.toString(item));
      String stored = prices.getOrDefault(Integer.toString(item), "0");
      if (!stored.equals(served)) {
        stale.add("%s:%s/%s".formatted(item, served, stored));
      }
    }
    return stale;
  }

  /** Returns null if the instance does not answer, or fails. */
  private static @Nullable String call(Instance instance, String method, String path) {
    URI uri = URI.create("http://" + instance.host().address() + ":8080/prices/" + path);
    try {
      HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
      try {
        http.setRequestMethod(method);
        http.setConnectTimeout(TIMEOUT_MILLIS);
        http.setReadTimeout(TIMEOUT_MILLIS);
        return new String(http.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      } finally {
        http.disconnect();
      }
    } catch (IOException e) {
      return null;
    }
  }

  void awaitShipments() {
    Await.until(
        "all orders are shipped",
        Fleet.PATIENCE,
        () -> database.rows("select id from orders except select id from shipments").isEmpty());
  }

  /** Adds the runs of the example's job, and the shipments. */
  @Override
  public void close() {
    timer.shutdownNow();
    String runs = "select distinct datediff(microsecond, taken, current_timestamp) from orders";
    long nowMicros = history.nowMicros();
    for (String[] run : database.rows(runs)) {
      for (String what : List.of("begins", "ends")) {
        long micros = nowMicros - Long.parseLong(run[0]);
        history.add(new Event(micros, Event.ORCHESTRATOR, "job", List.of("orders", what)));
      }
    }
    database
        .rows("select id, token from shipments")
        .forEach(row -> history.add("shipped", row[0], row[1]));
  }
}
