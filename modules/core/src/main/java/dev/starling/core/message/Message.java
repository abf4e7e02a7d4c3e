package dev.starling.core.message;

import dev.starling.core.api.Right;
import org.jspecify.annotations.Nullable;

/**
 * A message between Starling nodes.
 *
 * <p>A new type of message is a record in the interface of its protocol. The compiler then demands
 * its check, the right that it needs, and its handler. {@code MessageTypes} in the module {@code
 * swarm} demands its format on the wire, or throws when the first node starts.
 */
public sealed interface Message
    permits SessionMessage,
        OverlayMessage,
        CommsMessage,
        TopologyMessage,
        ViewMessage,
        LabelMessage,
        ProblemMessage,
        RosterMessage,
        JoinMessage,
        FeedMessage,
        LockMessage,
        AtomicMessage,
        LinkMessage {
  /**
   * Returns the feature that the receiver needs; null if every Starling node takes this message.
   */
  default @Nullable Feature feature() {
    return null;
  }

  /** Returns the lowest {@link ProtocolNumber} of a neighbor that is sent this message. */
  default int sinceProtocol() {
    return ProtocolNumber.OLDEST;
  }

  /**
   * Returns the right that the sender needs; null if every member may send this message. Messages
   * of members without it are refused, so the protocol must work without them.
   */
  @Nullable Right right();

  /** Returns the lane in which this message travels. */
  Lane lane();

  /** Checks that each number is plausible, and each value within its limits. */
  void check(MessageCheck check);
}
