/** Measures large stores. */
@NullMarked
package dev.starling.benchmarks.store;

import org.jspecify.annotations.NullMarked;
