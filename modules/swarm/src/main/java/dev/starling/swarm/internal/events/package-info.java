/** Delivers events to listeners, on threads other than the event loop. */
@NullMarked
package dev.starling.swarm.internal.events;

import org.jspecify.annotations.NullMarked;
