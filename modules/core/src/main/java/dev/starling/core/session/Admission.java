package dev.starling.core.session;

import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import org.jspecify.annotations.Nullable;

/**
 * Refuses messages of members that lack the right for them, see {@link Message#right}. What a user
 * of such a member did is counted and reported as a problem. Messages that nodes send by
 * themselves, such as links and forwarded changes, are refused silently.
 */
final class Admission {
  private static final String MAY_NOT_RELAY =
      "it has handed over a message in the name of another node, which is refused here, because the"
          + " rights of this node grant it only \"send-own\"; if it is a trusted relay, grant it \"send\"";

  private static final String KEPT_WRITES =
      "; it keeps the refused writes and removals, and a grant lets all of them take effect: to"
          + " discard them, first let its outbox drain, and restart it with an empty data directory";

  private final PeerView peers;
  private final Problems problems;
  private long refusals;

  Admission(PeerView peers, Problems problems) {
    this.peers = peers;
    this.problems = problems;
  }

  /** Returns how often a member was refused what one of its users did. */
  long refusals() {
    return refusals;
  }

  /** Returns what may be handled of a message; null if nothing. */
  @Nullable Message admitted(Now now, Session session, Message message) {
    Door door = session.door;
    if (door == null || !door.isAtBase()) {
      return admits(now, session, message) ? message : null;
    }
    return session.isGreeted()
            || message instanceof SessionMessage.Hello
            || message instanceof SessionMessage.Refused
        ? door.received(message)
        : null;
  }

  private boolean admits(Now now, Session session, Message message) {
    if (message instanceof TopologyMessage.State state
        && state.role() != Role.OBSERVER
        && !session.rights.contains(Right.LEAD)) {
      refuse(now, session.node(), Right.LEAD);
    }
    String refused = withoutRight(session, message);
    Right used = refused == null ? null : rightUsed(refused, message);
    if (refused != null && used != null) {
      refuse(now, refused, used, message instanceof OverlayMessage.Changes ? KEPT_WRITES : "");
    }
    return refused == null && (session.mayRelay || admitsWithoutRelaying(now, session, message));
  }

  /** Without its links, no route leads through a member. */
  private boolean admitsWithoutRelaying(Now now, Session session, Message message) {
    if (message instanceof CommsMessage.Relayed relayed
        && !relayed.origin().equals(session.node())) {
      refusals++;
      problems.occurred(now, ProblemCause.RIGHTS, session.node(), 1, MAY_NOT_RELAY);
      return false;
    }
    return !(message instanceof CommsMessage.Links
        || message instanceof CommsMessage.LinksDigest
        || message instanceof RosterMessage.Changes);
  }

  /** Returns the node that lacks a right for this message; null if none does. */
  private @Nullable String withoutRight(Session session, Message message) {
    String sender = session.node();
    Right right = message.right();
    if (message instanceof CommsMessage.Relayed relayed && !relayed.origin().equals(sender)) {
      // The origin is what the sender claims.
      if (!session.rights.contains(Right.SEND)) {
        return sender;
      }
      return right == null || peers.takesPartInMessages(relayed.origin()) ? null : relayed.origin();
    }
    return right == null || session.rights.contains(right) ? null : sender;
  }

  /** Returns the right that a user of a node needs for this message; null if no user caused it. */
  private static @Nullable Right rightUsed(String node, Message message) {
    if (message instanceof OverlayMessage.Changes changes) {
      boolean writes =
          changes.delta().spans().stream().anyMatch(span -> span.replica().node().equals(node));
      return writes ? Right.WRITE : null;
    }
    return message instanceof CommsMessage.Relayable || message instanceof CommsMessage.Relayed
        ? message.right()
        : null;
  }

  /** Counts and reports that a node was refused something, here or by a caller. */
  void refuse(Now now, String node, Right right) {
    refuse(now, node, right, "");
  }

  private void refuse(Now now, String node, Right right, String warning) {
    refusals++;
    String refused =
        switch (right) {
          case LEAD -> "it is treated as an observer here, and cannot assign roles";
          case WRITE -> "its changes of the shared state are refused here";
          case SEND -> "messages that it sends or relays are refused here";
          case CALL -> "its calls of functions are refused here";
        };
    problems.occurred(
        now,
        ProblemCause.RIGHTS,
        node,
        1,
        refused
            + ", because the rights of this node do not grant it \""
            + right.text()
            + "\"; "
            + ProblemCause.RIGHTS.advice()
            + warning);
  }
}
