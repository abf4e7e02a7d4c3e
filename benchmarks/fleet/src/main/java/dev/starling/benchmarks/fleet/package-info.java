/**
 * The reference fleet: real bases, and light stand-ins for vehicles that speak the real protocol.
 */
@NullMarked
package dev.starling.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
