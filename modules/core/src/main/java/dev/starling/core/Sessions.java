package dev.starling.core;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.ConnectedPeer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The connected peers. A visible peer becomes a member when it sends a hello, when it answers a
 * ping, or one ping interval after it was connected: its kind is known by then. A hidden peer
 * becomes a member only by a hello, since hidden BEAM nodes are tools such as remote shells.
 */
final class Sessions {
  /** One connected peer, and the protocols that it takes part in. */
  static final class Session {
    final ConnectedPeer peer;

    /** What the peer may do on this node. */
    Set<Right> rights;

    /** When a visible peer becomes a member at the latest, on the clock of {@code Now.nanos}. */
    final long joinNanos;

    /** When the handshake began. The peer was running then, but may have ended since. */
    final long handshakeStartNanos;

    PeerKind kind = PeerKind.BEAM;

    /** The features in the peer's hello; null before it. */
    @Nullable Set<Feature> features;

    boolean member;
    boolean sharesOverlay;
    boolean takesComms;
    boolean sharesTopology;

    Session(ConnectedPeer peer, Set<Right> rights, long joinNanos, long handshakeStartNanos) {
      this.peer = peer;
      this.rights = rights;
      this.joinNanos = joinNanos;
      this.handshakeStartNanos = handshakeStartNanos;
    }

    String node() {
      return peer.node();
    }

    /** Returns whether the peer has announced that feature. */
    boolean supports(Feature feature) {
      return features != null && features.contains(feature);
    }

    /** Returns false if the peer has announced its features and lacks the one of that message. */
    boolean understands(Message message) {
      Feature feature = message.feature();
      return feature == null || features == null || supports(feature);
    }

    /** Returns the shortest form of a message that the peer can read. */
    Message shortened(Message message) {
      if (message instanceof OverlayMessage.Range range && supports(Feature.PACKED_RANGES)) {
        return range.toPacked();
      }
      return message instanceof OverlayMessage.Changes changes && supports(Feature.PACKED)
          ? changes.toPacked()
          : message;
    }
  }

  private final Map<String, Session> sessions = new LinkedHashMap<>();

  /** Visible peers that are not members yet, in the order in which they have to join. */
  private final Map<String, Session> pending = new LinkedHashMap<>();

  /** Adds a session. It replaces an earlier one with the same node. */
  void add(Session session) {
    remove(session.node());
    sessions.put(session.node(), session);
    if (session.peer.visible()) {
      pending.put(session.node(), session);
    }
  }

  /** Removes the session with a node. Returns false if there was none. */
  boolean remove(String node) {
    pending.remove(node);
    return sessions.remove(node) != null;
  }

  @Nullable Session get(String node) {
    return sessions.get(node);
  }

  boolean contains(String node) {
    return sessions.containsKey(node);
  }

  /** Returns whether a node is connected and has announced a feature. */
  boolean supports(String node, Feature feature) {
    Session session = sessions.get(node);
    return session != null && session.supports(feature);
  }

  Collection<Session> all() {
    return sessions.values();
  }

  /** Returns the visible peer that has to join next; null if all of them are members. */
  @Nullable Session firstPending() {
    return pending.isEmpty() ? null : pending.values().iterator().next();
  }

  /** The peer of a session became a member. */
  void joined(Session session) {
    session.member = true;
    pending.remove(session.node());
  }
}
