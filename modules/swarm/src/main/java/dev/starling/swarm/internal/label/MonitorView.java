package dev.starling.swarm.internal.label;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TagUpdate;
import dev.starling.swarm.TaggedMember;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.loop.CoreChanges;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Implements {@link Monitor} by reading the latest snapshot of the core. */
public final class MonitorView implements Monitor {
  private final Supplier<List<NodeHealth>> nodes;
  private final Predicate<String> isLeaf;
  private final EventHub events;
  private final Tags tags;
  private final CoreChanges changes;

  public MonitorView(
      Supplier<List<NodeHealth>> nodes,
      Predicate<String> isLeaf,
      EventHub events,
      Tags tags,
      CoreChanges changes) {
    this.changes = changes;
    this.nodes = nodes;
    this.isLeaf = isLeaf;
    this.events = events;
    this.tags = tags;
  }

  @Override
  public Optional<NodeHealth> health(String node) {
    return nodes.get().stream().filter(health -> health.node().equals(node)).findFirst();
  }

  @Override
  public List<NodeHealth> healthy() {
    return with(NodeStatus.HEALTHY);
  }

  @Override
  public List<NodeHealth> suspect() {
    return with(NodeStatus.SUSPECT);
  }

  @Override
  public List<NodeHealth> all() {
    return nodes.get();
  }

  @Override
  public boolean isLeaf(String node) {
    return isLeaf.test(node);
  }

  @Override
  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return events.subscribe(
        event ->
            event instanceof SwarmEvent.NodeUp
                || event instanceof SwarmEvent.NodeDown
                || event instanceof SwarmEvent.NodeForgotten
                || event instanceof SwarmEvent.StatusChange,
        listener);
  }

  @Override
  public CompletionStage<Void> forget(String node) {
    return changes.apply((core, now, outcome) -> {
      core.sessions().forget(now, node);
      outcome.accept(null);
    });
  }

  @Override
  public Map<String, String> tags(String node) {
    return tags.of(node);
  }

  @Override
  public List<TaggedMember> withTags(Predicate<Map<String, String>> filter) {
    return tags.find(filter);
  }

  @Override
  public Subscription watchTags(
      Predicate<Map<String, String>> filter, Consumer<? super TagUpdate> listener) {
    return tags.watch(filter, listener);
  }

  private List<NodeHealth> with(NodeStatus status) {
    return nodes.get().stream().filter(health -> health.status() == status).toList();
  }
}
