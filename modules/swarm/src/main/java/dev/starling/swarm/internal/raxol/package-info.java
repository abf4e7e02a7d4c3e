/** The processes and the shared state that nodes with Raxol expect. */
@NullMarked
package dev.starling.swarm.internal.raxol;

import org.jspecify.annotations.NullMarked;
