/**
 * The atomic calls of this node.
 *
 * <p><b>Invariant: a call fails with a known outcome only if no leader can have applied it.</b>
 */
@NullMarked
package dev.starling.core.atomic.client;

import org.jspecify.annotations.NullMarked;
