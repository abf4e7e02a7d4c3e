package dev.starling.beam.processes;

import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that prints the number and the mark of each message, and takes a moment for it. It uses
 * only the API that the last release has, too.
 */
final class OrderTaker {
  static final String COOKIE = "outbox-processes";
  static final String PREFIX = "order ";

  /** An order that takes 6 s. */
  static final Value SLOW = Value.of(-1);

  private static final long WORK_NANOS = 10_000_000;

  private OrderTaker() {}

  /** The arguments are the name, the ports of EPMD and of the node, a seed and the directory. */
  public static void main(String[] arguments) throws IOException {
    try (Swarm swarm =
        Swarm.builder()
            .name(arguments[0])
            .cookie(COOKIE)
            .epmdPort(Integer.parseInt(arguments[1]))
            .distPort(Integer.parseInt(arguments[2]))
            .discovery("epmd", Map.of("hosts", arguments[3]))
            .dataDirectory(Path.of(arguments[4]))
            .start()) {
      swarm
          .comms()
          .onMessage(message -> {
            System.out.println(
                PREFIX + message.body().as(Integer.class) + " " + message.redelivered());
            LockSupport.parkNanos(message.body().equals(SLOW) ? 600 * WORK_NANOS : WORK_NANOS);
          });
      var unused = System.in.read();
    }
  }
}
