package dev.starling.server.metrics;

import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/**
 * The metrics of a node and its JVM in the text format of Prometheus, for programs that serve them
 * with a web server of their own. Thread-safe.
 */
public final class PrometheusText {
  /** The media type of the text. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final SwarmMeters meters;

  public PrometheusText(Swarm swarm) {
    meters = new SwarmMeters(swarm, registry, Tags.empty());
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
  }

  /** Also includes the metrics that {@code more} registers, such as those of the web server. */
  public PrometheusText(Swarm swarm, MeterBinder more) {
    this(swarm);
    more.bindTo(registry);
  }

  /** Returns the current metrics. */
  public String read() {
    meters.refresh();
    return registry.scrape(CONTENT_TYPE);
  }
}
