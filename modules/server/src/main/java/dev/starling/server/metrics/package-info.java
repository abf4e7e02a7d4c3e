/** The metrics of a node, for Micrometer and as Prometheus text. */
@NullMarked
package dev.starling.server.metrics;

import org.jspecify.annotations.NullMarked;
