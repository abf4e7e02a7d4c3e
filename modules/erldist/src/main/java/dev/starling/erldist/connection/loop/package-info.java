/** The event loop of a node: how it divides its time, and when it polls. */
package dev.starling.erldist.connection.loop;
