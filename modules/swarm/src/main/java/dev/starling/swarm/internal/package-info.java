/** Connects the protocol core to the network, to discovery and to listeners. */
package dev.starling.swarm.internal;
