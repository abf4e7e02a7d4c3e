package dev.starling.spring;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Readiness;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The answer of a health indicator, without the types of a version of Spring Boot. */
record NodeHealth(String status, Map<String, Object> details) {
  static final String LOOP = "starling";
  static final String QUORUM = "starlingQuorum";

  /** A restart cannot bring back a quorum, but it helps a node whose event loop is stalled. */
  static final Map<String, Set<String>> GROUPS =
      Map.of("liveness", Set.of(LOOP), "readiness", Set.of(LOOP, QUORUM));

  /** Longer than a pause for garbage collection that a restart would not cure. */
  private static final Duration MAX_STALL = Duration.ofSeconds(10);

  /** Is down while the event loop of the node makes no progress. */
  static NodeHealth ofLoop(Swarm swarm) {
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

  /** Is out of service while the node is not {@linkplain Swarm#readiness ready}. */
  static NodeHealth ofQuorum(Swarm swarm) {
    QuorumState quorum = swarm.topology().quorum();
    Readiness readiness = swarm.readiness();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("needed", quorum.size());
    details.put("reachable", quorum.have());
    details.put("waitingFor", readiness.waitingFor());
    return new NodeHealth(readiness.isReady() ? "UP" : "OUT_OF_SERVICE", details);
  }
}
