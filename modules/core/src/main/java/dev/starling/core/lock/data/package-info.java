/**
 * Makes shared data follow a lock, a shard or the command to its next holder, through {@code
 * GrantData}. A release waits until a majority has its holder's data, and the next holder gets them
 * from there with a survey. The package {@code quorum} does both.
 *
 * <p>Invariant: a holder of a lease that carries data begins only when its node has all that
 * earlier holders have secured, and all that a majority had acknowledged before they failed.
 */
@NullMarked
package dev.starling.core.lock.data;

import org.jspecify.annotations.NullMarked;
