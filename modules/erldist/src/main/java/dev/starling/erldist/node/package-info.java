/**
 * A node of the distribution protocol: processes, names, monitors, links, remote calls, and the
 * services that BEAM nodes expect of a visible node.
 */
package dev.starling.erldist.node;
