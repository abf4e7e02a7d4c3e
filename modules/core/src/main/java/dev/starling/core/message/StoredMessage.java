package dev.starling.core.message;

import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The messages between an outbox and one of its receivers. */
public sealed interface StoredMessage extends CommsMessage.Stored {
  /** The most messages of a session that wait for their verdict. */
  int WINDOW = 1_024;

  /** Not the critical lane: a backlog would use up its allowance. */
  @Override
  default Lane lane() {
    return Lane.HIGH;
  }

  @Override
  default @Nullable Right right() {
    return Right.SEND;
  }

  /** What a receiver has done with a message. In all cases, it starts no handler for it later. */
  enum Verdict {
    /** Its handlers have returned. */
    HANDLED,
    /** No handler was given it in this session. */
    SKIPPED,
    /** Neither is certain. */
    UNSURE
  }

  /**
   * Opens a session, or asks for its state. Follows the batches that it asks about.
   *
   * @param session a random number of the sender
   * @param token that of the first answer; 0 before it
   * @param number repeated in the answer
   * @param withdrawn the positions of messages that have ended at the sender
   */
  record Ask(long session, long token, long number, List<Long> withdrawn) implements StoredMessage {
    public Ask {
      withdrawn = List.copyOf(withdrawn);
    }

    @Override
    public void check(MessageCheck check) {
      check.count("ask", number);
      check.range("the length of withdrawn", withdrawn.size(), 0, WINDOW);
    }
  }

  /**
   * Messages with consecutive positions in a session.
   *
   * @param position that of the first item. A session counts from 1
   * @param floor the sender has the verdicts of all lower positions
   * @param series the first part of the ids of all items
   */
  record Batch(long token, long position, long floor, long series, List<Item> items)
      implements StoredMessage {
    public static final int MAX_ITEMS = 64;

    public Batch {
      items = List.copyOf(items);
    }

    /** Returns the size of all bodies. */
    public long bodyBytes() {
      long bytes = 0;
      for (Item item : items) {
        bytes += item.body() == null ? 0 : OverlayLimits.size(item.body());
      }
      return bytes;
    }

    @Override
    public void check(MessageCheck check) {
      check.count("position", position);
      check.range("floor", floor, 0, position);
      check.range("the length of items", items.size(), 1, MAX_ITEMS);
      for (Item item : items) {
        check.count("number", item.number());
        check.count("deadline", item.deadlineMillis());
        if (item.body() != null) {
          check.body(item.body());
        }
      }
    }
  }

  /**
   * One message of a batch.
   *
   * @param number the second part of its id
   * @param deadlineMillis the {@linkplain Answer#ageMillis age} at which its lifetime ends
   * @param again whether it may have arrived in an earlier session
   * @param body null if it has ended, and the sender only wants its verdict
   */
  record Item(long number, long deadlineMillis, boolean again, @Nullable Value body) {}

  /**
   * A message on which the receiver's program keeps failing.
   *
   * @param reason becomes a short line of printable ASCII, since the sender logs and shows it
   */
  record Blocked(long position, String reason) {
    private static final int MAX_CHARACTERS = 200;

    public Blocked {
      reason =
          reason.substring(0, Math.min(reason.length(), MAX_CHARACTERS)).replaceAll("[^ -~]", "?");
    }
  }

  /**
   * The state of a session at the receiver.
   *
   * @param token a random number of the receiver. It changes whenever that state is lost
   * @param ask the highest number of an {@link Ask} that has arrived
   * @param accepted the highest position that has arrived
   * @param concluded all positions up to this one are handled, unless {@code verdicts} has them
   * @param ageMillis of the session, by the receiver's monotonic clock
   * @param clockMillis the receiver's wall clock; for a leaf, the swarm's time if that is confirmed
   */
  record Answer(
      long session,
      long token,
      long ask,
      long accepted,
      long concluded,
      Map<Long, Verdict> verdicts,
      long ageMillis,
      long clockMillis,
      @Nullable Blocked blocked)
      implements StoredMessage {
    public Answer {
      verdicts =
          verdicts.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(verdicts));
    }

    /** Creates the answer of a session in which no message blocks. */
    public Answer(
        long session,
        long token,
        long ask,
        long accepted,
        long concluded,
        Map<Long, Verdict> verdicts,
        long ageMillis,
        long clockMillis) {
      this(session, token, ask, accepted, concluded, verdicts, ageMillis, clockMillis, null);
    }

    @Override
    public void check(MessageCheck check) {
      check.count("ask", ask);
      check.count("accepted", accepted);
      check.range("concluded", concluded, 0, accepted);
      verdicts.keySet().forEach(position -> check.range("verdicts", position, 1, accepted));
      check.range("age", ageMillis, 0, MessageCheck.MARGIN_MILLIS);
      check.clock("clock", clockMillis);
      if (blocked != null) {
        check.range("blocked", blocked.position(), concluded + 1, accepted);
      }
    }

    @Override
    public Lane lane() {
      return Lane.SIGNAL;
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }
}
