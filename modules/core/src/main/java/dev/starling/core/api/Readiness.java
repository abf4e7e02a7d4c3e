package dev.starling.core.api;

import java.util.List;

/**
 * Whether a node is ready. A ready node has the data of the swarm, and can vote or take over a
 * vote, so an orchestrator may stop another instance.
 *
 * @param waitingFor what the node lacks, each in one line; empty if it is ready
 */
public record Readiness(List<String> waitingFor) {
  /** The readiness of a node that lacks nothing. */
  public static final Readiness READY = new Readiness(List.of());

  public Readiness {
    waitingFor = List.copyOf(waitingFor);
  }

  /** Returns whether the node lacks nothing. */
  public boolean isReady() {
    return waitingFor.isEmpty();
  }
}
