package dev.starling.server.metrics;

import dev.starling.core.api.Commander;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Rtt;
import dev.starling.core.api.StrategyStatus;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The meters of one node in one registry. Their values are read when the registry asks for them.
 * Thread-safe.
 */
final class SwarmMeters {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Swarm swarm;
  private final MeterRegistry registry;
  private final Tags tags;

  /** Selects the nodes that get series of their own. Totals count all nodes. */
  private final Predicate<String> hasSeries;

  private final OverlaySize overlay;
  private final LinkMeters links;
  private final Cached<Map<String, NodeHealth>> health;
  private final Cached<Map<String, Long>> counters;
  private final MultiGauge healthy;
  private final MultiGauge ordinary;
  private final MultiGauge loss;
  private final MultiGauge rtt;
  private final MultiGauge discoveryFailing;
  private final MultiGauge discoveryAge;
  private final Set<String> registered = new HashSet<>();

  SwarmMeters(Swarm swarm, MeterRegistry registry, Tags tags, Predicate<String> hasSeries) {
    this.hasSeries = hasSeries;
    this.swarm = swarm;
    this.registry = registry;
    this.tags = tags;
    overlay = new OverlaySize(swarm);
    links = new LinkMeters(swarm, registry, tags, hasSeries);
    health =
        new Cached<>(() ->
            swarm.monitor().all().stream()
                .collect(Collectors.toMap(NodeHealth::node, Function.identity())));
    counters = new Cached<>(swarm::counters);
    healthy = gauges("starling.node.healthy", "1 if the node is healthy, otherwise 0");
    ordinary = gauges("starling.node.ordinary", "1 for each Starling node that is no leaf");
    loss = gauges("starling.node.loss.ratio", "Share of recent pings without an answer, 0 to 1");
    rtt =
        gauges(
            "starling.node.rtt.seconds",
            "Round-trip time of recent pings, by figure: last, average, p50 or p99");
    discoveryFailing =
        gauges("starling.discovery.failing", "1 if the discovery strategy is failing, otherwise 0");
    discoveryAge =
        gauges(
            "starling.discovery.success.age.seconds",
            "Time since the last successful lookup of the discovery strategy");
    addSwarm();
    addMessages();
    addOverlay();
  }

  private void addSwarm() {
    gauge(
        "starling.info",
        "Version of Starling and name of this node; always 1",
        Tags.of("version", swarm.self().version(), "node", swarm.self().name()),
        () -> 1);
    String commit = HostedNode.of(swarm).commitOf(swarm.self().name());
    gauge(
        "starling.build.info",
        "Version and commit of Starling, which can be unknown; always 1",
        Tags.of("version", swarm.self().version(), "commit", commit == null ? "unknown" : commit),
        () -> 1);
    gauge(
        "starling.commander.known",
        "1 if this node knows the leader, otherwise 0",
        Tags.empty(),
        () -> swarm.topology().commander().isPresent() ? 1 : 0);
    gauge(
        "starling.commander.self",
        "1 if this node is the leader, otherwise 0",
        Tags.empty(),
        () -> isCommander() ? 1 : 0);
    gauge(
        "starling.quorum.met",
        "1 if this node reaches enough voters for a leader, otherwise 0",
        Tags.empty(),
        () -> swarm.topology().quorum().isMet() ? 1 : 0);
    for (NodeStatus status : NodeStatus.values()) {
      gauge(
          "starling.nodes",
          "Number of other nodes, by status: healthy, suspect or down",
          Tags.of("status", JsonNames.of(status)),
          () -> health.get().values().stream().filter(node -> node.status() == status).count());
    }
    for (Problem.Kind kind : Problem.Kind.values()) {
      gauge(
          "starling.problems",
          "Number of current problems, by kind",
          Tags.of("kind", JsonNames.of(kind)),
          () -> swarm.problems().stream().filter(problem -> problem.kind() == kind).count());
    }
  }

  private boolean isCommander() {
    return swarm.topology().commander().map(Commander::node).stream()
        .anyMatch(swarm.self().name()::equals);
  }

  private void addMessages() {
    for (Priority priority : Priority.values()) {
      Tags ofPriority = Tags.of("priority", JsonNames.of(priority));
      counter(priority, ofPriority.and("outcome", "sent"), MessageCounts::sent);
      counter(priority, ofPriority.and("outcome", "dropped"), MessageCounts::dropped);
      counter(priority, ofPriority.and("outcome", "rejected"), MessageCounts::rejected);
      gauge(
          "starling.messages.queued",
          "Number of messages that wait to be sent or acknowledged, by priority",
          ofPriority,
          () -> swarm.comms().counts(priority).queued());
    }
  }

