/**
 * Retiring old incarnations, so that version vectors do not grow with each restart. {@code
 * IncarnationRetirement} decides when. {@code Incarnations} carries that out, adopts the decisions
 * of members, and keeps this node above its retired incarnations.
 *
 * <p>Invariant: a node retires an incarnation on its own only after all members have twice reported
 * the same changes of it as this node has, and while {@code Gaps} knows of no more on an absent
 * node.
 */
@NullMarked
package dev.starling.core.overlay.retirement;

import org.jspecify.annotations.NullMarked;
