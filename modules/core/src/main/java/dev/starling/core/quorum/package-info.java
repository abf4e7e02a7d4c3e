/**
 * What locks and atomic calls ask of the commander and the voters, through a {@code QuorumClient}.
 * Changes wait in {@code PendingReleases} until the {@code DataQuorum} has them, and {@code
 * Surveys} get them from there, each with a {@code CatchUp}. A node that cannot reach that quorum
 * uses {@code SyncViaLeader}. {@code CommanderLink} carries these requests, and those for locks.
 *
 * <p>Invariant: when a survey is complete, this node has all that a majority had when it began.
 */
@NullMarked
package dev.starling.core.quorum;

import org.jspecify.annotations.NullMarked;
