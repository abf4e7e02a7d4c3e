/** Stores the state of a node in its data directory. */
package dev.starling.swarm.internal.disk;
