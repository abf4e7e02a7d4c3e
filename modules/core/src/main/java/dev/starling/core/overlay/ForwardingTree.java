package dev.starling.core.overlay;

import dev.starling.core.overlay.sending.Fanout;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The place of this node in the tree along which a swarm with partial views forwards all changes.
 *
 * @param neighbors computes its parent and its children, which takes time for every member
 * @param included the connected members that are in the tree. Others receive changes from the
 *     writer
 * @param size the number of nodes in the tree
 */
public record ForwardingTree(Supplier<List<String>> neighbors, Set<String> included, int size)
    implements Fanout.Tree {}
