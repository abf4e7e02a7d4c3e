package dev.starling.spring.internal.health;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Readiness;
import dev.starling.erldist.callback.Advice;
import dev.starling.spring.internal.settings.AbsentValues;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The answer of a health indicator, without the types of a version of Spring Boot. */
public record NodeHealth(String status, Map<String, Object> details) {
  public static final String LOOP = "starling";
  public static final String QUORUM = "starlingQuorum";
  public static final String ENABLED = "management.health.starling.enabled";
  public static final String NEEDS_MAJORITY = "starling.ready-needs-majority";

  /** A restart cannot bring back a quorum, but it helps a node whose event loop is stalled. */
  static final Map<String, Set<String>> GROUPS =
      Map.of("liveness", Set.of(LOOP), "readiness", Set.of(LOOP, QUORUM));

  /** Longer than a pause for garbage collection that a restart would not cure. */
  private static final Duration MAX_STALL = Duration.ofSeconds(10);

  /** Is down while the event loop of the node makes no progress. */
  public static NodeHealth ofLoop(Swarm swarm) {
    Duration stalled = swarm.stalledFor();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("node", swarm.self().name());
    details.put("members", swarm.topology().nodeCount());
    details.put("commander", swarm.topology().commander().map(Commander::node).orElse("none"));
    details.put("problems", swarm.problems().size());
    if (!stalled.isZero()) {
      details.put("stalledForSeconds", stalled.toSeconds());
    }
    return new NodeHealth(stalled.compareTo(MAX_STALL) < 0 ? "UP" : "DOWN", details);
  }

  /**
   * Is out of service until the node is {@linkplain Swarm#readiness ready}. A majority that is lost
   * later shows in the details only: it is lost on all instances, which can still serve requests.
   */
  public static NodeHealth ofQuorum(Swarm swarm, boolean needsMajority) {
    QuorumState quorum = swarm.topology().quorum();
    Readiness readiness = swarm.readiness();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("needed", quorum.size());
    details.put("reachable", quorum.have());
    details.put("majority", quorum.isMet());
    details.put("missingVoters", swarm.topology().voters().missing());
    details.put("waitingFor", readiness.waitingFor().stream().map(Advice::of).toList());
    boolean serves = readiness.isReady() || (!needsMajority && HostedNode.of(swarm).keepsServing());
    return new NodeHealth(serves ? "UP" : "OUT_OF_SERVICE", details);
  }

  public static boolean needsMajority(Environment environment) {
    BindHandler handler = new AbsentValues(BindHandler.DEFAULT, environment);
    return Binder.get(environment)
        .bind(NEEDS_MAJORITY, Bindable.of(Boolean.class), handler)
        .orElse(false);
  }

  /** Returns whether the application wants the health indicators. */
  public static boolean isEnabled(Environment environment) {
    boolean byDefault =
        environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
    return environment.getProperty(ENABLED, Boolean.class, byDefault);
  }
}
