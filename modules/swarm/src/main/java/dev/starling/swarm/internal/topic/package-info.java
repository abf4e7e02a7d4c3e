/** Connects the publishers and subscribers of topics to the core. */
@NullMarked
package dev.starling.swarm.internal.topic;

import org.jspecify.annotations.NullMarked;
