/**
 * Catching up by a snapshot, for a member that lacks too much for deltas. The source goes through
 * one fixed version of its store in the order of hashes. The receiver rebuilds that version from
 * these ranges and from what it holds, and takes from one source at a time.
 *
 * <p>Invariant: a snapshot is merged in one step, when it is complete. After a partial merge, equal
 * vectors could have different stores.
 */
@NullMarked
package dev.starling.core.overlay.catchup;

import org.jspecify.annotations.NullMarked;
