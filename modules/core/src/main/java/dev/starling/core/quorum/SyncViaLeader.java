package dev.starling.core.quorum;

import dev.starling.core.api.Commander;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.NamedWrites;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A request that the commander exchange data with the voters, which this node cannot reach. */
final class SyncViaLeader {
  private final CommanderLink link;
  private final long id;
  private final @Nullable VersionVector writes;
  private long number;
  private long term;
  private long sentNanos;
  private @Nullable VersionVector result;

  /**
   * Sends nothing yet.
   *
   * @param writes those that a majority must have; null for a survey
   */
  SyncViaLeader(CommanderLink link, long id, @Nullable VersionVector writes) {
    this.link = link;
    this.id = id;
    this.writes = writes;
  }

  /** Sends the request, or repeats it if that is due. */
  void ask(Now now, Commander commander) {
    long leaseNanos = link.mandate.leaseNanos();
    if (result == null
        && (term != commander.token().term() || now.nanos() - sentNanos >= leaseNanos / 2)) {
      sentNanos = now.nanos();
      Action action = writes == null ? Action.SURVEY : Action.SECURE;
      term = commander.token().term();
      long millis = Duration.ofNanos(leaseNanos).toMillis();
      // The commander has them all, and without a vector it secures all that it has.
      boolean isLong =
          writes != null
              && writes.size() > NamedWrites.MAX_WRITERS
              && link.securesAll(commander.node());
      link.send(
          now,
          commander,
          new Request(
              term, id, ++number, action, "", "", millis, 0, 0, null, isLong ? null : writes));
    }
  }

  void handleAnswer(Answer answer) {
    NamedWrites named = answer.named();
    if (answer.claim() == id && result == null && named != null) {
      result = named.writes();
    }
  }

  /** Returns what the commander has found or secured; null until it has answered. */
  @Nullable VersionVector result() {
    return result;
  }
}
