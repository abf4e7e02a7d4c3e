/**
 * The shared data of restricted leaves: the folder {@code base} serves them, {@code leaf} is their
 * own side, and this one has what both use. See {@code
 * docs/internals/protocols/restricted-leaves.md}.
 *
 * <p><b>Invariant: replication does not know of these leaves.</b> A base writes for them with its
 * own dots, and the store of such a leaf never leaves it. What either side must remember is a
 * hidden entry of its store, so it is stored, replicated and lost together with the values that it
 * describes.
 */
@NullMarked
package dev.starling.core.restricted;

import org.jspecify.annotations.NullMarked;
