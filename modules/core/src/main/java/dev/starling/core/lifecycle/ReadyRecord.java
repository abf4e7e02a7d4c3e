package dev.starling.core.lifecycle;

import dev.starling.core.port.LastReady;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.session.SwarmMove;
import dev.starling.core.topology.Participation;
import dev.starling.core.topology.TopologyManager;
import java.time.Duration;

/**
 * Keeps {@link LastReady} on disk up to date while this node is ready.
 *
 * <p>A partner counts for an hour after its end. Otherwise the last node to stop would remember
 * that it was alone, and could later start a second swarm behind a partition.
 */
public final class ReadyRecord implements Protocol {
  private static final long ABSENCE_NANOS = Duration.ofHours(1).toNanos();

  private final String swarm;
  private final boolean isLeaf;
  private final Lifecycle lifecycle;
  private final TopologyManager topology;
  private final SwarmMove move;

  private boolean hasPartners;

  /** When this node last knew a partner, or has started. */
  private long partnerNanos;

  private long decisions = -1;

  /** Whether the disk may differ from what this node knows now. */
  private boolean changed = true;

  /**
   * Takes the name with which this node is configured.
   *
   * @param expectsPartners whether it joins others. A leaf or an observer can end its wait while it
   *     is cut off from them, and it must not conclude from that that it is the only node
   */
  public ReadyRecord(
      String swarm,
      boolean isLeaf,
      boolean expectsPartners,
      Lifecycle lifecycle,
      TopologyManager topology,
      SwarmMove move) {
    this.swarm = swarm;
    this.isLeaf = isLeaf;
    this.hasPartners = expectsPartners;
    this.lifecycle = lifecycle;
    this.topology = topology;
    this.move = move;
  }

  /**
   * Needs no timer, since a node that is alone commands, and then decides in each ping interval.
   */
  @Override
  public void settle(Now now) {
    long decided = topology.mandate(now).decisions();
    if (decided == decisions && !changed) {
      return;
    }
    Participation own = topology.participation(now);
    if (decided != decisions) {
      boolean knowsPartner = isLeaf || own.knowsPossibleCommander();
      partnerNanos = knowsPartner || decisions < 0 ? now.nanos() : partnerNanos;
      decisions = decided;
      boolean has = knowsPartner || (hasPartners && now.nanos() - partnerNanos < ABSENCE_NANOS);
      changed |= has != hasPartners;
      hasPartners = has;
    }
    if (changed && own.unready() == null && lifecycle.lacksAtMostVote()) {
      changed = false;
      move.remember(new LastReady(swarm, hasPartners));
    }
  }
}
