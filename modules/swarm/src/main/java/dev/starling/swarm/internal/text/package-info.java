/** Prints data for events, logs and errors. */
@NullMarked
package dev.starling.swarm.internal.text;

import org.jspecify.annotations.NullMarked;
