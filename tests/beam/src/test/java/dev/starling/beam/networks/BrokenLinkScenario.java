package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.EventLog;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Breaks one link between five nodes on five hosts, for three times the period after which a silent
 * node is down. The two nodes must see each other through the others meanwhile, and reconnect
 * afterwards.
 */
final class BrokenLinkScenario {
  private static final int NODES = 5;
  private static final Duration SOON = Duration.ofSeconds(30);

  /** TCP doubles its retransmission timeout up to two minutes while there is no answer. */
  private static final Duration MAX_TCP_RETRANSMISSION = Duration.ofSeconds(150);

  private final List<StarlingProcess> nodes = new ArrayList<>();

  private BrokenLinkScenario() {}

  /**
   * @param times the values of {@code --ping-interval}, {@code --suspect-after} and {@code
   *     --down-after}
   */
  public static void main(String[] times) throws Exception {
    BrokenLinkScenario scenario = new BrokenLinkScenario();
    try (Lan lan = new Lan()) {
      scenario.run(lan, times);
    } finally {
      scenario.nodes.forEach(StarlingProcess::close);
    }
  }

  private void run(Lan lan, String[] times) throws IOException {
    List<Lan.Host> hosts = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      Lan.Host host = lan.addHost();
      hosts.add(host);
      nodes.add(
          StarlingProcess.start(
              host,
              "node@" + host.address(),
              "broken-link",
              "--ping-interval",
              times[0],
              "--suspect-after",
              times[1],
              "--down-after",
              times[2]));
    }
    StarlingProcess one = nodes.get(0);
    StarlingProcess other = nodes.get(1);
    Await.until("all nodes see each other", SOON, this::allHealthy);
    JsonNode before = one.node(other.name()).orElseThrow();

    lan.cut(hosts.get(0), hosts.get(1));
    Await.until(
        "the first node gets reports through a relay", SOON, () -> !via(one, other).isNull());
    Await.until(
        "the second node gets reports through a relay", SOON, () -> !via(other, one).isNull());
    Duration downAfter = Duration.parse("PT" + times[2]);
    Await.throughout("no node is down", downAfter.multipliedBy(3), this::noneDown);
    check(!via(one, other).isNull(), "still reported by a relay");
    Await.until("all are healthy although one link is broken", SOON, this::allHealthy);

    lan.heal(hosts.get(0), hosts.get(1));
    Await.until(
        "the first node has a direct link again",
        MAX_TCP_RETRANSMISSION,
        () -> via(one, other).isNull());
    Await.until(
        "the second node has a direct link again",
        MAX_TCP_RETRANSMISSION,
        () -> via(other, one).isNull());
    JsonNode after = one.node(other.name()).orElseThrow();
    check(
        before.get("joinedAt").equals(after.get("joinedAt")),
        "the incarnation has not changed: " + after);

    // Events are ordered: when this one arrives, the log contains all earlier ones.
    StarlingProcess last = nodes.remove(NODES - 1);
    last.close();
    for (StarlingProcess node : nodes) {
      try (EventLog events = node.events()) {
        Await.until(
            node.name() + " reports the end of " + last.name(),
            SOON,
            () -> events.ofType("node_down").size() > 0);
        check(
            events.ofType("node_down").size() == 1, "exactly one node went down: " + events.all());
        check(!events.about(last.name(), "node_down").isEmpty(), "the one that was killed");
      }
    }
  }

  private static JsonNode via(StarlingProcess node, StarlingProcess other) {
    return node.node(other.name()).orElseThrow().get("via");
  }

  private boolean allHealthy() {
    return nodes.stream().allMatch(node -> count(node, "healthy") == NODES - 1);
  }

  private boolean noneDown() {
    return nodes.stream().allMatch(node -> count(node, "down") == 0);
  }

  private static int count(StarlingProcess node, String status) {
    int count = 0;
    for (JsonNode other : node.get("/api/v1/nodes")) {
      if (other.get("status").asString().equals(status)) {
        count++;
      }
    }
    return count;
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError("check failed: " + what);
    }
  }
}
