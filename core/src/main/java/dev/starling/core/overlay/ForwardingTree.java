package dev.starling.core.overlay;

import java.util.List;
import java.util.Set;

/**
 * The place of this node in the tree along which a swarm with partial views forwards all changes.
 *
 * @param neighbors its parent and its children
 * @param included the connected members that are in the tree. Others receive changes from the
 *     writer
 * @param size the number of nodes in the tree
 */
public record ForwardingTree(List<String> neighbors, Set<String> included, int size) {}
