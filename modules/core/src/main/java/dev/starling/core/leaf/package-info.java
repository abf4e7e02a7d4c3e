/**
 * Tells leaves of the members that they are not connected to, and those members of leaves. Rosters
 * travel as changes, so an idle link carries none. Also tells bases of the problems of their
 * leaves. See {@code docs/internals/protocols/leaves.md}.
 *
 * <p><b>Invariant: no entry keeps itself alive.</b> A leaf sends no roster. A base calls a leaf
 * healthy only for the answers on its own link. Other nodes believe that only from the next node on
 * their path to this base.
 */
@NullMarked
package dev.starling.core.leaf;

import org.jspecify.annotations.NullMarked;
