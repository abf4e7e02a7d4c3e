package dev.starling.core.session;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.link.LinkPeer;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.LinkWriter.Format;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One connected peer, and what it has announced. */
public final class Session implements LinkPeer {
  final ConnectedPeer peer;

  /** What the peer may do on this node. */
  Set<Right> rights;

  /** Whether it may pass on what other nodes have sent. */
  boolean mayRelay;

  /** Until when a visible peer may take to show its kind, on the clock of {@code Now.nanos}. */
  long joinNanos;

  /** When the handshake began. The peer was running then, but may have ended since. */
  final long handshakeStartNanos;

  PeerKind kind = PeerKind.BEAM;

  /** The protocol number in the peer's hello; 0 before it. */
  int protocol;

  /** The features in the peer's hello. */
  Set<Feature> features = Set.of();

  /** What the peer has announced as a leaf, capped; null for other nodes. */
  @Nullable LeafPace leafPace;

  /** Null unless one of the two ends is restricted. */
  @Nullable Door door;

  boolean leafLink;

  boolean member;

  /** By how much its pace makes it more silent than other peers. */
  long quietNanos;

  Session(ConnectedPeer peer, Rights all, long joinNanos, long handshakeStartNanos) {
    this.peer = peer;
    this.rights = all.of(peer.node());
    this.mayRelay = all.mayRelay(peer.node());
    this.joinNanos = joinNanos;
    this.handshakeStartNanos = handshakeStartNanos;
  }

  @Override
  public String node() {
    return peer.node();
  }

  /** Returns whether the peer may be sent a hello, also a further one when its content changes. */
  boolean takesHello() {
    return peer.takesFirstMessage() || kind == PeerKind.STARLING;
  }

  /** Returns whether the peer has sent a hello on this connection. */
  public boolean isGreeted() {
    return protocol > 0;
  }

  /** Returns whether the peer has announced that feature. */
  public boolean supports(Feature feature) {
    return features.contains(feature);
  }

  /** Returns whether the peer has that right on this node. */
  public boolean may(Right right) {
    return rights.contains(right);
  }

  /** Returns whether this node takes the word of the peer for other nodes. */
  public boolean mayVouch() {
    return mayRelay && may(Right.SEND);
  }

  @Override
  public Format format() {
    return isGreeted() ? Format.BUNDLES : Format.BEAM;
  }

  @Override
  public @Nullable Message readable(Message offered) {
    Message message = door != null ? door.sent(offered) : offered;
    if (message == null || !isGreeted()) {
      return message;
    }
    Feature feature = message.feature();
    if (protocol < message.sinceProtocol() || (feature != null && !supports(feature))) {
      return null;
    }
    if (message instanceof OverlayMessage.Range range) {
      return range.toPacked();
    }
    return message instanceof OverlayMessage.Changes changes ? changes.toPacked() : message;
  }

  @Override
  public boolean isLeafLink() {
    return leafLink;
  }
}
