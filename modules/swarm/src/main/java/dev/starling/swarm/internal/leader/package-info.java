/** The commander's tasks, fences, stored leases, and the handover of a node that leaves. */
@NullMarked
package dev.starling.swarm.internal.leader;

import org.jspecify.annotations.NullMarked;
