/**
 * What this node offers to BEAM nodes: registered processes and functions that read and change the
 * swarm. {@code docs/internals/protocols/erlang-node.md} lists them.
 */
package dev.starling.swarm.internal.beam;
