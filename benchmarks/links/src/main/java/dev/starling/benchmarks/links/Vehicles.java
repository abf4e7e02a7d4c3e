package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import dev.starling.benchmarks.links.StarlingNode.Position;
import dev.starling.core.api.Value;
import dev.starling.discovery.epmd.Epmd;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** A process with many leaves or MQTT clients. Each writes its position and follows all others. */
final class Vehicles {
  static final int MOVE_SECONDS = 5;
  static final int PING_SECONDS = 10;

  private Vehicles() {}

  /** The arguments are the contender, the number of vehicles, and the sync interval in ms. */
  public static void main(String[] arguments)
      throws MqttException, IOException, InterruptedException {
    // Each leaf would log the arrival of each other one.
    Logger.getLogger("").setLevel(Level.WARNING);
    boolean leaves = Contender.valueOf(arguments[0]) == Contender.STARLING;
    int count = Integer.parseInt(arguments[1]);
    Duration sync = Duration.ofMillis(Long.parseLong(arguments[2]));
    List<Runnable> moves = new ArrayList<>();
    for (int unit = 0; unit < count; unit++) {
      moves.add(leaves ? leaf(unit, sync) : client(unit));
    }
    Node.say("started", count);
    Measurements.repeat(
        Duration.ofMinutes(10).toNanos(),
        MOVE_SECONDS * Measurements.SECOND / count,
        step -> moves.get(step % count).run());
    Runtime.getRuntime().halt(0);
  }

  private static Runnable leaf(int unit, Duration sync) {
    Swarm swarm =
        StarlingNode.leaf(Swarm.builder(), Duration.ofSeconds(PING_SECONDS), sync)
            .name("unit" + unit + "@" + Host.ROVER.address())
            .cookie("links-benchmark")
            .discovery(Epmd.hosts(Host.BASE.node()))
            .start();
    return () -> {
      Position position = Position.random(ThreadLocalRandom.current(), System.currentTimeMillis());
      swarm.overlay().updateEntity("unit-" + unit, Value.from(position));
    };
  }

  private static Runnable client(int unit) throws MqttException {
    MqttAsyncClient client =
        new MqttAsyncClient("tcp://" + Host.BASE.address(), "unit" + unit, new MemoryPersistence());
    MqttConnectOptions options = new MqttConnectOptions();
    options.setKeepAliveInterval(PING_SECONDS);
    client.connect(options).waitForCompletion();
    client.subscribe("unit/#", 0, (topic, position) -> {}).waitForCompletion();
    return () -> {
      try {
        client.publish("unit/" + unit, Node.random(StarlingNode.POSITION_BYTES), 0, false);
      } catch (MqttException e) {
        throw new IllegalStateException("unit " + unit + " cannot publish", e);
      }
    };
  }
}
