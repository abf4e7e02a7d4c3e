/**
 * A swarm under load on slow links, seen through the API that applications use.
 *
 * <p>{@link dev.starling.simulator.links.Paths} knows what the links could carry at best. Every
 * rule compares what happened with that limit, so the same rules hold from 10 kbit/s to 1 Gbit/s.
 * Times are seconds of virtual time.
 */
@NullMarked
package dev.starling.simulator.links;

import org.jspecify.annotations.NullMarked;
