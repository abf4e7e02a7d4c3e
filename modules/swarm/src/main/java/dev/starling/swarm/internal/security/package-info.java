/** The cookie, the rights of nodes and their certificates. */
@NullMarked
package dev.starling.swarm.internal.security;

import org.jspecify.annotations.NullMarked;
