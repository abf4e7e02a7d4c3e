/** What the API tells about a released record, beyond its components. */
@NullMarked
package dev.starling.swarm.internal.notes;

import org.jspecify.annotations.NullMarked;
