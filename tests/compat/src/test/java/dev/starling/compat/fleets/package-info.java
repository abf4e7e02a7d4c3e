/**
 * Measures the delays and bytes of simulated fleets from their programs' own records, and compares
 * those of two builds. It uses only released calls of the test kit, so that {@code
 * scripts/released-programs.sh} can run it with the libraries of the sixth and later releases.
 */
package dev.starling.compat.fleets;
