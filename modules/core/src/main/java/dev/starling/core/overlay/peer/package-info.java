/**
 * What all parts of the overlay know about members, and how they reach them. A {@code SyncPeer}
 * lasts for one connection, and holds the changes that a member has reported, has confirmed, and is
 * expected to get. What only one part needs to know about a member is private to that part.
 *
 * <p>Invariant: a change counts as confirmed only after a message of the member has shown it.
 * Sending makes it merely expected.
 */
@NullMarked
package dev.starling.core.overlay.peer;

import org.jspecify.annotations.NullMarked;
