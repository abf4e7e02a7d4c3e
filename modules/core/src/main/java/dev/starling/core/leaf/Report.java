package dev.starling.core.leaf;

import dev.starling.core.comms.Route;
import dev.starling.core.message.RosterEntry;
import java.util.Comparator;

/**
 * An entry that this node believes.
 *
 * @param via the neighbor that has sent it
 * @param links the length of the path through that neighbor
 * @param listedNanos since when that neighbor has listed this process, in any state
 */
record Report(RosterEntry entry, String via, int links, long receivedNanos, long listedNanos) {
  /** Each relay chooses the nearest base, so a message comes closer with each link. */
  static final Comparator<Report> BEST_FIRST =
      Comparator.<Report, RosterEntry.State>comparing(report -> report.entry.state())
          .thenComparingLong(report -> -report.entry.incarnation())
          .thenComparingInt(Report::links);

  Route route() {
    return new Route(
        entry.node(), entry.incarnation(), entry.creation(), via, links, 0, receivedNanos);
  }
}
