package dev.starling.core.atomic.leader;

import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.ProposedWrites;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.port.Now;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Mandate;
import java.util.function.ToLongFunction;

/**
 * What the ballots of one term of the election share.
 *
 * @param alarm has the server run again
 * @param time gives the lowest timestamp for a write
 */
record BallotParts(
    long term,
    Mandate mandate,
    Copies copies,
    StampedWrites store,
    ProposedWrites proposed,
    Batches batches,
    Turns turns,
    Replies replies,
    LeasedWrites leased,
    Alarm alarm,
    ToLongFunction<Now> time) {}
