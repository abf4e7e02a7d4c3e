package dev.starling.spring;

import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Readiness;
import dev.starling.swarm.Swarm;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Is out of service while the node is not {@linkplain Swarm#readiness ready}. */
final class QuorumHealthIndicator extends AbstractHealthIndicator {
  private final Swarm swarm;

  QuorumHealthIndicator(Swarm swarm) {
    super("cannot read the quorum");
    this.swarm = swarm;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) {
    QuorumState quorum = swarm.topology().quorum();
    Readiness readiness = swarm.readiness();
    builder
        .status(readiness.isReady() ? "UP" : "OUT_OF_SERVICE")
        .withDetail("needed", quorum.size())
        .withDetail("reachable", quorum.have())
        .withDetail("waitingFor", readiness.waitingFor());
  }
}
