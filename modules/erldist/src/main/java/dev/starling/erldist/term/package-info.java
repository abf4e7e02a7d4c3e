/** Immutable classes for the values of the Erlang language. */
package dev.starling.erldist.term;
