package dev.starling.app.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import dev.starling.discovery.tailscale.FakeTailscaled;
import dev.starling.discovery.tailscale.StatusJson;
import dev.starling.discovery.tailscale.Tailscale;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which real failures of a dial keep two new nodes from founding a swarm. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the nodes use further loopback addresses")
class ListedNodesTest {
  private final List<AutoCloseable> running = new CopyOnWriteArrayList<>();
  private final int port = Ports.free();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
  }

  /** Starts the nodes together, since each searches for 10 s while dials fail. */
  private List<Swarm> start(UnaryOperator<SwarmBuilder> settings, String... names) {
    List<CompletableFuture<Swarm>> starts = new ArrayList<>();
    for (String name : names) {
      SwarmBuilder node =
          Swarm.builder()
              .name(name)
              .cookie("listed")
              .quorum(Quorum.majorityOf(3))
              .discoveryGrace(Duration.ofSeconds(1))
              .leaveTimeout(Duration.ofSeconds(1));
      starts.add(
          CompletableFuture.supplyAsync(
              settings.apply(node)::start, task -> new Thread(task).start()));
    }
    List<Swarm> nodes = starts.stream().map(CompletableFuture::join).toList();
    running.addAll(nodes);
    return nodes;
  }

  /** Stands for a proxy that cannot reach its node. */
  private void closeConnectionsAt(String host) throws IOException {
    ServerSocket server = new ServerSocket(port, 8, InetAddress.getByName(host));
    running.add(server);
    new Thread(
            () -> {
              try {
                while (true) {
                  server.accept().close();
                }
              } catch (IOException closed) {
                // The test has ended.
              }
            })
        .start();
  }

  @Test
  void theMachinesWithATailscaleTagAreAList(@TempDir Path directory) throws Exception {
    StatusJson status = StatusJson.running();
    for (int i = 1; i <= 4; i++) {
      status.peer("m" + i, "127.0.0." + i);
    }
    closeConnectionsAt("127.0.0.3");
    closeConnectionsAt("127.0.0.4");
    FakeTailscaled tailscaled = new FakeTailscaled(directory);
    running.add(tailscaled);
    tailscaled.answers(status.toString());
    Tailscale tagged = tailscaled.strategy().tagFilter("tag:starling").build();
    Swarm node =
        start(
                it -> it.epmd(EpmdMode.NONE).distPort(port).discovery(tagged),
                "app@127.0.0.1",
                "app@127.0.0.2")
            .get(0);

    Await.until(
        "it names the silent nodes",
        () -> node.problems().toString().contains("waits for app@127.0.0.3, app@127.0.0.4,"));
    assertEquals(Optional.empty(), node.topology().commander());
  }

  @Test
  void hostsThatRefuseAtThePortOfEpmdAreNotSilent() throws Exception {
    Map<String, String> hosts =
        Map.of("hosts", "a@127.0.0.1,b@127.0.0.1,c@127.0.0.3,d@127.0.0.4,e@127.0.0.5");
    Swarm node =
        start(it -> it.epmdPort(port).discovery("epmd", hosts), "a@127.0.0.1", "b@127.0.0.1")
            .get(0);

    Await.until("a commander", () -> node.topology().commander().isPresent());
  }
}
