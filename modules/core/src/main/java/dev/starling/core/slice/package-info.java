/**
 * Collections that keep the steps of the event loop short in a fleet of any size. They follow
 * changes, visit many leaves in slices, and leave the assembly of long lists to their readers.
 *
 * <p>A protocol with a slice left says that it is due at once. The loop then reads its sockets
 * before it goes on, so pings and votes pass in between.
 */
@NullMarked
package dev.starling.core.slice;

import org.jspecify.annotations.NullMarked;
