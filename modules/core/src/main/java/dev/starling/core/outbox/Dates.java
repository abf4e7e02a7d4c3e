package dev.starling.core.outbox;

import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.time.SwarmTime;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The swarm's time, and what one receiver adds to it. A receiver may be behind a relay or lack the
 * right to write, so its clock counts only for its own messages.
 */
final class Dates {
  /** For how long a receiver with a later date waits for more nodes to tell theirs. */
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  private final SwarmTime time;
  private final PeerView peers;
  private final String receiver;
  private final boolean firstStart;
  private @Nullable Now told;
  private @Nullable Now contact;

  /**
   * Starts without a contact.
   *
   * @param firstStart whether the data directory is new, so no earlier stop can have cost time
   */
  Dates(SwarmTime time, PeerView peers, String receiver, boolean firstStart) {
    this.time = time;
    this.peers = peers;
    this.receiver = receiver;
    this.firstStart = firstStart;
  }

  /** The receiver is ready for messages. */
  void handleContact(Now now) {
    contact = contact == null ? now : contact;
  }

  void handleReceiverTime(Now now, long epochMillis) {
    told = new Now(now.nanos(), epochMillis, now.elapsedNanos());
  }

  boolean hasContact() {
    return contact != null;
  }

  private OptionalLong receiverMillis(Now now) {
    return told == null || !SwarmTime.isDate(told.epochMillis())
        ? OptionalLong.empty()
        : OptionalLong.of(
            told.epochMillis() + (now.elapsedNanos() - told.elapsedNanos()) / 1_000_000);
  }

  /** Returns this node's clock, or the date of others if it has none. */
  long clockMillis(Now now) {
    long own = now.epochMillis();
    return SwarmTime.isDate(own) ? own : confirmedMillis(now).orElse(othersMillis(now).orElse(own));
  }

  OptionalLong confirmedMillis(Now now) {
    if (time.certainty(now) == SwarmTime.Certainty.CONFIRMED) {
      return OptionalLong.of(time.millis(now));
    }
    OptionalLong theirs = receiverMillis(now);
    if (theirs.isPresent() && SwarmTime.agree(theirs.getAsLong(), now.epochMillis())) {
      return OptionalLong.of(now.epochMillis());
    }
    return peers.isLeaf() && !peers.isLeaf(receiver) ? theirs : OptionalLong.empty();
  }

  /** Returns whether the confirmed time may be the word of one base, or of leaves alone. */
  boolean isDisputable(Now now) {
    return peers.isLeaf() || time.restsOnLeaves(now);
  }

  OptionalLong othersMillis(Now now) {
    OptionalLong members = time.othersMillis(now);
    return members.isPresent() ? members : receiverMillis(now);
  }

  /** Returns whether nothing suggests that this node's clock still lacks the time of a stop. */
  boolean isOwnClockCurrent(Now now) {
    long step = time.ownStepMillis(now);
    return SwarmTime.isDate(now.epochMillis())
        && (SwarmTime.agree(step, 0) ? firstStart : step > 0);
  }

  /** Returns whether messages are about to leave, and nobody else has a date. */
  boolean isOwnClockTheOnlyOne(Now now) {
    return hasContact() && othersMillis(now).isEmpty();
  }

  boolean isReceiverLater(Now now) {
    long lead = receiverMillis(now).orElse(0) - clockMillis(now);
    return lead > 0 && !SwarmTime.agree(lead, 0);
  }

  boolean awaitsMoreClocks(Now now) {
    return contact != null
        && now.nanos() - contact.nanos() < PATIENCE_NANOS
        && isReceiverLater(now);
  }
}
