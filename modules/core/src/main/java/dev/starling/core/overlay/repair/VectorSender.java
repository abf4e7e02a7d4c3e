package dev.starling.core.overlay.repair;

import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.peer.SyncPeers;
import dev.starling.core.overlay.sending.DeltaSender;
import dev.starling.core.overlay.sending.Fanout;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's version vector to members that may not know it: to a few of them in each sync
 * interval after a change, and to all of them from time to time. That regular state waits for a
 * ping, so that it needs no packet of its own. Leaves and their bases get only the regular one.
 */
public final class VectorSender {
  /** Number of members that receive the version vector per sync interval. */
  static final int STATES_PER_INTERVAL = 4;

  /** A longer vector takes more bytes than its summary and a request together. */
  private static final int SHORT_VECTOR = 8;

  /** A member that follows hears of the changes of one writer once in so many sync intervals. */
  static final int QUIET_INTERVALS = 8;

  /** The regular states of a leaf's link are at least so many of its sync intervals apart. */
  private static final int LEAF_INTERVALS = 10;

  /** The pause of a holder is longer than this, if its lease has ended meanwhile. */
  private static final long SILENT_NANOS = 2_000_000_000;

  /** What one member was told, and is still to be told. */
  private static final class Told {
    /** Replicas whose changes were announced to it lately. It asks for them if it needs them. */
    private final Set<Replica> announcedWriters = new HashSet<>(0);

    /** The version vector of this node that was last sent to it. */
    private VersionVector sentVector = VersionVector.EMPTY;

    /** The same, or a later one of which only a summary was sent. */
    private VersionVector announcedVector = VersionVector.EMPTY;

    /** Whether the complete version vector is due, even if nothing has changed. */
    private boolean stateDue;

    /** Whether it has to be informed about incarnations that were retired here. */
    private boolean newsDue;

    /** For each node, the last retired incarnation of which it is known to have all changes. */
    private VersionVector adoptable = VersionVector.EMPTY;

    /** Whether the regular state is due, and leaves with the next ping. */
    private boolean awaitsPing;

    boolean isOwed() {
      return stateDue || newsDue;
    }
  }

  private final Map<String, Told> toldByNode = new HashMap<>();
  private final Queue<SyncPeer> pinged = new ArrayDeque<>();
  private final OverlayReplica replica;
  private final DeltaSender deltas;
  private final Fanout fanout;
  private final VectorExchange exchange;
  private final SyncPeers peers;
  private final OverlayOutput output;
  private final OverlayMembers members;
  private final long syncNanos;
  private final long antiEntropyNanos;

  /** Whether members may have to receive the version vector; {@link #nextStatesNanos} says when. */
  private boolean statesDue;

  private long nextStatesNanos;
  private long intervals;
  private boolean started;
  private long nextAntiEntropyNanos;
  private long rounds;
  private @Nullable Long toldSilentNanos;

  /** Members that receive changes along the forwarding tree. */
  private Set<String> inTree = Set.of();

  public VectorSender(
      OverlayConfig config,
      OverlayReplica replica,
      SyncPeers peers,
      DeltaSender deltas,
      Fanout fanout,
      VectorExchange exchange,
      OverlayOutput output,
      OverlayMembers members) {
    this.deltas = deltas;
    this.fanout = fanout;
    this.exchange = exchange;
    this.replica = replica;
    this.peers = peers;
    this.output = output;
    this.members = members;
    this.syncNanos = config.syncInterval().toNanos();
    this.antiEntropyNanos = config.antiEntropyInterval().toNanos();
  }

  public void handleConnected(Now now, SyncPeer peer) {
    toldByNode.put(peer.node(), new Told());
    exchange.handleConnected(peer);
    send(now, peer.node(), true);
    if (!started) {
      started = true;
      nextAntiEntropyNanos = now.nanos() + antiEntropyNanos;
    }
  }

  /** Sends the first state if it has waited for the member. */
  public void open(Now now, SyncPeer peer) {
    if (exchange.isOpening(peer.node())) {
      sendComplete(now, peer, 0);
    }
  }

  public void handleOutline(Now now, SyncPeer peer, OverlayMessage.Outline outline) {
    exchange.handleOutline(peer.node(), outline);
    sendComplete(now, peer, 0);
  }

