package dev.starling.core.comms;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.value.OverlayLimits;
import org.jspecify.annotations.Nullable;

/** Rejects, drops or queues each message that the application sends. */
final class SendAdmission {
  /** High and normal messages have this part of the limits, whatever waits below them. */
  private static final int RESERVE_DIVISOR = 10;

  private final String self;
  private final CommsConfig config;
  private final OverlayLimits limits;
  private final CommsPeers peers;
  private final MembershipView members;
  private final AwaitedNames awaited;
  private final Inbound inbound;
  private final Relays relays;
  private final Outbound outbound;
  private final Monitoring monitoring;
  private boolean closed;

  SendAdmission(
      String self,
      CommsConfig config,
      CommsPeers peers,
      MembershipView members,
      AwaitedNames awaited,
      Inbound inbound,
      Relays relays,
      Outbound outbound,
      Monitoring monitoring) {
    this.self = self;
    this.config = config;
    this.limits = new OverlayLimits(config.maxMessageBytes(), OverlayLimits.DEFAULT.maxDepth(), 0);
    this.peers = peers;
    this.members = members;
    this.awaited = awaited;
    this.inbound = inbound;
    this.relays = relays;
    this.outbound = outbound;
    this.monitoring = monitoring;
  }

  /** See {@link CommsManager#send}. */
  SendOutcome send(
      Now now, String node, Value body, Priority priority, long lifetimeNanos, Completion last) {
    long bytes;
    try {
      bytes = closed ? 0 : Bodies.checkedSize(body, limits);
    } catch (OverlayException e) {
      return reject(e, last);
    }
    return sendChecked(now, node, body, 1, bytes, priority, lifetimeNanos, false, last);
  }

  /** See {@link CommsManager#receiveFrom}. */
  SendOutcome receiveFrom(Now now, String from, Value body, Priority priority, Completion last) {
    if (closed) {
      return end(null, 1, SendOutcome.rejected(Reason.CLOSED), last);
    }
    long bytes;
    try {
      bytes = Bodies.checkedSize(body, limits);
    } catch (OverlayException e) {
      return reject(e, last);
    }
    return inbound.sendToSelf(now, from, body, bytes, priority, last);
  }

  /** See {@link TopicChannel#send}. */
  SendOutcome sendChecked(
      Now now,
      String node,
      Value body,
      int count,
      long bytes,
      Priority priority,
      long lifetimeNanos,
      boolean topical,
      Completion last) {
    if (closed) {
      return end(null, count, SendOutcome.rejected(Reason.CLOSED), last);
    }
    if (node.equals(self)) {
      return inbound.sendToSelf(now, self, body, bytes, priority, last);
    }
    CommsPeer peer = peers.member(node);
    if (peer == null && priority == Priority.CRITICAL && awaited.contains(node)) {
      peer = peers.absent(node);
    }
    if (peer == null) {
      return end(null, count, SendOutcome.rejected(Reason.UNKNOWN_NODE), last);
    }
    boolean awaitsReturn = topical && !peer.connected && !members.isLive(node);
    if (!hasRoom(peer, priority, count, bytes, topical)
        || (awaitsReturn && !leavesHalfFree(bytes))) {
      outbound.releaseIfIdle(peer);
      return end(peer, count, SendOutcome.rejected(Reason.QUEUE_FULL), last);
    }
    relays.distant().connect(now, node);
    if (!peer.connected
        && peer.via == null
        && !peer.dialing
        && relays.distant().routeTo(node) != null) {
      peer.awaitDial(now.elapsedNanos());
    }
    if (priority.compareTo(Priority.HIGH) > 0
        && !peer.dialing
        && (!peer.connected || !peer.quality().carries(priority))) {
      monitoring.measureAgain(peer.node);
      Reason reason = peer.connected ? Reason.LINK_POOR : Reason.NOT_CONNECTED;
      return end(peer, count, SendOutcome.dropped(reason), last);
    }
    QueuedMessage message =
        new QueuedMessage(
            body, count, bytes, topical, topical ? counted(peer, priority, count, last) : last);
    message.lifetimeNanos = lifetimeNanos;
    message.awaitsReturn = awaitsReturn;
    peer.enqueue(now.elapsedNanos(), message, priority, config);
    outbound.handleQueued(now, peer, priority);
    return message.wasSent ? SendOutcome.SENT : SendOutcome.QUEUED;
  }

  /** Beside the room that all share, a priority has some that lower ones cannot take. */
  private boolean hasRoom(
      CommsPeer peer, Priority priority, int count, long bytes, boolean topical) {
    return priority == Priority.CRITICAL
        ? fits(peer, priority, 1, count, bytes, topical)
        : fits(peer, Priority.LOW, 1, count, bytes, topical)
            || fits(peer, priority, RESERVE_DIVISOR, count, bytes, topical);
  }

  /**
   * Returns whether a part of the limits holds a message, and those down to a priority.
   *
   * <p>Topics send to many nodes at once. They use at most half of the free space for each, so that
   * nodes that do not answer leave room for the others, and for other messages.
   */
  private boolean fits(
      CommsPeer peer, Priority lowest, int divisor, int count, long bytes, boolean topical) {
    long freeBytes = config.maxTotalQueuedBytes() / divisor - peers.queuedBytes().downTo(lowest);
    long peerBytes = peer.queuedBytes.downTo(lowest);
    long ofTopics = peer.queuedTopical.downTo(lowest);
    long queued = topical ? ofTopics : peer.queued.downTo(lowest) - ofTopics;
    return queued + count <= config.maxQueued() / divisor
        && peerBytes + bytes <= config.maxQueuedBytes() / divisor
        && bytes <= freeBytes
        && !(topical && peerBytes > freeBytes / 2);
  }

  /** However many subscribers are absent, the nodes that answer keep half of the space. */
  private boolean leavesHalfFree(long bytes) {
    return peers.queuedBytes().downTo(Priority.CRITICAL) + bytes
        <= config.maxTotalQueuedBytes() / 2;
  }

  private static Completion counted(CommsPeer peer, Priority priority, int count, Completion last) {
    peer.queuedTopical.add(priority, count);
    return outcome -> {
      peer.queuedTopical.add(priority, -count);
      last.complete(outcome);
    };
  }

  /** Rejects all further messages. */
  void close() {
    closed = true;
  }

  boolean isClosed() {
    return closed;
  }

  private SendOutcome reject(OverlayException why, Completion last) {
    boolean tooLarge = why.reason() == OverlayException.Reason.TOO_LARGE;
    return end(null, 1, SendOutcome.rejected(tooLarge ? Reason.TOO_LARGE : Reason.BAD_VALUE), last);
  }

  private SendOutcome end(
      @Nullable CommsPeer peer, int count, SendOutcome outcome, Completion last) {
    if (peer != null) {
      peer.dropped += count;
      peer.row.changed();
    }
    last.complete(outcome);
    return outcome;
  }
}
