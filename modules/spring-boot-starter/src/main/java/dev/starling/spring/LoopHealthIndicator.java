package dev.starling.spring;

import dev.starling.core.api.Commander;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Is down while the event loop of the node makes no progress. */
final class LoopHealthIndicator extends AbstractHealthIndicator {
  /** Longer than a pause for garbage collection that a restart would not cure. */
  private static final Duration MAX_STALL = Duration.ofSeconds(10);

  private final Swarm swarm;

  LoopHealthIndicator(Swarm swarm) {
    super("cannot read the state of the node");
    this.swarm = swarm;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) {
    Duration stalled = swarm.stalledFor();
    builder
        .status(stalled.compareTo(MAX_STALL) < 0 ? "UP" : "DOWN")
        .withDetail("node", swarm.self().name())
        .withDetail("members", swarm.topology().nodeCount())
        .withDetail("commander", swarm.topology().commander().map(Commander::node).orElse("none"))
        .withDetail("problems", swarm.problems().size());
    if (!stalled.isZero()) {
      builder.withDetail("stalledForSeconds", stalled.toSeconds());
    }
  }
}