  /** A message of a member was unreadable. The first state may be waiting for it. */
  public void handleLost(Now now, SyncPeer peer) {
    exchange.handleLost(peer.node());
    open(now, peer);
  }

  private void sendComplete(Now now, SyncPeer peer, long survey) {
    List<OverlayMessage.StateRequest> deferred = exchange.open(peer.node());
    send(now, peer.node(), true, survey);
    deferred.forEach(request -> send(now, peer.node(), true, request.survey()));
  }

  /** The member that is gone may have sent its last changes to only some of the others. */
  public void handleDisconnected(String node) {
    toldByNode.remove(node);
    exchange.handleDisconnected(node);
    endQuiet();
  }

  private void endQuiet() {
    toldByNode.values().forEach(told -> told.announcedWriters.clear());
  }

  public void setTree(Fanout.@Nullable Tree tree) {
    inTree = tree == null ? Set.of() : tree.included();
  }

  private Told toldTo(SyncPeer peer) {
    return toldByNode.computeIfAbsent(peer.node(), node -> new Told());
  }

  /** A member has all changes of incarnations that were retired here, and has to hear of that. */
  public void announceRetirement(SyncPeer peer, String node, long through) {
    toldTo(peer).adoptable = toldTo(peer).adoptable.withRetired(node, through);
    toldTo(peer).newsDue = true;
  }

  /** The version vector has changed. */
  public void changed(Now now) {
    if (!statesDue) {
      statesDue = true;
      nextStatesNanos = now.nanos() + syncNanos;
    }
  }

  public void advance(Now now) {
    if (started && now.nanos() - nextAntiEntropyNanos >= 0) {
      nextAntiEntropyNanos = now.nanos() + antiEntropyNanos;
      rounds++;
      peers.all().forEach(this::beginRound);
      statesDue = true;
      nextStatesNanos = now.nanos();
    }
    if (statesDue && now.nanos() - nextStatesNanos >= 0) {
      sendToSome(now);
    }
  }

  private void beginRound(SyncPeer peer) {
    Told told = toldTo(peer);
    long period = Math.max(0, leastGapNanos(peer) - 1) / antiEntropyNanos + 1;
    // The links of leaves take turns, and so do the two ends of each.
    long turn = peer.node().hashCode() - (long) replica.node().hashCode();
    if ((rounds + turn) % period == 0) {
      // If a whole round has passed without a ping, the state goes alone.
      told.stateDue |= told.awaitsPing || !output.pings();
      told.awaitsPing = true;
    }
  }

  private long leastGapNanos(SyncPeer peer) {
    LeafPace pace = members.leafPace(peer.node());
    return pace == null
        ? 0
        : Math.max(LEAF_INTERVALS * peer.syncNanos(), 2 * pace.pingInterval().toNanos());
  }

  /** A ping leaves for a member in this input. */
  public void handlePinging(String node) {
    SyncPeer peer = peers.get(node);
    if (peer != null && toldTo(peer).awaitsPing) {
      pinged.add(peer);
    }
  }

  /** Adds the regular states to the pings of this input. Built earlier, they would be outdated. */
  public void settle(Now now) {
    for (SyncPeer peer = pinged.poll(); peer != null; peer = pinged.poll()) {
      if (peers.get(peer.node()) == peer) {
        Told told = toldTo(peer);
        told.awaitsPing = false;
        told.stateDue = true;
        announce(now, peer);
      }
    }
  }

  public long untilNextNanos(Now now) {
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
    for (SyncPeer peer : peers.all()) {
      boolean checksTree = !toldTo(peer).isOwed() && inTree.contains(peer.node());
      if (output.isCrowded(peer.node()) && !toldTo(peer).isOwed()) {
        // Each write would otherwise cost a packet for each pair of nodes on the channel.
        toldTo(peer).awaitsPing |= isDue(peer);
      } else if (!(checksTree && treeChecked) && isDue(peer)) {
        treeChecked |= checksTree;
        due.add(peer);
        if (due.size() == STATES_PER_INTERVAL) {
          break;
        }
      }
    }
    for (SyncPeer peer : due) {
      announce(now, peer);
      peers.moveToEnd(peer);
    }
    statesDue = !due.isEmpty() || peers.all().stream().anyMatch(this::mayLack);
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
    Told told = toldTo(peer);
    if (exchange.isOpening(peer.node())) {
      told.stateDue = false;
      if (exchange.countRound(peer.node())) {
        open(now, peer);
      }
      return;
    }
    if (peer.isLeafLink()) {
      // A summary would rarely match, since a leaf lags. Without changes, the news are as short.
      told.stateDue = false;
      send(now, peer.node(), false);
      return;
    }
    VersionVector vector = replica.vector();
    if (fanout.isChoosy()) {
      vector.forEachNewerThan(
          told.announcedVector, (writer, after, upTo) -> told.announcedWriters.add(writer));
    }
    if (vector.size() <= SHORT_VECTOR || told.newsDue) {
      send(now, peer.node(), told.stateDue);
      return;
    }
    told.announcedVector = vector;
    told.stateDue = false;
    output.send(
        peer.node(),
        new OverlayMessage.Summary(vector.digest(), replica.store().digest(), now.epochMillis()));
  }

