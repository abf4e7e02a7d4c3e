/** Converts values with Jackson 3, which the program must have as a dependency of its own. */
package dev.starling.swarm.jackson;
