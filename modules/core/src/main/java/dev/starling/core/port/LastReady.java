package dev.starling.core.port;

/**
 * How a node without voters last ran. A join-only node needs this to tell a restart of its swarm
 * from a start without it.
 *
 * @param swarm the name with which it was configured when it was last ready; empty for none
 * @param hadPartners whether it then knew other nodes that could command
 */
public record LastReady(String swarm, boolean hadPartners) {}
