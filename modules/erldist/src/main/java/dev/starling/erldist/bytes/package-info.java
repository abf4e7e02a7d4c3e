/** Small helpers: byte order, IP addresses, and bounded queues and maps. Internal to Starling. */
package dev.starling.erldist.bytes;
