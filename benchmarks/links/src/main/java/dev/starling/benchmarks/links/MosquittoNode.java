package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;

/**
 * A Mosquitto broker, and a client on the same host. The truck's broker has a bridge to the base's,
 * which is the only connection on the link. Positions have QoS 0, and all else QoS 1.
 */
final class MosquittoNode implements Node {
  private static final String BROKER =
      """
      user root
      listener 1883
      allow_anonymous true
      max_queued_messages 0
      """;

  private static final String BRIDGE =
      """
      connection truck
      address %s
      keepalive_interval %d
      cleansession false
      notification_topic bridge
      topic down/# in 1
      topic up/# out 1
      topic unit/# in 0
      """;

  private static final int MAX_MESSAGE_IDS = 65_535;
  private static final int UNCONFIRMED_ORDERS = 5_000;

  private final Host host;
  private final AtomicLong positions = new AtomicLong();
  private volatile int keepAliveSeconds = 60;
  private volatile boolean bridged;
  private volatile @Nullable Process broker;
  private volatile @Nullable MqttAsyncClient client;

  MosquittoNode(Host host) {
    this.host = host;
  }

  @Override
  public void open(List<String> arguments) throws IOException, InterruptedException, MqttException {
    start(arguments);
    if (!Measurements.until(() -> bridged)) {
      throw new IOException("the bridge does not connect");
    }
  }

  /** The arguments are the other node and, for persistence, a directory. */
  private long start(List<String> arguments)
      throws IOException, InterruptedException, MqttException {
    String settings = BROKER;
    if (arguments.size() > 1) {
      Path directory = Files.createDirectories(Path.of(arguments.get(1)));
      settings += "persistence true\npersistence_location " + directory + "/\n";
    }
    if (host != Host.BASE) {
      settings += BRIDGE.formatted(Host.BASE.address(), keepAliveSeconds);
    }
    Path file =
        Files.writeString(Files.createTempFile(Path.of("."), "mosquitto", ".conf"), settings);
    broker =
        new ProcessBuilder("mosquitto", "-c", file.toString())
            .redirectError(Redirect.INHERIT)
            .start();
    client = new MqttAsyncClient("tcp://127.0.0.1", "program", new MemoryPersistence());
    if (!Measurements.until(this::connect)) {
      throw new IOException("the broker does not start");
    }
    subscribe("bridge", state -> bridged = state[0] == '1');
    if (host == Host.BASE) {
      subscribe("up/confirmed", id -> Node.say("confirmed-" + ByteBuffer.wrap(id).getInt(), 0));
    } else {
      subscribe("down/order", order -> Node.say("order", 0));
      subscribe("down/data", block -> Node.say("received", 0));
      subscribe(
          "down/critical",
          order -> publish("up/confirmed", Arrays.copyOf(order, Integer.BYTES), 1));
      subscribe("unit/#", position -> positions.incrementAndGet());
    }
    return 0;
  }

  private boolean connect() {
    MqttConnectOptions options = new MqttConnectOptions();
    options.setMaxInflight(MAX_MESSAGE_IDS);
    try {
      client().connect(options).waitForCompletion();
      return true;
    } catch (MqttException e) {
      return false; // The broker does not listen yet.
    }
  }

  private void subscribe(String filter, Consumer<byte[]> handler) throws MqttException {
    client()
        .subscribe(filter, 1, (topic, message) -> handler.accept(message.getPayload()))
        .waitForCompletion();
  }

  private void publish(String topic, byte[] payload, int qos) {
    try {
      client().publish(topic, payload, qos, false);
    } catch (MqttException e) {
      throw new IllegalStateException("cannot publish to " + topic, e);
    }
  }

  @Override
  public void critical(int id) {
    byte[] order = Node.random(CRITICAL_BYTES);
    ByteBuffer.wrap(order).putInt(id);
    publish("down/critical", order, 1);
  }

  @Override
  public void data() {
    publish("down/data", Node.random(DATA_BYTES), 1);
  }

  @Override
  public long other(String command, List<String> arguments)
      throws IOException, InterruptedException, MqttException {
    return switch (command) {
      case "start" -> start(arguments);
      case "close" -> close();
      case "leaf" -> {
        keepAliveSeconds = Integer.parseInt(arguments.get(0));
        yield 0;
      }
      case "store" -> store(Integer.parseInt(arguments.get(0)));
      case "heap", "resident" -> Node.residentBytes(Objects.requireNonNull(broker).toHandle());
      case "processor" -> Node.processorMillis(Objects.requireNonNull(broker).toHandle());
      case "healthy" -> bridged ? 1 : 0;
      case "position" -> {
        publish("unit/" + arguments.get(0), Node.random(StarlingNode.POSITION_BYTES), 0);
        yield 0;
      }
      case "positions" -> positions.get();
      default -> throw new IllegalArgumentException(command);
    };
  }

  /** Returns when the broker has confirmed all orders. It writes them to the disk much later. */
  private long store(int orders) throws MqttException {
    for (int left = orders - 1; left >= 0; left--) {
      var sent = client().publish("down/order", Node.random(OutboxRows.ORDER_BYTES), 1, false);
      if (left % UNCONFIRMED_ORDERS == 0) {
        sent.waitForCompletion();
      }
    }
    return 0;
  }

  private long close() throws InterruptedException, MqttException {
    Process running = broker;
    if (running != null) {
      client().disconnect().waitForCompletion();
      client().close();
      running.destroy();
      running.waitFor();
      broker = null;
      bridged = false;
    }
    return 0;
  }

  private MqttAsyncClient client() {
    return Objects.requireNonNull(client);
  }
}
