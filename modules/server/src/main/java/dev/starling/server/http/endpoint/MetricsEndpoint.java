package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.LimitCounters;
import dev.starling.server.http.transport.LimitCounters.Limit;
import dev.starling.server.internal.WithoutLeaves;
import dev.starling.server.metrics.PrometheusText;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Serves metrics for Prometheus. They are collected on each request. */
final class MetricsEndpoint implements Endpoint {
  private final NodeHandle node;
  private final LimitCounters limits;

  /**
   * Guards {@link #metrics}, which are created on their first request to keep the start of the node
   * fast.
   */
  private final ReentrantLock lock = new ReentrantLock();

  /** By whether they include the series of single leaves. */
  private final Map<Boolean, PrometheusText> metrics = new HashMap<>();

  MetricsEndpoint(NodeHandle node, LimitCounters limits) {
    this.node = node;
    this.limits = limits;
  }

  @Override
  public String path() {
    return "/metrics";
  }

  @Override
  public List<String> parameters() {
    return List.of(FleetParameters.LEAVES);
  }

  @Override
  public boolean openToLocalUsers() {
    return true;
  }

  @Override
  public String produces() {
    return "text/plain";
  }

  @Override
  public void handle(Exchange exchange) {
    boolean includesLeaves = new FleetParameters(exchange).includesLeaves();
    exchange
        .contentType(PrometheusText.CONTENT_TYPE)
        .result(metrics(node.swarm(), includesLeaves).read());
  }

  private PrometheusText metrics(Swarm swarm, boolean includesLeaves) {
    lock.lock();
    try {
      return metrics.computeIfAbsent(
          includesLeaves,
          all ->
              new PrometheusText(
                  swarm, all ? this::addLimits : new WithoutLeaves(this::addLimits)));
    } finally {
      lock.unlock();
    }
  }

  private void addLimits(MeterRegistry registry) {
    for (Limit limit : Limit.values()) {
      FunctionCounter.builder("starling.http.limit.exceeded", limits, counts -> counts.get(limit))
          .description(
              "HTTP connections that were closed and requests that were refused at a limit")
          .tag("limit", limit.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }
}
