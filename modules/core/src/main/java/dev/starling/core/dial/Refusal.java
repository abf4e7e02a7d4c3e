package dev.starling.core.dial;

/**
 * A node that runs, and refuses this one.
 *
 * @param configured whether it is in a fixed list of hosts, so that it is no stranger
 * @param listed whether a list of members, such as the hosts or DNS, names it
 */
public record Refusal(String node, String reason, boolean configured, boolean listed) {}
