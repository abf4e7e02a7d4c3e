/** Failure detection: which members are alive, and how often to ping them. */
@NullMarked
package dev.starling.core.monitor;

import org.jspecify.annotations.NullMarked;
