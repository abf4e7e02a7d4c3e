/**
 * Ends real processes in the middle of their work, and counts from their own records what that has
 * cost.
 */
package dev.starling.compat.stops;
