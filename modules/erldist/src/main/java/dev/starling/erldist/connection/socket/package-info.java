/** Options of TCP sockets, and what the kernel knows about them. */
package dev.starling.erldist.connection.socket;
