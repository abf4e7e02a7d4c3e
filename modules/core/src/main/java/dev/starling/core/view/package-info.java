/** Partial views: each node of a large swarm knows all members, but connects to only a few. */
@NullMarked
package dev.starling.core.view;

import org.jspecify.annotations.NullMarked;
