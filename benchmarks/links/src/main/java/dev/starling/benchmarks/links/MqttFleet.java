package dev.starling.benchmarks.links;

import dev.starling.erldist.certificate.PrivateAuthority;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Clients with TLS that publish retained positions with QoS 1, one subscriber, and Mosquitto. */
final class MqttFleet implements WarmBase.Fleet {
  private static final String BROKER =
      """
      user root
      persistence true
      persistence_file %1$d.db
      acl_file acl
      listener %1$d %2$s
      require_certificate true
      use_identity_as_username true
      cafile %3$s
      certfile %4$s
      keyfile %5$s
      """;

  private final int port;
  private final Process broker;
  private final MqttConnectOptions options = new MqttConnectOptions();
  private final List<MqttAsyncClient> clients = new ArrayList<>();
  private final AtomicLong positions = new AtomicLong();

  MqttFleet(PrivateAuthority authority, int port, boolean savesEachChange)
      throws IOException, InterruptedException, MqttException {
    this.port = port;
    String host = WarmBase.HOST;
    String settings =
        BROKER.formatted(
                port,
                host,
                authority.certificate(),
                authority.certificate(host),
                authority.key(host))
            + (savesEachChange ? "autosave_on_changes true\nautosave_interval 1\n" : "");
    Files.writeString(Path.of("acl"), "pattern write unit/%c\npattern read unit/#\n");
    Path file = Files.writeString(Path.of(port + ".conf"), settings);
    Path log = Path.of(port + ".log");
    broker =
        new ProcessBuilder("mosquitto", "-c", file.toString()).redirectError(log.toFile()).start();
    if (!Measurements.until(() -> Files.readString(log).contains(" running"))) {
      throw new IOException("the broker does not start; see " + log);
    }
    var tls =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .keyManager(
                authority.certificate(WarmBase.FLEET).toFile(),
                authority.key(WarmBase.FLEET).toFile())
            .trustManager(authority.certificate().toFile())
            .build();
    options.setSocketFactory(((JdkSslContext) tls).context().getSocketFactory());
    options.setKeepAliveInterval(Vehicles.PING_SECONDS);
    connect("program")
        .subscribe("unit/#", 0, (topic, position) -> positions.incrementAndGet())
        .waitForCompletion();
    for (int unit = 0; unit < WarmBase.VEHICLES; unit++) {
      clients.add(client(RestrictedFleet.entity(unit)));
      clients.get(unit).connect(options);
      Thread.sleep(20); // The broker's queue of new connections is short.
    }
    if (!Measurements.until(() -> clients.stream().allMatch(MqttAsyncClient::isConnected))) {
      throw new IOException("the clients do not connect; see " + log);
    }
  }

  private MqttAsyncClient client(String id) throws MqttException {
    return new MqttAsyncClient("ssl://" + WarmBase.HOST + ":" + port, id, new MemoryPersistence());
  }

  private MqttAsyncClient connect(String id) throws MqttException {
    MqttAsyncClient client = client(id);
    client.connect(options).waitForCompletion();
    return client;
  }

  @Override
  public ProcessHandle server() {
    return broker.toHandle();
  }

  @Override
  public void move(int unit) throws IOException {
    String topic = "unit/" + RestrictedFleet.entity(unit);
    try {
      clients.get(unit).publish(topic, Node.random(StarlingNode.POSITION_BYTES), 1, true);
    } catch (MqttException e) {
      throw new IOException("cannot publish to " + topic, e);
    }
  }

  @Override
  public long positions() {
    return positions.get();
  }
}
