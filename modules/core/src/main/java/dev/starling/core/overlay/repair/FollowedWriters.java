package dev.starling.core.overlay.repair;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.catchup.SnapshotTransfer;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.sending.Fanout;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Chooses one member to forward the changes of each writer that does not deliver them itself.
 *
 * <p>Only this node knows whether changes are missing or just on their way over a slow link. If the
 * other members guessed, each of them would send a copy over that link.
 */
public final class FollowedWriters {
  /** Changes that should come from elsewhere are requested anyway after none came for this time. */
  static final long PATIENCE_NANOS = 10_000_000_000L;

  /**
   * A connection may be cut long before its member is suspect. Changes are no longer expected over
   * it when they have been missing for the first time, and no byte has arrived for the second.
   */
  private static final long MISSING_NANOS = 1_000_000_000;

  private static final long SILENT_NANOS = 1_500_000_000;

  /** This node has lacked the change after {@code counter} since that time. */
  private record Lack(long counter, long sinceNanos) {}

  private final OverlayReplica replica;
  private final Fanout fanout;
  private final SnapshotTransfer transfer;
  private final OverlayOutput output;
  private final OverlayMembers members;
  private final Map<Replica, SyncPeer> forwarders = new LinkedHashMap<>();
  private final Map<Replica, Lack> lacks = new HashMap<>();

  public FollowedWriters(
      OverlayReplica replica,
      Fanout fanout,
      SnapshotTransfer transfer,
      OverlayOutput output,
      OverlayMembers members) {
    this.fanout = fanout;
    this.transfer = transfer;
    this.replica = replica;
    this.output = output;
    this.members = members;
  }

  /**
   * Returns the replicas whose changes a member has and this node lacks, and that are not expected
   * from anywhere.
   */
  List<Replica> overdue(Now now, SyncPeer peer) {
    List<Replica> overdue = new ArrayList<>();
    if (!members.isReachable(peer.node())) {
      return overdue;
    }
    peer.theirVector()
        .forEachNewerThan(
            replica.vector(),
            (writer, known, upTo) -> {
              Lack lack = lacks.get(writer);
              if (lack == null || lack.counter() != known) {
                lack = new Lack(known, now.nanos());
                lacks.put(writer, lack);
              }
              if (overdue.size() < OverlayMessage.Follow.MAX_REPLICAS
                  && now.nanos() - lack.sinceNanos() >= patienceNanos(writer, peer)) {
                overdue.add(writer);
              }
            });
    return overdue;
  }

  /** Returns how long changes of a writer may be missing before this node asks that member. */
  private long patienceNanos(Replica writer, SyncPeer asked) {
    SyncPeer forwarder = forwarders.get(writer);
    if (forwarder != null) {
      if (!members.isReachable(forwarder.node())) {
        return 0;
      }
      // A large transfer can keep any forwarder from delivering.
      long otherwise = transfer.isBusy() ? Long.MAX_VALUE : PATIENCE_NANOS;
      return isCut(forwarder.node(), asked) ? MISSING_NANOS : otherwise;
    }
    if (fanout.hasTree() || (transfer.isBusy() && !transfer.isSource(asked.node()))) {
      return PATIENCE_NANOS;
    }
    if (!deliversItself(writer)) {
      return 0;
    }
    // A writer with many members counts on a tree of them, to which this node has no links.
    String home = LeaderWriters.homeOf(writer);
    boolean leftOut = fanout.isFlat() && home.equals(asked.node()) && !transfer.isBusy();
    return leftOut || isCut(home, asked) ? MISSING_NANOS : PATIENCE_NANOS;
  }

  /** If both are silent, the link of this node has failed, and another path would not help. */
  private boolean isCut(String sender, SyncPeer other) {
    return isSilent(sender) && !isSilent(other.node());
  }

  private boolean isSilent(String node) {
    return members.silentNanos(node) >= SILENT_NANOS;
  }

  private boolean deliversItself(Replica writer) {
    String home = LeaderWriters.homeOf(writer);
    return !members.isLeaf(home)
        && members.mayWrite(home)
        && members.isReachable(home)
        && (LeaderWriters.includes(writer)
            ? writer.incarnation() >= replica.atomicEntries().appliedBallot()
            : members.incarnationOf(home).equals(OptionalLong.of(writer.incarnation())));
  }

  /** Asks a member to forward the changes of these replicas, in place of others. */
  void follow(Now now, SyncPeer peer, List<Replica> writers) {
    Map<SyncPeer, List<Replica>> released = new LinkedHashMap<>();
    for (Replica writer : writers) {
      lacks.put(writer, new Lack(replica.vector().get(writer), now.nanos()));
      SyncPeer former = forwarders.put(writer, peer);
      if (former != null && former != peer) {
        released.computeIfAbsent(former, none -> new ArrayList<>()).add(writer);
      }
    }
    released.forEach(this::stop);
    output.send(peer.node(), new OverlayMessage.Follow(writers, List.of()));
  }

  private void stop(SyncPeer forwarder, List<Replica> writers) {
    int most = OverlayMessage.Follow.MAX_REPLICAS;
    for (int from = 0; from < writers.size(); from += most) {
      List<Replica> some = writers.subList(from, Math.min(from + most, writers.size()));
      output.send(forwarder.node(), new OverlayMessage.Follow(List.of(), some));
    }
  }

  /** All changes travel along a tree from now on. */
  public void stopAll() {
    Map<SyncPeer, List<Replica>> released = new LinkedHashMap<>();
    forwarders.forEach((writer, former) ->
        released.computeIfAbsent(former, none -> new ArrayList<>()).add(writer));
    forwarders.clear();
    released.forEach(this::stop);
  }

  /** A member has sent a delta. Changes that come their usual way again need no forwarder. */
  public void handleDelta(SyncPeer from, Delta<?, ?> delta) {
    if (forwarders.isEmpty()) {
      return;
    }
    for (Delta.Span span : delta.spans()) {
      SyncPeer forwarder = forwarders.get(span.replica());
      if (forwarder != null
          && forwarder != from
          && !LeaderWriters.homeOf(span.replica()).equals(forwarder.node())
          && !isSilent(LeaderWriters.homeOf(span.replica()))
          && deliversItself(span.replica())) {
        forwarders.remove(span.replica());
        stop(forwarder, List.of(span.replica()));
      }
    }
  }

  /** No member has changes that this node lacks. */
  void handleCaughtUp() {
    if (!lacks.isEmpty()) {
      lacks.clear();
      forwarders.keySet().removeIf(writer -> replica.vector().get(writer) == VersionVector.ALL);
    }
  }

  public void handleDisconnected(SyncPeer peer) {
    forwarders.values().removeIf(forwarder -> forwarder == peer);
  }
}
