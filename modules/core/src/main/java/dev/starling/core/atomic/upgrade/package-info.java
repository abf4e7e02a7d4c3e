/**
 * Lets a swarm upgrade from protocol 2, and roll back to it. Its leaders write results into the
 * maps before a majority has them, and adopt no proposals. This package has their engine, and the
 * switch between that and ballots. Only the switch is used from outside.
 *
 * <p><b>Invariant: a leader of protocol 2 never follows a ballot that has left proposals which
 * count, and no ballot decides while a late write of protocol 2 can arrive.</b>
 */
@NullMarked
package dev.starling.core.atomic.upgrade;

import org.jspecify.annotations.NullMarked;
