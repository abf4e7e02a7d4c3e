package dev.starling.core.topology;

import dev.starling.core.message.TopologyMessage.State;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends the state of this node to the members when it has changed. */
final class StateSender {
  /** Minimum time between two states. */
  private static final long GAP_NANOS = 20_000_000;

  /** Minimum time in a large swarm, if the change is one that members also learn from others. */
  private static final long LONG_GAP_NANOS = 1_000_000_000;

  private final ConnectedMembers members;
  private final ProtocolEffects effects;
  private @Nullable State sent;
  private long sentNanos;

  StateSender(ConnectedMembers members, ProtocolEffects effects) {
    this.members = members;
    this.effects = effects;
  }

  /**
   * Sends the current state if that is due.
   *
   * @return nanoseconds until it is due; {@link Long#MAX_VALUE} if it has been sent
   */
  long update(Now now, State current) {
    State last = sent;
    // Each new member changes the highest birth. Usually it informs all members itself.
    boolean known = last != null && isSameButForHighest(current, last);
    if (last != null) {
      if (known && current.highest() == last.highest()) {
        return Long.MAX_VALUE;
      }
      boolean canWait = members.areMany() && (known || isOnlyAnotherCandidate(current, last));
      long untilNanos = sentNanos + (canWait ? LONG_GAP_NANOS : GAP_NANOS) - now.nanos();
      if (untilNanos > 0) {
        return untilNanos;
      }
    }
    sent = current;
    sentNanos = now.nanos();
    for (String node : known ? members.some() : members.all()) {
      effects.send(node, current);
    }
    return Long.MAX_VALUE;
  }

  /** While a swarm forms, the oldest known node changes many times before one takes command. */
  private static boolean isOnlyAnotherCandidate(State current, State last) {
    return current.token() == null && isSameNode(current, last);
  }

  /** Ignores the age, too, which changes all the time. */
  private static boolean isSameButForHighest(State current, State last) {
    return isSameNode(current, last)
        && Objects.equals(current.token(), last.token())
        && Objects.equals(current.commander(), last.commander())
        && current.path().equals(last.path());
  }

  private static boolean isSameNode(State current, State last) {
    return current.incarnation() == last.incarnation()
        && current.birth() == last.birth()
        && current.standing() == last.standing()
        && current.role() == last.role()
        && current.memory() == last.memory();
  }
}
