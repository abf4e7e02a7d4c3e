package dev.starling.swarm.internal.loop;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.QuorumState;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;

/**
 * A snapshot for other threads. The lease in it is on the monotonic clock, and after a standby the
 * program may read it before the event loop has replaced it.
 *
 * @param commands whether it shows this node as the commander
 */
record PublishedTopology(String self, boolean commands, TopologySnapshot snapshot, Now taken) {
  /** Returns the snapshot, without the command if that has ended during a standby. */
  TopologySnapshot at(Now now) {
    long nanos = taken.nanos() + (now.elapsedNanos() - taken.elapsedNanos());
    if (nanos == now.nanos() || snapshot.commandLeftNanos(nanos) > 0) {
      return snapshot;
    }
    QuorumState quorum = snapshot.quorum(nanos);
    return new TopologySnapshot(
        self,
        new Quorum(quorum.size(), 0),
        null,
        0,
        new long[0],
        snapshot.nodes(nanos),
        quorum.have(),
        quorum.safe(),
        snapshot.voters());
  }
}
