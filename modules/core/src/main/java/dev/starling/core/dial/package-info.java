/**
 * Whom a node dials, and when. Each dial waits in one queue for a reason, and begins only when one
 * budget admits it. At most one dial for a connection to a node is under way.
 */
@NullMarked
package dev.starling.core.dial;

import org.jspecify.annotations.NullMarked;
