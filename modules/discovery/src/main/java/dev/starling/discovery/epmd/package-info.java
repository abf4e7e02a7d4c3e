/** Discovery by a list of nodes, and by the names registered with the EPMD of this host. */
package dev.starling.discovery.epmd;
