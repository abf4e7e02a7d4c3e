/** Measures how long a service has no leader. */
@NullMarked
package dev.starling.benchmarks.leader;

import org.jspecify.annotations.NullMarked;
