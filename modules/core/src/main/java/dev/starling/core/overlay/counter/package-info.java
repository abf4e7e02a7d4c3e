/**
 * Counters, made of ordinary entries. A counter is the sum of its shares, one for each process that
 * has counted. The shares of a process that has ended are folded into those of an heir, or packed
 * into rows.
 *
 * <p>Invariant: a process adds only to its own share, and neither folding nor packing changes a
 * total.
 */
@NullMarked
package dev.starling.core.overlay.counter;

import org.jspecify.annotations.NullMarked;
