/** Assembles the parts of {@code connection} to an endpoint that dials and accepts nodes. */
package dev.starling.erldist.endpoint;
