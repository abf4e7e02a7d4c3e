/**
 * A base's side of the feeds of restricted leaves. {@code FeedServer} receives all inputs.
 *
 * <p><b>Invariant: a leaf gets values and confirmations only from a round that is on disk,</b> and
 * only for keys that the rights of this base grant it.
 */
@NullMarked
package dev.starling.core.restricted.base;

import org.jspecify.annotations.NullMarked;
