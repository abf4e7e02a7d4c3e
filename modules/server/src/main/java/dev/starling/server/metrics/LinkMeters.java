package dev.starling.server.metrics;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkTraffic;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The meters of links. A connection counts once, under the node at its other end, however many
 * nodes are reached through it.
 */
final class LinkMeters {
  private final MeterRegistry registry;
  private final Tags tags;
  private final Cached<Map<String, LinkTraffic>> connections;
  private final Cached<Map<String, Link>> links;
  private final List<PerNode<?>> meters;

  LinkMeters(Swarm swarm, MeterRegistry registry, Tags tags, Predicate<String> hasSeries) {
    this.registry = registry;
    this.tags = tags;
    connections = new Cached<>(() -> byNode(swarm.comms().traffic(), LinkTraffic::node, hasSeries));
    links = new Cached<>(() -> byNode(swarm.comms().links(), Link::node, hasSeries));
    meters =
        List.of(
            new PerNode<>(
                gauges("sent.bytes.per.second", "What the connection to the node carries"),
                connections,
                traffic -> traffic.sentBitsPerSecond() / 8.0),
            new PerNode<>(
                gauges(
                    "rate.bytes.per.second",
                    "What the connection carried when it was last full, or NaN"),
                connections,
                LinkMeters::rateBytesPerSecond),
            new PerNode<>(
                gauges("queue.delay.seconds", "Time that bytes wait on the path to the node"),
                connections,
                traffic -> traffic.queueDelayNanos() / 1e9),
            new PerNode<>(
                gauges("overloaded", "1 if more is offered than the link carries, otherwise 0"),
                connections,
                traffic -> traffic.overloaded() ? 1 : 0),
            new PerNode<>(
                gauges(
                    "relayed",
                    "1 if a relay carries the messages to the node, otherwise 0; they then count for"
                        + " the connection to the relay"),
                links,
                link -> link.via() == null ? 0 : 1));
  }

  private static <T> Map<String, T> byNode(
      List<T> all, Function<T, String> node, Predicate<String> hasSeries) {
    return all.stream()
        .filter(each -> hasSeries.test(node.apply(each)))
        .collect(Collectors.toMap(node, Function.identity()));
  }

  private static double rateBytesPerSecond(LinkTraffic traffic) {
    return traffic.rateBitsPerSecond().isPresent()
        ? traffic.rateBitsPerSecond().getAsLong() / 8.0
        : Double.NaN;
  }

  private MultiGauge gauges(String name, String description) {
    return MultiGauge.builder("starling.link." + name)
        .description(description)
        .tags(tags)
        .register(registry);
  }

  /** Adds the meters of new links, and removes those of links that are gone. */
  void refresh() {
    connections.clear();
    links.clear();
    meters.forEach(PerNode::refresh);
  }

  private record PerNode<T>(
      MultiGauge gauges, Cached<Map<String, T>> source, ToDoubleFunction<T> value) {
    void refresh() {
      gauges.register(source.get().keySet().stream().<Row<?>>map(this::row).toList());
    }

    private Row<?> row(String node) {
      return Row.of(
          Tags.of("node", node),
          () -> {
            T latest = source.get().get(node);
            return latest == null ? Double.NaN : value.applyAsDouble(latest);
          });
    }
  }
}
