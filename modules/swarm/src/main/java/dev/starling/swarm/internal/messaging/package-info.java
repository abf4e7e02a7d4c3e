/** Connects nodes, and carries messages between the core, the network and applications. */
@NullMarked
package dev.starling.swarm.internal.messaging;

import org.jspecify.annotations.NullMarked;
