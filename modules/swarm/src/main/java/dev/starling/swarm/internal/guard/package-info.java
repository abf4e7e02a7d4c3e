/**
 * Finds the leases under which a thread writes shared data.
 *
 * <p>A {@link dev.starling.swarm.internal.guard.LeaseScope} names a lease for a block of code. All
 * other rules are in {@link dev.starling.swarm.internal.guard.ThreadRecord}. Monitors are taken in
 * this order: a lease, the {@code ThreadGuards} of its node, one record.
 */
@NullMarked
package dev.starling.swarm.internal.guard;

import org.jspecify.annotations.NullMarked;
