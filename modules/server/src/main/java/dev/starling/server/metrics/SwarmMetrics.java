package dev.starling.server.metrics;

import dev.starling.erldist.support.Daemons;
import dev.starling.erldist.support.Delays;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Adds the metrics of a node to the Micrometer registries of a program. {@code
 * docs/reference/routes.md} lists the metrics.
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
  private final LongFunction<Executor> afterMillis;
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
    // A node of the test kit has a time of its own, and no other thread may read it.
    this(
        swarm,
        tags,
        millis -> HostedNode.of(swarm).isReal() ? task -> runAfter(millis, task) : Runnable::run);
  }

  /** A refresh calls the program's registry, so it gets a thread of its own. */
  private static void runAfter(long millis, Runnable refresh) {
    Thread thread = Daemons.create("starling-metrics", refresh);
    var _ = Delays.after(Duration.ofMillis(millis), thread::start);
  }

  SwarmMetrics(Swarm swarm, Iterable<Tag> tags, LongFunction<Executor> afterMillis) {
    this.afterMillis = afterMillis;
    this.swarm = swarm;
    this.tags = Tags.of(tags);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    SwarmMeters meters = new SwarmMeters(swarm, registry, tags, node -> true);
    SeriesUpdates updates = new SeriesUpdates(swarm.monitor(), meters, afterMillis);
    updates.refresh();
    subscriptions.add(swarm.subscribe(updates::handle));
    subscriptions.add(updates);
  }

  /** Stops adding metrics for new nodes. Call this if the registries outlive the node. */
  @Override
  public void close() {
    subscriptions.forEach(Subscription::close);
    subscriptions.clear();
  }
}
