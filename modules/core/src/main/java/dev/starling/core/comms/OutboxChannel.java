package dev.starling.core.comms;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.link.Links;
import dev.starling.core.link.Passing;
import dev.starling.core.link.Source;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.value.OverlayLimits;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages of the outbox over the links and relays of all others. They take turns with
 * messages of high priority, and the receivers behind one link take turns with each other.
 */
public final class OutboxChannel implements Source {
  private final CommsConfig config;
  private final CommsPeers peers;
  private final PeerView connected;
  private final Links links;
  private final Relays relays;
  private final Inbound inbound;
  private final Outbound outbound;
  private final Map<String, Hop> hops = new HashMap<>();
  private Endpoint endpoint = new Endpoint() {};

  /** The outbox, as the channel sees it. */
  public interface Endpoint {
    /** Returns the next message for a node; after null, it must {@link #wake} the channel. */
    default @Nullable StoredMessage poll(Now now, String node, int maxBytes) {
      return null;
    }

    /** A message has come from a node, through the neighbor {@code via}. */
    default void handle(Now now, String from, String via, StoredMessage message) {}
  }

  /** Whether a process reads the messages of an outbox. */
  public enum Support {
    YES,
    NO
  }

  /** The way to the process that has a name now. */
  public record Path(String hop, long creation, Support support) {}

  /** An ordinary critical message that waits for its outcome. */
  public final class Attempt {
    private final CommsPeer peer;
    private final QueuedMessage message;

    private Attempt(CommsPeer peer, QueuedMessage message) {
      this.peer = peer;
      this.message = message;
    }

    /** Lets its deadline begin anew, unless others wait: critical messages expire in order. */
    public void prolong(Now now) {
      if (isAlone()) {
        message.deadlineNanos = now.elapsedNanos() + config.criticalDeadline().toNanos();
      }
    }

    /** It does not leave any more, and expires at once if no other is affected. */
    public void withdraw(Now now) {
      message.deadlineNanos = isAlone() ? now.elapsedNanos() : message.deadlineNanos;
      peer.withdrawn = message;
      peer.dropWithdrawn();
      outbound.wake(peer);
      peer.row.changed();
    }

    private boolean isAlone() {
      return peer.critical.size() + peer.plain.size() == 1;
    }
  }

  /** The receivers that wait for one link. */
  private static final class Hop {
    final Set<String> turns = new LinkedHashSet<>();
    boolean othersFirst;
  }

  OutboxChannel(
      CommsConfig config,
      CommsPeers peers,
      PeerView connected,
      Links links,
      Relays relays,
      Inbound inbound,
      Outbound outbound) {
    this.config = config;
    this.peers = peers;
    this.connected = connected;
    this.links = links;
    this.relays = relays;
    this.inbound = inbound;
    this.outbound = outbound;
  }

  /** Sets who sends and receives the messages. */
  public void serve(Endpoint outbox) {
    endpoint = outbox;
  }

  /** In a large swarm, opens a connection to a member, or keeps that open. */
  public void connect(Now now, String node) {
    if (peers.member(node) != null) {
      relays.distant().connect(now, node);
    }
  }

  /** Returns null if there is no path, or only a silent connection. */
  public @Nullable Path pathTo(String node) {
    CommsPeer peer = peers.get(node);
    String hop = peer == null ? null : peer.nextHop();
    if (peer == null || hop == null || (peer.silent && peer.via == null)) {
      return null;
    }
    Support direct = connected.isGreeted(node) ? Support.YES : Support.NO;
    return new Path(hop, peer.creation, peer.connected ? direct : Support.YES);
  }

  /** Returns whether a node is known to run without Starling. */
  public boolean isBeam(String node) {
    CommsPeer peer = peers.get(node);
    return peer != null && peer.kind == PeerKind.BEAM;
  }

  /** The outbox has something for a node. It is asked after this input, or later. */
  public void wake(Now now, String node, Path path) {
    outbound.sendWritesAhead(now, node);
    hops.computeIfAbsent(path.hop(), none -> new Hop()).turns.add(node);
    links.wake(path.hop(), Lane.HIGH);
  }

  /** Sends at once if there is a path. */
  public void answer(String node, StoredMessage.Answer answer) {
    relays.answer(node, outbound.incarnation(), answer, relays.lastHop(node));
  }

  /** Returns the event for a received message, without reporting it. */
  public SwarmEvent.MessageReceived toEvent(
      Now now, String from, String via, boolean again, Value body, String storedId) {
    return inbound.toEvent(
        now, from, via.equals(from) ? null : via, Priority.CRITICAL, again, body, storedId);
  }

  /** Sends an ordinary critical message to a node with a path. The caller sends one at a time. */
  public Attempt sendPlain(Now now, String node, Value body, boolean again, Completion last) {
    CommsPeer peer = Objects.requireNonNull(peers.get(node));
    Completion ended =
        outcome -> {
          peer.withdrawn = null;
          last.complete(outcome);
        };
    QueuedMessage message = new QueuedMessage(body, 1, OverlayLimits.size(body), false, ended);
    message.again = again;
    return enqueue(now, node, message);
  }

  private Attempt enqueue(Now now, String node, QueuedMessage message) {
    CommsPeer peer = Objects.requireNonNull(peers.get(node));
    peer.enqueue(now.elapsedNanos(), message, Priority.CRITICAL, config);
    outbound.handleQueued(now, peer, Priority.CRITICAL);
    return new Attempt(peer, message);
  }

  void handle(Now now, String from, String via, StoredMessage message) {
    endpoint.handle(now, from, via, message);
  }

  void handleDisconnected(String node) {
    hops.remove(node);
  }

  @Override
  public @Nullable Message poll(Now now, String node, Lane lane, int maxBytes) {
    Hop hop = hops.get(node);
    if (hop == null) {
      return outbound.poll(now, node, lane, maxBytes);
    }
    hop.othersFirst = !hop.othersFirst;
    Message message = hop.othersFirst ? outbound.poll(now, node, lane, maxBytes) : null;
    message = message == null ? pollOutbox(now, node, hop, maxBytes) : message;
    return message == null ? outbound.poll(now, node, lane, maxBytes) : message;
  }

  @Override
  public @Nullable Message pollPassing(Now now, String node, Passing turn) {
    return outbound.pollPassing(now, node, turn);
  }

  private @Nullable Message pollOutbox(Now now, String node, Hop hop, int maxBytes) {
    while (!hop.turns.isEmpty()) {
      String to = hop.turns.iterator().next();
      CommsPeer peer = peers.get(to);
      StoredMessage message =
          peer != null && node.equals(peer.nextHop()) ? endpoint.poll(now, to, maxBytes) : null;
      hop.turns.remove(to);
      if (peer != null && message != null) {
        hop.turns.add(to);
        return relays.address(peer, outbound.incarnation(), message, QueuedMessage.NEVER);
      }
    }
    hops.remove(node);
    return null;
  }
}
