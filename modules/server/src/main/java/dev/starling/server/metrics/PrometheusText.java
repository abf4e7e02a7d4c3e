package dev.starling.server.metrics;

import dev.starling.server.internal.WithoutLeaves;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * The metrics of a node and its JVM in the text format of Prometheus, for programs that serve them
 * with a web server of their own. Thread-safe.
 */
public final class PrometheusText {
  /** The media type of the text. */
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** A field, because a meter refers to its object only weakly. */
  private static final ProcessHandle PROCESS = ProcessHandle.current();

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final SwarmMeters meters;

  public PrometheusText(Swarm swarm) {
    this(swarm, none -> {});
  }

  /** Also includes the metrics that {@code more} registers, such as those of the web server. */
  public PrometheusText(Swarm swarm, MeterBinder more) {
    // Prometheus' conventions demand seconds, and Micrometer reports nanoseconds.
    registry.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"));
    FunctionCounter.builder("process.cpu.seconds", PROCESS, PrometheusText::cpuSeconds)
        .description("Processor time that this process has used")
        .register(registry);
    Predicate<String> hasSeries =
        more instanceof WithoutLeaves ? node -> !swarm.monitor().isLeaf(node) : node -> true;
    meters = new SwarmMeters(swarm, registry, Tags.empty(), hasSeries);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    more.bindTo(registry);
  }

  /** Returns the current metrics. */
  public String read() {
    meters.refresh();
    // The conventions forbid this suffix for a gauge, but dashboards for JVMs need the name.
    return registry
        .scrape(CONTENT_TYPE)
        .replace("# TYPE system_cpu_count gauge", "# TYPE system_cpu_count untyped");
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }
}
