package dev.starling.beam.processes;

import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * A base that stores orders, or a truck whose handler is slow, fails, replies and writes shared
 * data. Each prints its own record. The line "close" on standard input ends it.
 */
final class OrderWorker {
  static final String BASE = "base@127.0.0.1";
  static final String TRUCK = "truck@127.0.0.1";

  private OrderWorker() {}

  static Swarm start(String name, int epmdPort, Path data) {
    return Swarm.builder()
        .name(name)
        .cookie("order-worker")
        .epmdPort(epmdPort)
        .discovery("epmd", Map.of("hosts", BASE + "," + TRUCK))
        .dataDirectory(data.resolve(name))
        .redeliverOnFailure(true)
        .start();
  }

  /** The arguments are the name, the port of EPMD and a directory. Other lines are orders. */
  public static void main(String[] arguments) throws IOException {
    try (Swarm swarm = start(arguments[0], Integer.parseInt(arguments[1]), Path.of(arguments[2]))) {
      swarm.comms().onMessage(message -> handle(swarm, message.body().as(String.class)));
      var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = input.readLine();
          line != null && !line.equals("close");
          line = input.readLine()) {
        System.out.println("record sent " + line + " " + store(swarm, TRUCK, line));
      }
    }
  }

  private static String store(Swarm swarm, String to, String order) {
    return swarm
        .outbox()
        .send(to, Value.of(order), Duration.ofDays(1))
        .toCompletableFuture()
        .join();
  }

  private static void handle(Swarm swarm, String order) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    LockSupport.parkNanos(random.nextInt(20) == 0 ? 500_000_000 : 10_000_000);
    if (random.nextInt(10) == 0) {
      throw new IllegalStateException("the database is away");
    }
    if (swarm.self().name().equals(BASE)) {
      System.out.println("record replied " + order);
      return;
    }
    swarm.set("done", String.class).add(order).toCompletableFuture().join();
    store(swarm, BASE, order);
    System.out.println("record done " + order);
  }
}
