package dev.starling.server.metrics;

import dev.starling.core.api.Rights;
import dev.starling.core.api.StrategyStatus;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.FakeSwarm;
import java.util.List;

/** Reads the metrics of several nodes, which together have all that exist. */
public final class AllMetrics {
  private AllMetrics() {}

  /** Returns them in Prometheus' text format, in which most are repeated. */
  public static String read() {
    FakeSwarm connected = new FakeSwarm();
    connected.nodes = List.of(FakeSwarm.healthy("b@h"));
    connected.traffic = List.of(FakeSwarm.radio("b@h"));
    connected.strategies = List.of(new StrategyStatus("gossip", 1_000, null));
    StringBuilder text = new StringBuilder(new PrometheusText(connected).read());
    SwarmBuilder restricted =
        Swarm.builder().leaf(true).rights(Rights.parse("metrics@* restricted"));
    for (SwarmBuilder builder : List.of(Swarm.builder().register("vehicles"), restricted)) {
      try (Swarm node = builder.name("metrics@127.0.0.1").cookie("x").epmd(EpmdMode.NONE).start()) {
        text.append(new PrometheusText(node).read());
      }
    }
    return text.toString();
  }
}
