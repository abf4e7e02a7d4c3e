/**
 * The replica of this node: its entries, their timestamps, limits and expiry, and the log of recent
 * deltas. Nothing here sends a message. A local write is staged first, and committed when it is on
 * disk. A received one applies at once.
 *
 * <p>Invariant: a delta is applied as a whole, and only after all changes that it depends on.
 */
@NullMarked
package dev.starling.core.overlay.store;

import org.jspecify.annotations.NullMarked;
