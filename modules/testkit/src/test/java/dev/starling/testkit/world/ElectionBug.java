package dev.starling.testkit.world;

import dev.starling.core.message.JoinState;
import dev.starling.core.message.Message;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.port.Now;
import java.time.Duration;

/**
 * Bugs that the test kit plants into every node, to show that the checks find them. They change the
 * messages that a node receives and sends, so the nodes still run the production code.
 */
public enum ElectionBug implements Tampering {
  NONE,

  /** A voter that has just started votes at once, as if it had been running for a while. */
  RECOVERY_SKIPPED,

  /** A voter votes for every candidate, even if it has already voted for another one. */
  VOTE_FORGOTTEN,

  /**
   * A commander considers the vote of each connected voter valid, even if its lease has expired.
   */
  LEASE_IGNORED,

  /** The join time of a node changes with the number of its connections. */
  BIRTH_CHANGED;

  private static final long LONGER_THAN_A_LEASE_NANOS = Duration.ofSeconds(10).toNanos();

  @Override
  public Now startOf(Now now) {
    return this == RECOVERY_SKIPPED
        ? new Now(now.nanos() - LONGER_THAN_A_LEASE_NANOS, now.epochMillis())
        : now;
  }

  @Override
  public Message sent(SimulatedProcess from, String to, Message message) {
    if (this == VOTE_FORGOTTEN && message instanceof VoteMessage.Denied refusal) {
      return new VoteMessage.Granted(refusal.term(), refusal.number(), 0, 0, 0);
    } else if (this == LEASE_IGNORED
        && message instanceof VoteMessage.Request claim
        && claim.won()) {
      Message support = new VoteMessage.Granted(claim.term(), claim.number(), 0, 0, 0);
      from.input(
          CoreInput.message(to, support, 0),
          (core, now) -> core.sessions().handleMessage(now, to, support));
    } else if (this == BIRTH_CHANGED
        && message instanceof TopologyMessage.State state
        && state.standing() != JoinState.LONE) {
      return new TopologyMessage.State(
          state.incarnation(),
          state.birth() + from.connectedTo().size(),
          state.standing(),
          state.ageMillis(),
          state.role(),
          state.highest(),
          state.memory(),
          state.token(),
          state.commander(),
          state.path(),
          state.profile(),
          state.waits());
    }
    return message;
  }
}
