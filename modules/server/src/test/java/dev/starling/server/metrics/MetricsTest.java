package dev.starling.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.testkit.support.FakeSwarm;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MetricsTest {
  private final FakeSwarm swarm = new FakeSwarm();

  @Test
  void eachMetricHasHelp() {
    String text = AllMetrics.read();

    assertEquals(
        names("^# TYPE (\\w+)", text),
        names("^# HELP (\\w+) (?!" + MetricHelp.UNKNOWN + ")\\w", text),
        "each metric needs a description, or a line in MetricHelp");
  }

  private static Set<String> names(String pattern, String text) {
    return Pattern.compile(pattern, Pattern.MULTILINE)
        .matcher(text)
        .results()
        .map((MatchResult match) -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void hasWhatAlertsNeed() {
    swarm.nodes = List.of(FakeSwarm.healthy("b@h"), FakeSwarm.silent("c@h"));

    String text = new PrometheusText(swarm).read();

    for (String line :
        List.of(
            "starling_info{node=\"app@127.0.0.1\",version=\"1.2.3\"} 1",
            "starling_commander_known 1.0",
            "starling_commander_self 0.0",
            "starling_quorum_met 1.0",
            "starling_nodes{status=\"suspect\"} 1.0",
            "starling_messages_total{outcome=\"dropped\",priority=\"critical\"} 3.0",
            "starling_messages_queued{priority=\"low\"} 1.0",
            "starling_overlay_bytes{kind=\"entity\"} 0.0")) {
      assertTrue(text.contains("\n" + line), line + " is missing in\n" + text);
    }
  }

  @Test
  void eachConnectionCountsOnceAndOnlyWhileItExists() {
    swarm.nodes = List.of(FakeSwarm.healthy("relay@h"), FakeSwarm.silent("c@h"));
    swarm.traffic = List.of(FakeSwarm.radio("relay@h"));
    PrometheusText metrics = new PrometheusText(swarm);

    assertEquals(
        List.of(
            "starling_link_overloaded{node=\"relay@h\"} 1.0",
            "starling_link_queue_delay_seconds{node=\"relay@h\"} 0.18",
            "starling_link_rate_bytes_per_second{node=\"relay@h\"} 7500.0",
            "starling_link_relayed{node=\"c@h\"} 1.0",
            "starling_link_relayed{node=\"relay@h\"} 0.0",
            "starling_link_sent_bytes_per_second{node=\"relay@h\"} 7000.0"),
        linkLines(metrics));

    swarm.traffic = List.of(FakeSwarm.quiet("relay@h"));
    assertTrue(
        linkLines(metrics).contains("starling_link_rate_bytes_per_second{node=\"relay@h\"} NaN"));

    swarm.nodes = List.of();
    swarm.traffic = List.of();
    assertEquals(List.of(), linkLines(metrics));
  }

  private static List<String> linkLines(PrometheusText metrics) {
    return metrics.read().lines().filter(line -> line.startsWith("starling_link_")).toList();
  }

  @Test
  void theEventsOfALargeFleetShareOneRefresh() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    List<Runnable> delayed = new ArrayList<>();
    SwarmEvent event = new SwarmEvent.NodeUp(1, "truck1@fleet", PeerKind.STARLING);
    try (SwarmMetrics metrics = new SwarmMetrics(swarm, Tags.empty(), millis -> delayed::add)) {
      metrics.bindTo(registry);
      for (int vehicles : List.of(200, 201)) {
        swarm.setFleet(vehicles);
        swarm.emit(event);
        assertEquals(vehicles + 1, countSeries(registry));
      }
      for (int before : List.of(201, 211)) {
        for (int more = 1; more <= 10; more++) {
          swarm.setFleet(before + more);
          swarm.emit(event);
        }
        assertEquals(before + 1, countSeries(registry));
        assertEquals(1, delayed.size());
        delayed.remove(0).run();
        assertEquals(before + 11, countSeries(registry));
      }
      swarm.setFleet(300);
      swarm.emit(event);
    }
    delayed.remove(0).run();
    assertEquals(222, countSeries(registry));
  }

  @Test
  void theOrdinaryNodesOfAFleetAreMarked() {
    swarm.setFleet(2);
    List<NodeHealth> members = new ArrayList<>(swarm.nodes);
    members.add(FakeSwarm.silent("c@h"));
    swarm.nodes = members;

    List<String> marks =
        new PrometheusText(swarm)
            .read()
            .lines()
            .filter(line -> line.startsWith("starling_node_ordinary"))
            .toList();

    assertEquals(List.of("starling_node_ordinary{node=\"b@h\"} 1.0"), marks);
  }

  private static int countSeries(SimpleMeterRegistry registry) {
    return registry.get("starling.node.healthy").gauges().size();
  }

  @Test
  void aRegistryFollowsTheNodes() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (SwarmMetrics metrics = new SwarmMetrics(swarm, Tags.of("swarm", "one"))) {
      metrics.bindTo(registry);
      swarm.nodes = List.of(FakeSwarm.healthy("b@h"));
      swarm.emit(new SwarmEvent.NodeUp(1, "b@h", PeerKind.STARLING));

      assertEquals(
          1,
          registry
              .get("starling.node.healthy")
              .tags("node", "b@h", "swarm", "one")
              .gauge()
              .value());
      assertEquals(
          4,
          registry
              .get("starling.messages")
              .tags("priority", "high", "outcome", "sent")
              .functionCounter()
              .count());

      swarm.nodes = List.of();
      swarm.emit(new SwarmEvent.NodeForgotten(2, "b@h"));
      assertTrue(registry.find("starling.node.healthy").gauges().isEmpty());
    }
    assertEquals(0, swarm.listeners());
  }

  @Test
  void aWebServerOfTheProgramServesTheText() throws Exception {
    PrometheusText metrics = new PrometheusText(swarm);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/metrics",
        exchange -> {
          byte[] text = metrics.read().getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().set("Content-Type", PrometheusText.CONTENT_TYPE);
          exchange.sendResponseHeaders(200, text.length);
          exchange.getResponseBody().write(text);
          exchange.close();
        });
    server.start();
    try {
      URI uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/metrics");
      String body =
          HttpClient.newHttpClient()
              .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
              .body();
      assertTrue(body.contains("\nstarling_commander_known 1.0\n"), body);
    } finally {
      server.stop(0);
    }
  }
}
