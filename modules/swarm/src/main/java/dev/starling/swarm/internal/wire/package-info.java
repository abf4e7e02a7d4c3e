/** The formats of messages between nodes, and the conversion between values and terms. */
@NullMarked
package dev.starling.swarm.internal.wire;

import org.jspecify.annotations.NullMarked;
