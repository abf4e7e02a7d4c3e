/**
 * Atomic calls on the keys of maps: {@code client} sends those of this node, and {@code leader}
 * orders and writes those of all nodes. See {@code docs/internals/protocols/atomic.md}.
 */
@NullMarked
package dev.starling.core.atomic;

import org.jspecify.annotations.NullMarked;
