package dev.starling.core.atomic.leader;

import dev.starling.core.atomic.leader.Batches.Outcome;
import dev.starling.core.port.Now;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Brings the batches of a ballot to a majority, many at a time, and applies them in their order.
 *
 * <p>A batch is <b>confirmed</b> when a majority has its proposal and the plain writes that it
 * reads or replaces, and all earlier batches are confirmed. So a successor can apply it. After a
 * batch that fails, no later one is applied, since it may build on that one.
 */
final class Pipeline {
  /** Each batch can have a proposal, and so slots in every store. */
  private static final int MAX_BATCHES = 1_024;

  /**
   * For so long, a batch gathers calls while an earlier one waits. Its proposal would not leave
   * sooner anyway, since awaited changes wait as long for the answer to those before.
   */
  private static final long GATHER_NANOS = 2_000_000;

  /** Gets the outcome of a batch. */
  interface Waiter {
    /**
     * The batch has ended.
     *
     * @param secured what a majority has, if it is confirmed
     * @param applied the changes of the ballot up to this batch
     */
    void ended(Now now, Outcome outcome, VersionVector secured, VersionVector applied);
  }

  private static final class Batch {
    final @Nullable Proposal proposal;
    final VersionVector needs;
    final boolean hasVoters;
    final Waiter waiter;
    @Nullable Outcome outcome;
    VersionVector secured = VersionVector.EMPTY;

    Batch(@Nullable Proposal proposal, VersionVector needs, boolean hasVoters, Waiter waiter) {
      this.proposal = proposal;
      this.needs = needs;
      this.hasVoters = hasVoters;
      this.waiter = waiter;
    }
  }

  private final BallotParts parts;
  private final Unapplied unapplied;
  private final Deque<Batch> waiting = new ArrayDeque<>();
  private @Nullable Dot last;
  private boolean failed;
  private long addedNanos;

  Pipeline(BallotParts parts, Unapplied unapplied) {
    this.parts = parts;
    this.unapplied = unapplied;
  }

  boolean hasFailed() {
    return failed;
  }

  boolean isFull() {
    return waiting.size() >= MAX_BATCHES;
  }

  /** Returns for how long the next batch should gather further calls; 0 or less if not at all. */
  long untilNextNanos(Now now) {
    return waiting.isEmpty() ? 0 : addedNanos + GATHER_NANOS - now.nanos();
  }

  private VersionVector applied() {
    return Batches.vectorOf(last);
  }

  /**
   * Adds a batch.
   *
   * @param proposal null if its calls only read
   * @param needs the writes of others that its calls read or replace
   */
  void add(Now now, @Nullable Proposal proposal, VersionVector needs, Waiter waiter) {
    Batch batch = new Batch(proposal, needs, parts.mandate().hasVoters(), waiter);
    waiting.add(batch);
    addedNanos = now.nanos();
    if (proposal != null) {
      parts.store().stageTogether(now, proposal.toItems());
      assert proposal.equals(readBack(proposal)) : "a successor would apply another delta";
    }
    Batches.Waiter inOrder =
        (then, outcome, secured) -> {
          batch.outcome = outcome;
          batch.secured = secured;
          while (!waiting.isEmpty() && waiting.element().outcome != null) {
            end(then, waiting.remove());
          }
        };
    if (batch.hasVoters) {
      parts.batches().propose(now, needs, inOrder);
    } else {
      parts.batches().keep(now, inOrder);
    }
  }

  private @Nullable Proposal readBack(Proposal proposal) {
    var store = parts.store().staged();
    var list = store.write(proposal.toItems().getFirst().key());
    return list == null ? null : Proposal.read(store, list);
  }

  private void end(Now now, Batch batch) {
    failed |= batch.outcome != Outcome.CONFIRMED;
    if (failed) {
      Outcome outcome = batch.outcome == Outcome.NOT_STORED ? Outcome.NOT_STORED : Outcome.UNKNOWN;
      batch.waiter.ended(now, outcome, batch.secured, VersionVector.EMPTY);
      return;
    }
    Proposal proposal = batch.proposal;
    if (proposal != null) {
      assert proposal.previous().upTo() == (last == null ? 0 : last.counter()) : "a gap";
      unapplied.apply(now, proposal);
      last = proposal.last();
    }
    VersionVector applied = applied();
    if (batch.hasVoters) {
      batch.waiter.ended(now, Outcome.CONFIRMED, batch.secured, applied);
      return;
    }
    // A rival's head could void the proposal, so only the stored delta makes the calls count.
    Batches.Waiter answer =
        (then, outcome, secured) -> {
          failed |= outcome != Outcome.CONFIRMED;
          batch.waiter.ended(then, failed ? Outcome.UNKNOWN : outcome, secured, applied);
        };
    if (proposal == null) {
      parts.batches().commit(now, batch.needs.join(applied), answer);
    } else {
      parts.batches().secure(now, batch.needs.join(applied), answer);
    }
  }
}
