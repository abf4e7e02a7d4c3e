/**
 * Finding the changes that did not arrive. {@code VectorSender} tells members what this node has.
 * If a member has more, {@code MissingChanges} asks for it, and {@code FollowedWriters} chooses who
 * forwards the changes of a writer that does not deliver them. Between leaves and bases, {@code
 * Suppliers} and {@code OverdueChanges} take their places.
 *
 * <p>Invariant: a request stays open until this node has what the member reported, or their
 * connection ends. So no single message has to arrive.
 */
@NullMarked
package dev.starling.core.overlay.repair;

import org.jspecify.annotations.NullMarked;
