package dev.starling.core.atomic.upgrade;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.leader.Batches;
import dev.starling.core.atomic.leader.Caller;
import dev.starling.core.atomic.leader.Engine;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Ask;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.crdt.Write;
import java.util.Collection;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Writes as a leader of protocol 2 does, in one {@link OwnTerm}. */
final class TermEngine implements Engine {
  private final Parts parts;
  private final StampedWrites store;
  private final EarlierTerms earlier;
  private final TermWriter writer;
  private final OwnTerm own;
  private final BiPredicate<Now, OverlayKey> isNeeded;
  private long settledNanos;
  private boolean draining;

  /** The entry that closes the term, until the disk has taken it. */
  private @Nullable Item closing;

  /**
   * Begins right after a survey.
   *
   * @param memoryNanos for how long a node may return with a write of long ago
   * @param isNeeded gets the key of this term, and says whether it must go on
   */
  TermEngine(Now now, Parts parts, long memoryNanos, BiPredicate<Now, OverlayKey> isNeeded) {
    this.parts = parts;
    this.store = parts.store();
    this.isNeeded = isNeeded;
    this.earlier = new EarlierTerms(parts.copies(), store, parts.batches(), memoryNanos);
    this.writer = new TermWriter(parts, earlier);
    this.own = earlier.begin(now, parts.mandate().leaseNanos());
    this.settledNanos = now.nanos();
  }

  @Override
  public State advance(Now now) {
    if (writer.hasFailed() || earlier.hasRival(own) || !own.writer.equals(store.self())) {
      return State.OUTDATED;
    }
    draining = draining || !isNeeded.test(now, own.key);
    if (draining && !parts.batches().hasUnconfirmed()) {
      stop(now);
      return State.ENDED;
    }
    if (!draining && !own.isOpen()) {
      reserve(now);
    }
    return !draining && own.isOpen() ? State.OPEN : State.WAITING;
  }

  private long time(Now now) {
    return parts.time().applyAsLong(now);
  }

  private void reserve(Now now) {
    Item entry = own.reserve(time(now));
    if (entry != null) {
      store.stage(now, List.of(entry), false);
      parts
          .batches()
          .commit(
              now,
              earlier.changes(),
              (then, outcome, written) -> {
                if (outcome == Batches.Outcome.CONFIRMED) {
                  own.allow(entry.stamp());
                } else {
                  own.reserveAgain();
                }
              });
    }
  }

  /** A leader that only answers reads needs no reservation. */
  @Override
  public boolean mayDecide(Now now, List<Step> steps) {
    boolean writes = steps.stream().anyMatch(step -> step.value() != null);
    if (writes || steps.stream().anyMatch(step -> step.ask() == Ask.WAIT)) {
      reserve(now);
    }
    return !writes || own.mayStamp(time(now));
  }

  @Override
  public void decide(Now now, Caller caller, Step write) {
    if (write.needsBallot()) {
      parts.turns().spoil(write.key());
      var why =
          new OverlayException(OverlayException.Reason.NOT_ALLOWED, AtomicMessage.DURING_UPGRADE);
      parts.replies().turnAway(caller, write, AtomicMessage.Reply.refusing(write, why));
    } else {
      writer.decide(now, own, time(now), caller, write);
    }
  }

  @Override
  public void removeReceipts(Now now, OverlayKey key) {
    writer.removeReceipts(now, own, key);
  }

  @Override
  public void limitReceipts(Now now, Collection<OverlayKey> ofSilent) {
    ofSilent.forEach(key -> removeReceipts(now, key));
  }

  @Override
  public void commit(Now now) {
    writer.commit(now, own);
    long periodNanos = parts.mandate().leaseNanos() / 5;
    if (now.nanos() - settledNanos >= periodNanos) {
      settledNanos = now.nanos();
      earlier.settle(now);
    }
    earlier.update(now);
    if (earlier.isSweeping()) {
      parts.alarm().setWithin(now, 0);
    } else if (earlier.needsCare()) {
      parts.alarm().setWithin(now, settledNanos + periodNanos - now.nanos());
    }
  }

  @Override
  public Value.@Nullable Dictionary valueOf(Now now, OverlayKey key) {
    return writer.valueOf(key);
  }

  @Override
  public void stop(Now now) {
    closing = own.close(earlier.end(now));
    close(now);
  }

  /** Closes the term if that is due. Returns false until that is stored. */
  boolean close(Now now) {
    Item entry = closing;
    if (entry == null) {
      return true;
    }
    // Only its writer can vouch for a term. An entry that is gone was given up by a later leader.
    Write<OverlayKey, Value.Dictionary> staged = store.staged().write(entry.key());
    if (staged == null || !staged.dot().replica().equals(store.self())) {
      closing = null;
    } else if (TermEntry.of(staged).open() && store.refusal(now) == null) {
      store.write(now, entry, false, WriteCallback.IGNORED);
      parts.copies().hurryOwnWrites(now);
    }
    Write<OverlayKey, Value.Dictionary> shown = store.shown(entry.key());
    closing = shown != null && !TermEntry.of(shown).open() ? null : closing;
    return closing == null;
  }
}
