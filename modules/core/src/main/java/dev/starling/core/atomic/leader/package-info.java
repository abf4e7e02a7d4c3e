/**
 * Orders and writes the atomic calls of all nodes.
 *
 * <p><b>Invariant: each confirmed write descends from all earlier confirmed ones, and has a higher
 * timestamp than each write of an earlier term.</b> Turns only prevent conflicts; nothing rests on
 * them.
 */
@NullMarked
package dev.starling.core.atomic.leader;

import org.jspecify.annotations.NullMarked;
