package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Handled;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import org.jspecify.annotations.Nullable;

/** A record of the outbox's journal. */
sealed interface Change {
  /** All that is known of a message. Only a pending one has a body at its place. */
  record Row(
      Letter letter, State state, boolean mayHaveArrived, Place place, @Nullable LetterKey key)
      implements Change {
    Row with(Status status) {
      Place kept = status.state() == State.PENDING ? place : Place.NONE;
      return new Row(letter, status.state(), status.mayHaveArrived(), kept, key);
    }

    OutboxMessage toMessage() {
      return new OutboxMessage(
          letter.id().toString(),
          letter.to(),
          letter.bytes(),
          letter.acceptedAtMillis(),
          letter.lifetimeMillis(),
          state,
          mayHaveArrived);
    }
  }

  /** A message may leave, or has an outcome. */
  record Status(LetterId id, State state, boolean mayHaveArrived) implements Change {}

  /** The age of a series. */
  record Clock(ClockMark mark) implements Change {}

  /** What this node has handled as a receiver. */
  record Received(Handled handled) implements Change {}

  /** Older outcomes in a snapshot. */
  record Packed(OutcomeBlock block) implements Change {}

  /**
   * Where a body is, and its CRC-32C.
   *
   * @param copy the body itself, if its file was not synced
   */
  @SuppressWarnings("ArrayRecordComponent") // Never changed, and a place is compared with itself.
  record Place(long file, int offset, int length, int checksum, byte @Nullable [] copy) {
    static final Place NONE = new Place(0, 0, 0, 0, null);
  }
}
