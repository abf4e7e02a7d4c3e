/** Replication of the shared state: deltas, anti-entropy and durable writes. */
@NullMarked
package dev.starling.core.overlay;

import org.jspecify.annotations.NullMarked;
