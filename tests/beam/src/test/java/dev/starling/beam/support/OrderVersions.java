package dev.starling.beam.support;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Two versions of a program's orders, and a truck that has the earlier one. The truck uses only the
 * API that the last release has, too.
 */
@SuppressWarnings("SameNameButDifferent") // Versions of one program use the same names.
public final class OrderVersions {
  public static final String COOKIE = "order-versions";
  public static final String BASE = "base@127.0.0.1";
  public static final String TRUCK = "truck@127.0.0.1";
  public static final String PREFIX = "result ";

  private OrderVersions() {}

  static final class Old {
    private Old() {}

    sealed interface Order {}

    record Unload() implements Order {}

    record Drive(String to) implements Order {}
  }

  public static final class New {
    private New() {}

    public sealed interface Order {}

    record Unload() implements Order {}

    record Drive(String to) implements Order {}

    record Halt() implements Order {}

    record Honk(int times) implements Order {}
  }

  public static SwarmBuilder node(String name, int epmdPort, Path directory) {
    return Swarm.builder().name(name).cookie(COOKIE).epmdPort(epmdPort).dataDirectory(directory);
  }

  /** Sends three orders as objects, and two through their codec. */
  public static void sendAll(Swarm from, String to) {
    Codec<New.Order> codec = Codec.of(New.Order.class);
    for (Object order :
        List.of(
            new New.Drive("depot"),
            new New.Unload(),
            new New.Halt(),
            codec.encode(new New.Halt()),
            codec.encode(new New.Honk(3)))) {
      var unused = from.comms().send(to, order, Priority.CRITICAL);
    }
  }

  public static String sendWithKey(Swarm from) {
    return from.outbox()
        .send("absent@127.0.0.1", new New.Halt(), Duration.ofDays(1), "order-1")
        .toCompletableFuture()
        .join();
  }

  public static String read(Value body, Class<?> type) {
    try {
      return body.as(type).toString();
    } catch (ValueException e) {
      return "refused";
    }
  }

  /** The arguments are the port of EPMD and the data directory. Ends with its input. */
  public static void main(String[] arguments) throws IOException {
    try (Swarm truck = node(TRUCK, Integer.parseInt(arguments[0]), Path.of(arguments[1])).start()) {
      System.out.println(PREFIX + sendWithKey(truck));
      truck
          .comms()
          .onMessage(message -> System.out.println(PREFIX + read(message.body(), Old.Order.class)));
      truck.connect(BASE).toCompletableFuture().join();
      sendAll(truck, BASE);
      var unused = System.in.read();
    }
  }
}
