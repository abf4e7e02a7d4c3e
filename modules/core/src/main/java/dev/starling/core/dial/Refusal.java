package dev.starling.core.dial;

/**
 * A node that runs, and refuses this one.
 *
 * @param configured whether it is in a fixed list of hosts, so that it is no stranger
 * @param listed whether the hosts, DNS or Kubernetes name it as a member of this node's swarm
 */
public record Refusal(String node, String reason, boolean configured, boolean listed) {}