  private void counter(Priority priority, Tags of, ToLongFunction<MessageCounts> count) {
    FunctionCounter.builder(
            "starling.messages", swarm, node -> count.applyAsLong(node.comms().counts(priority)))
        .description(
            "Number of own messages, by outcome: sent (if critical, handled by the receiver),"
                + " dropped or rejected")
        .tags(tags.and(of))
        .register(registry);
  }

  private void addOverlay() {
    for (Enum<?> kind : OverlaySize.kinds()) {
      Tags ofKind = Tags.of("kind", JsonNames.of(kind));
      gauge(
          "starling.overlay.keys",
          "Number of shared items, by kind; a counter has one for each node that has counted",
          ofKind,
          () -> overlay.of(kind).entries());
      gauge(
          "starling.overlay.bytes",
          "Estimated memory of the shared items, by kind",
          ofKind,
          () -> overlay.of(kind).bytes());
    }
  }

  private void gauge(String name, String description, Tags of, Supplier<Number> value) {
    Gauge.builder(name, value).description(description).tags(tags.and(of)).register(registry);
  }

  private MultiGauge gauges(String name, String description) {
    return MultiGauge.builder(name).description(description).tags(tags).register(registry);
  }

  /**
   * Adds meters for new nodes and counters, and removes those of forgotten nodes. All meters then
   * have current values.
   */
  synchronized void refresh() {
    health.clear();
    counters.clear();
    overlay.clear();
    links.refresh();
    List<Row<?>> healthyRows = new ArrayList<>();
    List<Row<?>> ordinaryRows = new ArrayList<>();
    List<Row<?>> lossRows = new ArrayList<>();
    List<Row<?>> rttRows = new ArrayList<>();
    for (NodeHealth node : swarm.monitor().all()) {
      if (!hasSeries.test(node.node())) {
        continue;
      }
      Tags of = Tags.of("node", node.node(), "kind", JsonNames.of(node.kind()));
      healthyRows.add(row(of, node, now -> now.status() == NodeStatus.HEALTHY ? 1 : 0));
      if (node.kind() == PeerKind.STARLING && !swarm.monitor().isLeaf(node.node())) {
        ordinaryRows.add(Row.of(Tags.of("node", node.node()), 1));
      }
      lossRows.add(row(of, node, NodeHealth::loss));
      if (!node.rtt().isEmpty()) {
        rttRows.add(row(of.and("figure", "last"), node, now -> seconds(now, Rtt::lastNanos)));
        rttRows.add(row(of.and("figure", "average"), node, now -> seconds(now, Rtt::averageNanos)));
        rttRows.add(row(of.and("figure", "p50"), node, now -> seconds(now, Rtt::p50Nanos)));
        rttRows.add(row(of.and("figure", "p99"), node, now -> seconds(now, Rtt::p99Nanos)));
      }
    }
    healthy.register(healthyRows);
    ordinary.register(ordinaryRows);
    loss.register(lossRows);
    rtt.register(rttRows);
    List<Row<?>> failingRows = new ArrayList<>();
    List<Row<?>> ageRows = new ArrayList<>();
    for (StrategyStatus strategy : swarm.strategies()) {
      Tags of = Tags.of("strategy", strategy.strategy());
      failingRows.add(Row.of(of, () -> strategy(strategy).failure() == null ? 0 : 1));
      ageRows.add(Row.of(of, () -> ageSeconds(strategy(strategy))));
    }
    discoveryFailing.register(failingRows);
    discoveryAge.register(ageRows);
    swarm.counters().keySet().stream().filter(registered::add).forEach(this::addCounter);
    swarm.gauges().keySet().stream().filter(registered::add).forEach(this::addGauge);
  }

  /** Creates a row that reads the latest state of {@code node}. */
  private Row<?> row(Tags of, NodeHealth node, ToDoubleFunction<NodeHealth> value) {
    return Row.of(of, () -> value.applyAsDouble(health.get().getOrDefault(node.node(), node)));
  }

  private static double seconds(NodeHealth node, ToLongFunction<Rtt> nanos) {
    return node.rtt().isEmpty() ? Double.NaN : nanos.applyAsLong(node.rtt()) / NANOS_PER_SECOND;
  }

  private StrategyStatus strategy(StrategyStatus before) {
    return swarm.strategies().stream()
        .filter(status -> status.strategy().equals(before.strategy()))
        .findFirst()
        .orElse(before);
  }

  private static double ageSeconds(StrategyStatus status) {
    return Math.max(0, System.currentTimeMillis() - status.lastSuccessMillis()) / 1e3;
  }

  private void addCounter(String name) {
    FunctionCounter.builder(
            "starling." + name, counters, current -> current.get().getOrDefault(name, 0L))
        .description(MetricHelp.of(name))
        .tags(tags)
        .register(registry);
  }

  private void addGauge(String name) {
    gauge(
        "starling." + name,
        MetricHelp.of(name),
        Tags.empty(),
        () -> swarm.gauges().getOrDefault(name, 0L));
  }
}
