/** Maps, sets, counters and the overlay, as applications see them. */
@NullMarked
package dev.starling.swarm.internal.state;

import org.jspecify.annotations.NullMarked;
