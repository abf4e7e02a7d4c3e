/** The labels of all members for other threads, and the tags that are built on them. */
@NullMarked
package dev.starling.swarm.internal.label;

import org.jspecify.annotations.NullMarked;
