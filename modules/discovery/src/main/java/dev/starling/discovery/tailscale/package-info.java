/** Discovery of the machines in a Tailscale network. */
package dev.starling.discovery.tailscale;
