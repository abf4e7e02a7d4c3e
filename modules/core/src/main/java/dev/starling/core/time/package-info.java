/**
 * The one source of the date for timestamps, times to live, leases and stored messages, and an
 * {@code Alarm} for deadlines.
 */
package dev.starling.core.time;
