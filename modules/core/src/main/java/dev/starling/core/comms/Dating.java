package dev.starling.core.comms;

import dev.starling.core.link.Links;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Dated;
import dev.starling.core.message.CommsMessage.Relayable;
import dev.starling.core.message.CommsMessage.Relayed;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.value.OverlayLimits;
import org.jspecify.annotations.Nullable;

/**
 * Dates messages with a lifetime for each link, and drops those that an outage has made too old.
 */
final class Dating {
  private final Links links;
  private final PeerView peers;
  private long expired;

  Dating(Links links, PeerView peers) {
    this.links = links;
    this.peers = peers;
  }

  /** Returns a message that leaves now with its date, if the neighbor reads that. */
  Relayable date(Now now, String hop, Relayable message, long bytes, long leftMillis) {
    CommsMessage.Ordinary content = Flow.content(message);
    if (content == null || !peers.isGreeted(hop)) {
      return message;
    }
    return new Dated(
        content.priority(),
        message instanceof CommsMessage.Topical,
        links.clockMillis(now),
        Math.max(1, leftMillis) + links.sendingMillis(hop, bytes),
        content.body());
  }

  /** Returns the message without its date; null if it has expired. */
  @Nullable Relayable receive(Now now, String hop, Dated message) {
    return leftMillis(now, hop, message) > 0 ? message.undated() : null;
  }

  /** The same for the payload of a relayed message, whose lifetime may become shorter. */
  @Nullable Relayed receive(Now now, String hop, Relayed message, Dated payload) {
    long leftMillis = leftMillis(now, hop, payload);
    return leftMillis > 0
        ? message.with(payload.undated(), Math.min(leftMillis, message.lifetimeMillis()))
        : null;
  }

  private long leftMillis(Now now, String hop, Dated message) {
    long leftMillis = message.lifetimeMillis() - links.handleDated(now, hop, message.atMillis());
    if (leftMillis <= 0) {
      leftMillis += links.sharingMillis(hop, OverlayLimits.size(message.body()));
      expired += leftMillis > 0 ? 0 : Flow.values(message.topical(), message.body());
    }
    return leftMillis;
  }

  long expired() {
    return expired;
  }
}
