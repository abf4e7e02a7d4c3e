package dev.starling.core.overlay;

import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Transfers state that does not fit into one message. This node receives it from one member at a
 * time, and asks others to wait; they get its version vector afterwards. It can send snapshots to
 * several members at once.
 */
final class SnapshotTransfer {
  /** A source that sends nothing for this time is replaced by another one. */
  private static final long STALL_NANOS = 10_000_000_000L;

  /** Maximum number of snapshots that are kept for other members. */
  static final int MAX_SENDERS = 16;

  /**
   * A snapshot is dropped when its receiver has not asked for this time. Until then, it keeps
   * everything in memory that was replaced since.
   */
  static final long MAX_IDLE_NANOS = 60_000_000_000L;

  /**
   * Pause after a store that was too large for the memory of this node. It doubles each time, since
   * the next attempt may transfer as much in vain.
   */
  static final long FIRST_PAUSE_NANOS = 10_000_000_000L;

  static final long LONGEST_PAUSE_NANOS = 300_000_000_000L;

  private final OverlayReplica replica;
  private final RandomGenerator random;
  private final BiConsumer<String, Message> transport;
  private final StateSender states;
  private final Map<String, SnapshotSender> senders = new LinkedHashMap<>();

  /**
   * Members that offered a snapshot or more changes while this node was receiving from another one.
   */
  private final Set<String> postponed = new LinkedHashSet<>();

  private @Nullable String source;
  private long progressNanos;

  /** Whether ranges were requested from the source. A second request would restart the transfer. */
  private boolean asked;

  /** Kept if the connection to its source is lost, to resume the transfer later. */
  private @Nullable SnapshotReceiver pull;

  /** Whether this node requests nothing before {@link #resumeNanos}. */
  private boolean paused;

  private long resumeNanos;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /**
   * Sends the version vector of this node to a member.
   *
   * <p>{@code full} is false to send only what is new since the last time.
   */
  interface StateSender {
    void send(Now now, String node, boolean full);
  }

  SnapshotTransfer(
      OverlayReplica replica,
      RandomGenerator random,
      BiConsumer<String, Message> transport,
      StateSender states) {
    this.replica = replica;
    this.random = random;
    this.transport = transport;
    this.states = states;
  }

  boolean isBusy() {
    return source != null || paused;
  }

  /**
   * A member sent changes.
   *
   * @param more whether it has more of them
   * @return whether the sender may continue
   */
  boolean handleBatch(Now now, String from, boolean more) {
    if (more && (source == null || from.equals(source))) {
      source = from;
      progressNanos = now.nanos();
      return true;
    }
    if (more) {
      postponed.add(from);
      return false;
    }
    if (from.equals(source) && !isPulling(from)) {
      finish(now);
    }
    return true;
  }

  private boolean isPulling(String from) {
    SnapshotReceiver current = pull;
    return current != null && current.source.equals(from);
  }

  void handleOffer(Now now, String from) {
    if (paused) {
      return;
    }
    if (source != null && !from.equals(source)) {
      postponed.add(from);
      return;
    }
    if (asked && from.equals(source)) {
      return;
    }
    source = from;
    asked = true;
    progressNanos = now.nanos();
    SnapshotReceiver current = pull;
    if (current == null || !current.source.equals(from)) {
      current = new SnapshotReceiver(from);
      pull = current;
    }
    transport.accept(from, new OverlayMessage.Pull(current.exchange(), current.next()));
  }

