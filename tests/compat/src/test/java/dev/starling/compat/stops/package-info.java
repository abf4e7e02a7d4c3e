/**
 * Ends real processes in the middle of their work, and counts from their own records what that has
 * cost. It uses only released calls, so that {@code scripts/released-programs.sh} can run it with
 * the libraries of the fourth and later releases.
 */
package dev.starling.compat.stops;
