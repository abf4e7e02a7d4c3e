/** The one source of the date for timestamps, times to live, leases and stored messages. */
package dev.starling.core.time;