  private boolean isDue(SyncPeer peer) {
    return toldTo(peer).isOwed() || (mayLack(peer) && !isLookedAfter(peer));
  }

  private boolean mayLack(SyncPeer peer) {
    VersionVector vector = replica.vector();
    return peer.isKnown()
        && !peer.isLeafLink()
        && !toldTo(peer).announcedVector.equals(vector)
        && !peer.expectedVector().covers(vector);
  }

  /**
   * Returns whether a member gets each change that it may lack, or has just heard of its writer.
   */
  private boolean isLookedAfter(SyncPeer peer) {
    VersionVector vector = replica.vector();
    if (!fanout.isChoosy() || !peer.expectedVector().coversRetired(vector)) {
      return false;
    }
    Told told = toldTo(peer);
    boolean[] all = {true};
    vector.forEachNewerThan(
        peer.expectedVector().join(told.announcedVector),
        (writer, after, upTo) ->
            all[0] &= told.announcedWriters.contains(writer) || deltas.willSend(peer, writer));
    return all[0];
  }

  /**
   * Sends the version vector to a member.
   *
   * @param full false to send only what is new since the last time
   */
  public void send(Now now, String node, boolean full) {
    send(now, node, full, 0);
  }

  /**
   * A holder is about to remove a key. A silent member may be an earlier holder on a paused
   * machine, and must read the time, which each state has, before it reads the removal.
   */
  public void tellTimeToSilent(Now now) {
    if (toldSilentNanos == null || now.nanos() - toldSilentNanos >= SILENT_NANOS / 4) {
      toldSilentNanos = now.nanos();
      for (String node : peers.keepers()) {
        if (members.silentNanos(node) >= SILENT_NANOS) {
          send(now, node, false, OverlayMessage.State.TO_SILENT);
        }
      }
    }
  }

  /**
   * Requests a state. A leaf or base then sends all that this node seems to lack, so the news go
   * first.
   */
  public void request(Now now, String node, OverlayMessage.StateRequest request) {
    SyncPeer peer = peers.get(node);
    if (peer != null && peer.isLeafLink()) {
      send(now, node, false);
    }
    output.send(node, request);
  }

  /** Answers a request for the complete vector. */
  public void answer(Now now, SyncPeer peer, OverlayMessage.StateRequest request) {
    if (!exchange.defer(peer, request)) {
      sendComplete(now, peer, request.survey());
    }
  }

  private void send(Now now, String node, boolean full, long survey) {
    SyncPeer peer = peers.get(node);
    if (peer == null || exchange.isOpening(node)) {
      return;
    }
    VersionVector vector = replica.vector();
    Told told = toldTo(peer);
    VersionVector news = full ? vector : vector.newerThan(told.sentVector);
    // Any other retirement may cover changes that this node has not reported, as after a merge.
    boolean unadoptable = !peer.theirVector().join(told.adoptable).coversRetired(vector);
    if (peer.theirVector().coversRetired(told.adoptable)) {
      told.adoptable = VersionVector.EMPTY;
    }
    told.sentVector = vector;
    told.announcedVector = vector;
    told.stateDue &= !full;
    told.newsDue = false;
    exchange.sendState(
        peer,
        new OverlayMessage.State(
            full,
            news,
            replica.store().digest(),
            replica.time().millisFor(now, members.isLeaf(node)),
            survey,
            survey == 0 ? Completeness.PARTIAL : members.completeness(now),
            unadoptable));
  }
}
