/** The API of Starling. Start with {@link dev.starling.swarm.Swarm#builder()}. */
package dev.starling.swarm;
