/** The API of named locks. */
@NullMarked
package dev.starling.swarm.internal.lock;

import org.jspecify.annotations.NullMarked;
