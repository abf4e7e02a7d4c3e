package dev.starling.beam.support;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.util.List;

/** The orders of a program, of which some have the same fields. */
public final class OrderVersions {
  public static final String COOKIE = "order-versions";
  public static final String BASE = "base@127.0.0.1";
  public static final String TRUCK = "truck@127.0.0.1";

  private OrderVersions() {}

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

  public static String read(Value body, Class<?> type) {
    try {
      return body.as(type).toString();
    } catch (ValueException e) {
      return "refused";
    }
  }
}
