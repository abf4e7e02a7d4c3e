/** Reads and checks the PEM files of a node, for programs that renew certificates. */
package dev.starling.erldist.tls;
