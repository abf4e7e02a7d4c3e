/** Failure detection: which members are alive, and which nodes to connect to. */
@NullMarked
package dev.starling.core.monitor;

import org.jspecify.annotations.NullMarked;
