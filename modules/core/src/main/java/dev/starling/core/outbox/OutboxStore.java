package dev.starling.core.outbox;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disk of an outbox. No method blocks. Changes become durable in the order of the calls. Only
 * {@link #add} can be refused; all others wait until the disk works again. Each callback is a later
 * input of the core. Deliveries and what was handled may wait a few seconds for another sync.
 */
public interface OutboxStore {
  /** Told whether a change is durable. */
  interface Stored {
    /** The refusal is null if it is. */
    void handle(@Nullable OutboxException refusal);
  }

  /**
   * Says how old a series was when the wall clock showed a time.
   *
   * @param originMillis the swarm's date at the age 0; 0 if it is unknown
   * @param confirmed whether other nodes have confirmed that date
   * @param corrected whether the clock was set since a stop whose length is not settled
   * @param inDoubt whether the age may lack a stop that no date can tell
   */
  record ClockMark(
      long series,
      long ageMillis,
      long clockMillis,
      long originMillis,
      boolean confirmed,
      boolean corrected,
      boolean inDoubt) {
    /** Creates a mark without the swarm's date. */
    public ClockMark(long series, long ageMillis, long clockMillis) {
      this(series, ageMillis, clockMillis, 0, false, false, false);
    }
  }

  /**
   * What earlier processes have stored.
   *
   * @param pending in the order in which they were accepted
   * @param left those of them that may have left
   * @param clocks by series
   */
  record Kept(
      List<Letter> pending,
      Set<LetterId> left,
      Map<Long, ClockMark> clocks,
      List<Handled> handled) {
    public static final Kept NOTHING = new Kept(List.of(), Set.of(), Map.of(), List.of());
  }

  /** Stores a new message together with its key, if it has one. */
  void add(Letter letter, Value body, @Nullable LetterKey key, ClockMark clock, Stored done);

  /**
   * Says that the receiver of the next {@link #add} is ready, so that its sync can also note that
   * the message may leave.
   */
  void expectDeparture();

  /**
   * Notes that messages may leave, and then reads their bodies. Damaged ones are missing.
   *
   * <p>All earlier outcomes are durable by then. A receiver refuses what precedes a message that it
   * has handled, so what another receiver of a pattern has confirmed must not be pending again.
   */
  void take(List<LetterId> ids, Consumer<Map<LetterId, Value>> done);

  /** Stores the outcome of a message, or a more exact one. */
  void end(LetterId id, State state, boolean mayHaveArrived);

  /** Replaces the mark of a series. */
  void note(ClockMark clock);

  /** Replaces what this node has handled of another's series. */
  void note(Handled handled);

  /** Tells whether all changes so far are durable after the next attempt. */
  void sync(Stored done);

  /** Returns whether requests wait for an attempt, or for its end. */
  boolean isBusy();

  /** Returns how many attempts have ended, with or without success. */
  long attempts();
}
