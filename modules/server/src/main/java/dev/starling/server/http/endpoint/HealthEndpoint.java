package dev.starling.server.http.endpoint;

import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import java.util.Map;

/** Liveness and readiness checks for orchestrators. */
record HealthEndpoint(String path, String status, Runnable check) implements Endpoint {
  /** Liveness: fails if the node is stalled or out of memory, which only a restart can fix. */
  static HealthEndpoint live(NodeHandle node) {
    return new HealthEndpoint("/health/live", "live", node::requireLive);
  }

  /** Readiness: succeeds if an orchestrator may stop another instance. */
  static HealthEndpoint ready(NodeHandle node) {
    return new HealthEndpoint("/health/ready", "ready", node::requireReady);
  }

  @Override
  public boolean open() {
    return true;
  }

  /** HAProxy checks with that method by default, and takes any success for health. */
  @Override
  public void checkOptions() {
    check.run();
  }

  @Override
  public void handle(Exchange exchange) {
    check.run();
    exchange.json(Map.of("status", status));
  }
}
