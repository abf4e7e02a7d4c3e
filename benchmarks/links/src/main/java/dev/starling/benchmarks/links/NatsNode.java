package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A client of the NATS server on the base. A critical message is a request. */
final class NatsNode implements Node {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Host host;
  private @Nullable Connection connection;

  NatsNode(Host host) {
    this.host = host;
  }

  @Override
  public void open(List<String> arguments)
      throws IOException, InterruptedException, TimeoutException {
    Options options =
        Options.builder()
            .server("nats://" + Host.BASE.address())
            .connectionTimeout(Duration.ofSeconds(10))
            .build();
    Connection opened = Nats.connectReconnectOnConnect(options);
    if (host == Host.TRUCK) {
      opened.createDispatcher(block -> Node.say("received", 0)).subscribe("data");
      opened
          .createDispatcher(order -> opened.publish(order.getReplyTo(), new byte[0]))
          .subscribe("critical");
    }
    opened.flush(TIMEOUT);
    connection = opened;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // A failure shows as a missing confirmation.
  public void critical(int id) {
    Objects.requireNonNull(connection)
        .requestWithTimeout("critical", Node.random(CRITICAL_BYTES), TIMEOUT)
        .thenRun(() -> Node.say("confirmed-" + id, 0));
  }

  @Override
  public void data() {
    Objects.requireNonNull(connection).publish("data", Node.random(DATA_BYTES));
  }
}
