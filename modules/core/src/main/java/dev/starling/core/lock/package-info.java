/** Named locks: a bounded table of leases that the commander grants. */
@NullMarked
package dev.starling.core.lock;

import org.jspecify.annotations.NullMarked;