  /**
   * Adds a range of a member's store, and merges the store after the last one.
   *
   * @return whether the store of this node has changed
   * @throws StoreLimits.NoMemoryException if there is no memory for the store
   */
  boolean handleRange(Now now, String from, OverlayMessage.Range range) {
    SnapshotReceiver current = pull;
    if (current == null || !from.equals(source) || !isPulling(from)) {
      return false;
    }
    if (!current.take(range, replica.store())) {
      return false;
    }
    progressNanos = now.nanos();
    replica.limits().checkArriving(replica.store(), current.arrivedBytes());
    if (current.next() != 0) {
      transport.accept(from, new OverlayMessage.Pull(current.exchange(), current.next()));
      return false;
    }
    replica.merge(now, current.store());
    pull = null;
    pauseNanos = FIRST_PAUSE_NANOS;
    postponed.add(from);
    finish(now);
    return true;
  }

  /** There is no memory for the store of a member. Requests no store for a while. */
  void handleNoMemory(Now now, String from) {
    paused = true;
    resumeNanos = now.nanos() + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    abandon(now, from);
  }

  /** Stops receiving from a member that sent invalid data. */
  void abandon(Now now, String node) {
    if (isPulling(node)) {
      pull = null;
    }
    if (node.equals(source)) {
      finish(now);
    }
  }

  private void finish(Now now) {
    source = null;
    asked = false;
    List<String> waiting = List.copyOf(postponed);
    postponed.clear();
    for (String node : waiting) {
      states.send(now, node, false);
    }
  }

  void handleDisconnected(Now now, String node) {
    postponed.remove(node);
    SnapshotSender sender = senders.get(node);
    if (sender != null) {
      sender.handleDisconnected();
    }
    if (node.equals(source)) {
      finish(now);
    }
  }

  /**
   * Returns whether there is room for another snapshot, after dropping one whose receiver is
   * disconnected if necessary.
   */
  private boolean makeRoom() {
    if (senders.size() < MAX_SENDERS) {
      return true;
    }
    for (Map.Entry<String, SnapshotSender> sender : senders.entrySet()) {
      if (sender.getValue().isIdle()) {
        senders.remove(sender.getKey());
        return true;
      }
    }
    return false;
  }

  /** A member requests ranges of a snapshot, which {@code send} sends to it. */
  void handlePull(
      Now now, SyncPeer peer, OverlayMessage.Pull asked, Consumer<OverlayMessage.Range> send) {
    SnapshotSender sender = senders.get(peer.node);
    if (sender != null && sender.isOutdated(peer, asked.exchange())) {
      return;
    }
    if (sender == null && !makeRoom()) {
      return; // It will time out and ask again, or ask another member.
    }
    senders.remove(peer.node);
    boolean fresh = sender == null || sender.exchange != asked.exchange();
    if (sender == null || fresh) {
      long exchange = random.nextLong(1, Long.MAX_VALUE);
      sender =
          new SnapshotSender(
              exchange, replica.store(), peer.theirVector, DeltaSender.MAX_BATCH_BYTES);
    }
    senders.put(peer.node, sender);
    sender.pulled(now, peer, fresh ? 0 : asked.next(), send);
  }

  /** Drops the snapshot for a member that has received all of it. */
  void handleState(SyncPeer peer) {
    SnapshotSender sender = senders.get(peer.node);
    if (sender != null && peer.theirVector.covers(sender.vector())) {
      senders.remove(peer.node);
    }
  }

  void advance(Now now) {
    paused &= resumeNanos - now.nanos() > 0;
    senders.values().removeIf(sender -> sender.idleNanos(now) > MAX_IDLE_NANOS);
    String stalled = source;
    if (stalled != null && untilStalledNanos(now) <= 0) {
      postponed.remove(stalled);
      finish(now);
      states.send(now, stalled, false);
    }
  }

  /** Returns the nanoseconds until {@link #advance} is due; {@link Long#MAX_VALUE} if never. */
  long untilNextNanos(Now now) {
    long until = paused ? resumeNanos - now.nanos() : Long.MAX_VALUE;
    return Math.min(until, untilStalledNanos(now));
  }

  private long untilStalledNanos(Now now) {
    return source == null ? Long.MAX_VALUE : STALL_NANOS - (now.nanos() - progressNanos);
  }
}
