package dev.starling.core.atomic.client;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.port.Now;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished calls of one key on this node. They share turns, and get them in their order.
 *
 * <p>The leader applies the writes of a turn in order. But a write without a valid turn can meet a
 * conflict, and then decides again, while a later one passes. Two rules keep the order of calls
 * that ask for it: nothing runs while such a write is open, and a call that a later one has
 * overtaken does not decide again.
 */
final class Line {
  /** A turn serves at most so many calls, so that other nodes get theirs. */
  private static final int MAX_WRITES = AtomicMessage.MAX_STEPS;

  private static final Comparator<AtomicCall> OLDEST_FIRST =
      Comparator.comparingLong(call -> call.id);

  final OverlayKey key;
  final Queue<AtomicCall> waiting = new PriorityQueue<>(2, OLDEST_FIRST);
  @Nullable AtomicCall running;
  int calls;

  /** How many of the calls may write. */
  int writers;

  /** The id of the call that came last. */
  long lastCall;

  /** The calls with a higher id wait until a plain write before them has ended. */
  long heldAfter = Long.MAX_VALUE;

  /** Whether an ordered call has been among the calls. */
  boolean ordered;

  /** The calls that run, or whose write has no answer. */
  int open;

  /** Whether the calls that wait must do so until none is open. */
  boolean heldUp;

  /** The id of the latest call that counts, or may. */
  long lastCounted;

  /** Whether it has or awaits a turn at the leader. Without one, only transactions run. */
  boolean placed;

  /** Whether the leader has said that another node has the turn. */
  boolean taken;

  /** Whether this node has paused since it asked, so that the next turn may have ended already. */
  boolean paused;

  long turn;

  /** The number of writes in this turn. */
  int writes;

  long writtenBytes;

  /** The value that the next call of this turn gets. */
  Value.@Nullable Dictionary value;

  /** The last call that is older than the survey before this turn; 0 if the turn may be lost. */
  private long covered;

  private long endNanos;

  /** Whether a transaction has had this turn. Its write may fail, so no update builds on it. */
  private boolean servesOnlyTransactions;

  /** A turn that was asked for before this call may lack a write that was sent without a turn. */
  private long passedId;

  Line(OverlayKey key) {
    this.key = key;
  }

  /** Begins a turn, which serves further calls for at most that time. */
  void begin(Now now, AtomicMessage.Reply grant, long lengthNanos) {
    turn = grant.turn();
    value = grant.value();
    covered = grant.id() < passedId ? 0 : grant.id();
    writes = 0;
    writtenBytes = 0;
    taken = false;
    servesOnlyTransactions = false;
    endNanos = now.nanos() + lengthNanos;
  }

  /**
   * The transaction that runs leaves this value to the next one.
   *
   * @param lastId that of the last call of this node, which may be its write
   */
  void handleTransaction(Value.@Nullable Dictionary after, long lastId) {
    passedId = placed ? passedId : lastId;
    value = after;
    writes++;
    servesOnlyTransactions = true;
  }

  /** The leader may not know this turn any more. */
  void doubtTurn() {
    covered = 0;
    taken = false;
    doubtWrites();
  }

  /** The open writes may meet a conflict. */
  void doubtWrites() {
    heldUp = ordered && open > 0;
  }

  boolean wouldOvertake(AtomicCall call) {
    return ordered && !waiting.isEmpty() && waiting.element().id < call.id;
  }

  boolean isOvertaken(AtomicCall call) {
    return call.mode == AtomicCall.Mode.ORDERED && call.id < lastCounted;
  }

  boolean trustsTurn() {
    return covered != 0;
  }

  /** Returns whether a call waits for nothing but a turn. */
  boolean wantsTurn() {
    return !waiting.isEmpty() && !heldUp && waiting.element().id <= heldAfter;
  }

  /** Returns whether the first call that waits may run in this turn. */
  boolean servesNext(Now now) {
    return wantsTurn()
        && waiting.element().id <= covered
        && (!servesOnlyTransactions || waiting.element().isOfTransaction())
        && writes < MAX_WRITES
        && (writes == 0 || endNanos - now.nanos() > 0);
  }
}
