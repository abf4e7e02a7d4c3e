package dev.starling.core.comms;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.link.Links;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.port.Now;
import dev.starling.core.value.ValueMemory;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages of topics, over the queues, links and relays of all other messages. It
 * differs from those in that the receiver takes or refuses a message at once.
 */
public final class TopicChannel {
  private final Inbound inbound;
  private final CommsPeers peers;
  private final Links links;
  private final Relays relays;
  private final Outbound outbound;
  private final SendAdmission admission;

  /** By sender. One acknowledgement covers all messages that were read in one turn. */
  private final Map<String, CriticalReceiver> unacknowledged = new LinkedHashMap<>();

  private Receiver receiver = new Receiver() {};

  /** Receives the messages of topics. */
  public interface Receiver {
    /** Returns false to refuse a message. Only the sender of a critical one learns that. */
    default boolean take(String from, @Nullable String via, Priority priority, Value body) {
      return false;
    }

    /** Returns for how much heap publishers may speed up; 0 or less if subscribers lag. */
    default long spareBytes() {
      return 0;
    }

    /** Another node asks or tells which subscriptions it knows. */
    default void handle(Now now, String from, CommsMessage.TopicSync message) {}
  }

  TopicChannel(
      Inbound inbound,
      CommsPeers peers,
      Links links,
      Relays relays,
      Outbound outbound,
      SendAdmission admission) {
    this.inbound = inbound;
    this.peers = peers;
    this.links = links;
    this.relays = relays;
    this.outbound = outbound;
    this.admission = admission;
  }

  /** Sets who receives the messages. */
  public void deliverTo(Receiver topics) {
    receiver = topics;
  }

  /**
   * Sends a body to another node, as {@link CommsManager#send} does.
   *
   * @param count the messages that it stands for in limits and counters
   * @param bytes its size on the wire. The caller has checked it once for all receivers
   */
  public void send(
      Now now,
      String node,
      Value body,
      int count,
      long bytes,
      Priority priority,
      long lifetimeNanos,
      Completion last) {
    admission.sendChecked(now, node, body, count, bytes, priority, lifetimeNanos, true, last);
  }

  /** Sends at once if there is a path, and opens no connection. */
  public void sendUnqueued(String node, CommsMessage.Relayable message) {
    relays.answer(node, outbound.incarnation(), message, relays.lastHop(node));
  }

  /** Sends a small body before all that wait, because this node leaves. */
  public void sendLast(String node, Value body) {
    sendUnqueued(node, new CommsMessage.Topical(new CommsMessage.Ordinary(Priority.HIGH, body)));
  }

  /** Returns whether the link to a node is better than poor, or is about to be opened. */
  public boolean isHealthy(String node) {
    CommsPeer peer = peers.get(node);
    if (peer == null || peer.dialing) {
      return true;
    }
    CommsPeer next = peer.via == null ? peer : peers.get(peer.via);
    return next != null && next.quality().carries(Priority.NORMAL);
  }

  /** Returns the size of a piece on the whole way to a node; 0 if that is not known. */
  public int pieceBytes(String node) {
    CommsPeer peer = peers.get(node);
    return peer == null || peer.via != null ? 0 : links.pieceBytes(node);
  }

  /** Returns whether a critical message could overtake one of that priority that counts as sent. */
  public boolean mayBeOvertaken(String node, Priority priority) {
    CommsPeer peer = peers.get(node);
    return peer != null
        && priority != Priority.CRITICAL
        && (peer.via == null
            ? links.isWriting(node, Lane.of(priority))
            : priority == Priority.HIGH);
  }

  Inbound inbound() {
    return inbound;
  }

  void handleSync(Now now, String from, CommsMessage.TopicSync message) {
    receiver.handle(now, from, message);
  }

  void handle(Now now, String from, @Nullable String via, CommsMessage.Topical topical) {
    CommsMessage.Relayable message = topical.payload();
    if (message instanceof CommsMessage.Ordinary ordinary) {
      receiver.take(from, via, ordinary.priority(), ordinary.body());
    } else if (message instanceof CommsMessage.Critical critical) {
      handleCritical(from, via, critical);
    } else if (message instanceof CommsMessage.CriticalProbe probe) {
      CriticalReceiver session = enter(from, probe.session(), probe.receiver(), probe.floor());
      if (session != null) {
        session.probed(probe.number());
      }
    } else if (message instanceof CommsMessage.CriticalAck ack) {
      CommsPeer peer = peers.get(from);
      if (peer != null) {
        peer.row.changed();
        peer.handleAck(now.elapsedNanos(), peer.topical, ack);
        outbound.pump(now, peer);
      }
    }
  }

  private void handleCritical(String from, @Nullable String via, CommsMessage.Critical critical) {
    boolean firstOfTurn = !unacknowledged.containsKey(from);
    CriticalReceiver session =
        enter(from, critical.session(), critical.receiver(), critical.floor());
    if (session != null) {
      if (firstOfTurn) {
        session.noteSize(ValueMemory.bytes(critical.bodies().get(0)));
      }
      long number = critical.number();
      for (Value body : critical.bodies()) {
        session.handleAtOnce(number++, () -> receiver.take(from, via, Priority.CRITICAL, body));
      }
    }
  }

  /** Returns the state of a session, which is acknowledged soon; null if it has ended. */
  private @Nullable CriticalReceiver enter(String from, long session, long to, long floor) {
    CriticalReceiver state = inbound.receiver(from, session, to, floor, outbound.incarnation());
    if (state != null) {
      unacknowledged.put(from, state);
    }
    return state;
  }

  boolean owesAcks() {
    return !unacknowledged.isEmpty();
  }

  void acknowledge() {
    unacknowledged.forEach((from, state) ->
        sendUnqueued(from, new CommsMessage.Topical(state.ack(receiver.spareBytes()))));
    unacknowledged.clear();
  }
}
