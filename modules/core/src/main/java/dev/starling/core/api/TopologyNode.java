package dev.starling.core.api;

import java.util.OptionalLong;

/**
 * A node and its role.
 *
 * @param node the full node name
 * @param role its current role
 * @param birth its place in the order in which members joined; lower is earlier. Empty for plain
 *     BEAM nodes, and while it is not known yet
 */
public record TopologyNode(String node, Role role, OptionalLong birth) {}
