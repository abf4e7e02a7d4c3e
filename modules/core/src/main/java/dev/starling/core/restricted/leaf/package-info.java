/**
 * A restricted leaf's side of its feed. {@code FeedClient} receives all inputs.
 *
 * <p><b>Invariant: a value and the notes that describe it are stored together.</b> So after a power
 * cut, the leaf still knows which writes it must send, and which bases it may believe.
 */
@NullMarked
package dev.starling.core.restricted.leaf;

import org.jspecify.annotations.NullMarked;
