package dev.starling.core.overlay.repair;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.store.OverlayReplica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages that contain version vectors. With a long vector, a connection opens in
 * three steps: one end sends an outline, the other answers with its state, and the first with its
 * own.
 */
public final class VectorExchange {
  /** Up to this size, a plain first state is worth the round trip that it saves. */
  private static final int PLAIN_OPENING = 128;

  private static final int MAX_DEFERRED = 64;

  /** After so many regular states have come due, the outline or its answer counts as lost. */
  private static final int MAX_ROUNDS = 5;

  /** A connection on which this node has not sent a state yet. */
  private static final class Opening {
    final List<OverlayMessage.StateRequest> deferred = new ArrayList<>();

    int rounds;
  }

  private final OverlayReplica replica;
  private final OverlayOutput output;
  private final Map<String, AbridgedVectors> connections = new HashMap<>();
  private final Map<String, Opening> openings = new HashMap<>();

  public VectorExchange(OverlayReplica replica, OverlayOutput output) {
    this.replica = replica;
    this.output = output;
  }

  void handleConnected(SyncPeer peer) {
    handleDisconnected(peer.node());
    AbridgedVectors vectors = new AbridgedVectors(replica.node());
    connections.put(peer.node(), vectors);
    if (replica.vector().size() > PLAIN_OPENING) {
      openings.put(peer.node(), new Opening());
      if (outlinesTo(peer)) {
        output.send(peer.node(), vectors.outline(replica.vector()));
      }
    }
  }

  /** The end that is behind should do it, since the other then has all pieces. */
  private boolean outlinesTo(SyncPeer peer) {
    return peer.isLeafLink() ? peer.isBase() : replica.node().compareTo(peer.node()) < 0;
  }

  void handleDisconnected(String node) {
    connections.remove(node);
    openings.remove(node);
  }

  /** Returns whether no state may be sent to a member yet. */
  boolean isOpening(String node) {
    return openings.containsKey(node);
  }

  /**
   * Keeps a request of a member until {@link #open}, if the answer to an outline is on its way. A
   * member that asks in place of sending its outline is a leaf that compares swarms, and will send
   * none.
   */
  boolean defer(SyncPeer peer, OverlayMessage.StateRequest request) {
    Opening opening = openings.get(peer.node());
    return opening != null
        && outlinesTo(peer)
        && opening.deferred.size() < MAX_DEFERRED
        && opening.deferred.add(request);
  }

  /** A regular state is due. Returns whether the first one has waited for too long. */
  boolean countRound(String node) {
    Opening opening = openings.get(node);
    return opening != null && ++opening.rounds > MAX_ROUNDS;
  }

  /** Lets states pass, and returns the requests that were deferred. */
  List<OverlayMessage.StateRequest> open(String node) {
    Opening opening = openings.remove(node);
    return opening == null ? List.of() : opening.deferred;
  }

  void handleOutline(String from, OverlayMessage.Outline outline) {
    AbridgedVectors vectors = connections.get(from);
    if (vectors != null) {
      vectors.handleOutline(outline);
    }
  }

  void handleLost(String from) {
    AbridgedVectors vectors = connections.get(from);
    if (vectors != null) {
      vectors.handleLost();
    }
  }

  void sendState(SyncPeer peer, OverlayMessage.State state) {
    // The receiver of an outline is no leaf, and its answer may only be slow.
    boolean readsAbridged =
        peer.isKnown() || (outlinesTo(peer) && state.vector().size() > PLAIN_OPENING);
    AbridgedVectors vectors = connections.get(peer.node());
    output.send(
        peer.node(),
        vectors == null ? state : vectors.abridge(state, replica.vector(), readsAbridged));
  }

  /** Sends any other message than a state. */
  public void send(String node, OverlayMessage message) {
    output.send(node, abridge(node, message));
  }

  /** Returns the shortest form of such a message, which must be the next one in its lane. */
  public OverlayMessage abridge(String node, OverlayMessage message) {
    AbridgedVectors vectors = connections.get(node);
    return vectors == null ? message : vectors.abridge(message);
  }

  /**
   * Returns a received message with whole vectors. If that fails, asks for a whole state and
   * returns null.
   */
  public @Nullable OverlayMessage restore(String from, OverlayMessage message) {
    AbridgedVectors vectors = connections.get(from);
    if (vectors == null) {
      return message;
    }
    OverlayMessage whole = vectors.restore(message, replica.vector());
    OverlayMessage request = whole == null ? vectors.requestWhole() : null;
    if (request != null) {
      output.send(from, request);
    }
    return whole;
  }
}
