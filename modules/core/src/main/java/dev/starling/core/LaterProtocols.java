package dev.starling.core;

import dev.starling.core.message.Completeness;
import dev.starling.core.port.ElectionView;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.topology.LockKeeper;
import java.util.List;

/**
 * What protocols need of those that are created after them. Each method runs against the order of
 * the layers, so {@code CoreRulesTest} lists who uses it.
 *
 * <p>None of them may be called while the node is being assembled.
 */
final class LaterProtocols {
  private final SwarmCore core;

  LaterProtocols(SwarmCore core) {
    this.core = core;
  }

  /** The monitor and the majority of a write depend on who commands and who votes. */
  ElectionView election() {
    return core.topology();
  }

  /** A node that has announced a lack of processor time gets longer to answer. */
  boolean isSlow(String node) {
    return core.topology().isSlow(node);
  }

  /** Messages prefer the nodes with the role of a relay. */
  boolean isRelay(String node) {
    return core.topology().isRelay(node);
  }

  LockKeeper lockKeeper() {
    return core.locks();
  }

  boolean holdsAnyLock(Now now) {
    return core.locks().holdsAny(now);
  }

  Completeness completeness(Now now) {
    return core.locks().completeness(now);
  }

  List<Long> restoredSeries() {
    return core.outbox().restoredSeries();
  }

  long countPending(List<Long> series) {
    return core.outbox().messagesOf(series).count();
  }

  /** With a partial view, a member without a connection is normal. */
  boolean usesPartialView() {
    return core.view().isActive();
  }

  boolean isViewIncomplete() {
    return core.view().isIncomplete();
  }

  /** Locks need connections to the commander and the voters, which a partial view may lack. */
  void connect(Now now, String node) {
    core.view().connect(now, node);
  }

  void closeUnneeded(Now now, String node) {
    core.sessions().closeUnneeded(now, node);
  }

  /** Stored data and messages must not leave while they may belong to another swarm. */
  boolean isMoveHolding() {
    return core.membership().move.isHolding();
  }

  void decideMove(String base, boolean related) {
    core.membership().move.decide(base, related);
  }

  /** Data or messages have shown that others know a later incarnation of this node. */
  void raiseIncarnation(Now now, long seen) {
    core.membership().incarnation.raiseAbove(now, seen);
  }

  boolean lacksData() {
    return core.lifecycle().lacksData();
  }

  boolean knowsSwarm() {
    return core.lifecycle().knowsSwarm();
  }

  boolean mayServeLeaves() {
    return !core.lifecycle().lacksData() && !core.lifecycle().isLeaving();
  }

  boolean isDiskRefusing(Now now) {
    return core.storage().isRefusing(now);
  }

  /** A snapshot of the journal holds the state of several protocols. */
  StateJournal.Image image() {
    return core.image();
  }
}
