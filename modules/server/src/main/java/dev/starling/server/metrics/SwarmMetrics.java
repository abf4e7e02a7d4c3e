package dev.starling.server.metrics;

import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Adds the metrics of a node to the Micrometer registries of a program. {@code
 * docs/reference/http.md} lists the metrics.
 *
 * <pre>{@code
 * new SwarmMetrics(swarm).bindTo(registry);
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class SwarmMetrics implements MeterBinder, AutoCloseable {
  private final Swarm swarm;
  private final Tags tags;
  private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

  public SwarmMetrics(Swarm swarm) {
    this(swarm, Tags.empty());
  }

  /**
   * Creates a binder.
   *
   * @param tags added to each metric, to tell several nodes in one registry apart
   */
  public SwarmMetrics(Swarm swarm, Iterable<Tag> tags) {
    this.swarm = swarm;
    this.tags = Tags.of(tags);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    SwarmMeters meters = new SwarmMeters(swarm, registry, tags, node -> true);
    meters.refresh();
    subscriptions.add(swarm.subscribe(meters::handle));
  }

  /** Stops adding metrics for new nodes. Call this if the registries outlive the node. */
  @Override
  public void close() {
    subscriptions.forEach(Subscription::close);
    subscriptions.clear();
  }
}
