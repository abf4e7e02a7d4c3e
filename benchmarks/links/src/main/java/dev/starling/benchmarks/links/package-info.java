/**
 * Measures real processes on slow links. Each process has a network namespace whose only way out is
 * a TUN device, and {@link dev.starling.benchmarks.links.Network} carries the packets between these
 * devices at the rate, delay and loss of a link. The kernel's own TCP runs on top.
 *
 * <p>The nodes only obey commands and say what arrives. One process sets the pace and reads the
 * clock, so all contenders get the same work. It also records how late the shaper and the nodes
 * were, and a sample in which they were late counts for no figure.
 */
@NullMarked
package dev.starling.benchmarks.links;

import org.jspecify.annotations.NullMarked;
