package dev.starling.core.dial;

/**
 * A node that runs, and refuses this one.
 *
 * @param configured whether it is in a fixed list of hosts, so that it is no stranger
 */
public record Refusal(String node, String reason, boolean configured) {}
