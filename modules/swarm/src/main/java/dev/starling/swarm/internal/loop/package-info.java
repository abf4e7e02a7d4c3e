/** Runs the protocol core on the event loop, and publishes its state to other threads. */
@NullMarked
package dev.starling.swarm.internal.loop;

import org.jspecify.annotations.NullMarked;
