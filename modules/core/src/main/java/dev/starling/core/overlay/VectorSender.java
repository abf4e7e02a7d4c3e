package dev.starling.core.overlay;

import dev.starling.core.api.OverlayConfig;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's version vector to members that may not know it: to a few of them in each sync
 * interval after a change, and to all of them from time to time.
 */
final class VectorSender {
  /** Number of members that receive the version vector per sync interval. */
  static final int STATES_PER_INTERVAL = 4;

  /** A longer vector takes more bytes than its summary and a request together. */
  private static final int SHORT_VECTOR = 8;

  /** A member that follows hears of the changes of one writer once in so many sync intervals. */
  static final int QUIET_INTERVALS = 8;

  private final OverlayReplica replica;
  private final DeltaSender deltas;
  private final Fanout fanout;
  private final Map<String, SyncPeer> peers;
  private final TacticalOverlay.Effects effects;
  private final long syncNanos;
  private final long antiEntropyNanos;

  /** Whether members may have to receive the version vector; {@link #nextStatesNanos} says when. */
  private boolean statesDue;

  private long nextStatesNanos;
  private long intervals;
  private boolean started;
  private long nextAntiEntropyNanos;

  /** Members that receive changes along the forwarding tree. */
  private Set<String> inTree = Set.of();

  /**
   * Creates a sender.
   *
   * @param peers the connected members by name. Those that received the version vector last come
   *     last
   */
  VectorSender(
      OverlayConfig config,
      OverlayReplica replica,
      Map<String, SyncPeer> peers,
      DeltaSender deltas,
      Fanout fanout,
      TacticalOverlay.Effects effects) {
    this.deltas = deltas;
    this.fanout = fanout;
    this.replica = replica;
    this.peers = peers;
    this.effects = effects;
    this.syncNanos = config.syncInterval().toNanos();
    this.antiEntropyNanos = config.antiEntropyInterval().toNanos();
  }

  void handleConnected(Now now, String node) {
    send(now, node, true);
    if (!started) {
      started = true;
      nextAntiEntropyNanos = now.nanos() + antiEntropyNanos;
    }
  }

  /** The member that is gone may have sent its last changes to only some of the others. */
  void handleDisconnected() {
    endQuiet();
  }

  private void endQuiet() {
    peers.values().forEach(peer -> peer.announcedWriters.clear());
  }

  void setTree(@Nullable ForwardingTree tree) {
    inTree = tree == null ? Set.of() : tree.included();
  }

  /** The version vector has changed. */
  void changed(Now now) {
    if (!statesDue) {
      statesDue = true;
      nextStatesNanos = now.nanos() + syncNanos;
    }
  }

  void advance(Now now) {
    if (started && now.nanos() - nextAntiEntropyNanos >= 0) {
      nextAntiEntropyNanos = now.nanos() + antiEntropyNanos;
      peers.values().forEach(peer -> peer.stateDue = true);
      statesDue = true;
      nextStatesNanos = now.nanos();
    }
    if (statesDue && now.nanos() - nextStatesNanos >= 0) {
      sendToSome(now);
    }
  }

  long untilNextNanos(Now now) {
    long until = statesDue ? nextStatesNanos - now.nanos() : Long.MAX_VALUE;
    return started ? Math.min(until, nextAntiEntropyNanos - now.nanos()) : until;
  }

  private void sendToSome(Now now) {
    if (++intervals % QUIET_INTERVALS == 0) {
      endQuiet();
    }
    List<SyncPeer> due = new ArrayList<>();
    // The tree has probably delivered the changes, so one of its members per interval is enough.
    boolean treeChecked = false;
    for (SyncPeer peer : peers.values()) {
      boolean checksTree = !peer.stateDue && !peer.newsDue && inTree.contains(peer.node);
      if (!(checksTree && treeChecked) && isDue(peer)) {
        treeChecked |= checksTree;
        due.add(peer);
        if (due.size() == STATES_PER_INTERVAL) {
          break;
        }
      }
    }
    for (SyncPeer peer : due) {
      announce(now, peer);
      peers.remove(peer.node);
      peers.put(peer.node, peer);
    }
    statesDue = !due.isEmpty() || peers.values().stream().anyMatch(this::mayLack);
    if (!statesDue) {
      endQuiet();
    }
    nextStatesNanos = now.nanos() + syncNanos;
  }

  /**
   * Sends the vector, or a summary if it is long. A vector has an entry for each writer, and most
   * members have the same one already.
   */
  private void announce(Now now, SyncPeer peer) {
    VersionVector vector = replica.vector();
    if (isChoosy(peer)) {
      vector.forEachNewerThan(
          peer.announcedVector, (writer, after, upTo) -> peer.announcedWriters.add(writer));
    }
    if (vector.size() <= SHORT_VECTOR || peer.newsDue || !effects.readsSummaries(peer.node)) {
      send(now, peer.node, peer.stateDue);
      return;
    }
    peer.announcedVector = vector;
    peer.stateDue = false;
    effects.send(
        peer.node,
        new OverlayMessage.Summary(vector.digest(), replica.store().digest(), now.epochMillis()));
  }

  private boolean isDue(SyncPeer peer) {
    return peer.stateDue || peer.newsDue || (mayLack(peer) && !isLookedAfter(peer));
  }

  private boolean mayLack(SyncPeer peer) {
    VersionVector vector = replica.vector();
    return peer.known
        && !peer.announcedVector.equals(vector)
        && !peer.expectedVector.covers(vector);
  }

  /** Returns whether a member asks for the changes that it needs, and gets no others. */
  boolean isChoosy(SyncPeer peer) {
    return peer.follows && fanout.isFlat();
  }

  /**
   * Returns whether a member gets each change that it may lack, or has just heard of its writer.
   */
  private boolean isLookedAfter(SyncPeer peer) {
    VersionVector vector = replica.vector();
    if (!isChoosy(peer) || !peer.expectedVector.coversRetired(vector)) {
      return false;
    }
    boolean[] all = {true};
    vector.forEachNewerThan(
        peer.expectedVector.join(peer.announcedVector),
        (writer, after, upTo) ->
            all[0] &= peer.announcedWriters.contains(writer) || deltas.willSend(peer, writer));
    return all[0];
  }

  /**
   * Sends the version vector to a member.
   *
   * @param full false to send only what is new since the last time
   */
  void send(Now now, String node, boolean full) {
    send(now, node, full, 0);
  }

  /** Answers a request for the complete vector. */
  void answer(Now now, String node, OverlayMessage.StateRequest request) {
    send(now, node, true, request.survey());
  }

  private void send(Now now, String node, boolean full, long survey) {
    SyncPeer peer = peers.get(node);
    if (peer == null) {
      return;
    }
    VersionVector vector = replica.vector();
    VersionVector news = full ? vector : vector.newerThan(peer.sentVector);
    peer.sentVector = vector;
    peer.announcedVector = vector;
    peer.stateDue &= !full;
    peer.newsDue = false;
    effects.send(
        node,
        new OverlayMessage.State(
            full,
            news,
            replica.store().digest(),
            now.epochMillis(),
            survey,
            survey == 0 ? Completeness.PARTIAL : effects.completeness(now)));
  }
}
