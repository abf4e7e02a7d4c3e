package dev.starling.core.atomic.upgrade;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.leader.Batches;
import dev.starling.core.atomic.leader.Caller;
import dev.starling.core.atomic.leader.Engine;
import dev.starling.core.atomic.leader.Receipts;
import dev.starling.core.atomic.leader.Replies;
import dev.starling.core.atomic.leader.Turns;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Ask;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides writes and applies them to the ordinary map. Those of one input are a batch, which is
 * answered once a majority has it.
 */
final class TermWriter {
  /** A group is one delta, which holds up its connection. */
  private static final long GROUP_BYTES = 32 << 10;

  /**
   * A write whose answer waits for the batch.
   *
   * @param applies whether it changes its key in this batch
   */
  private record Accepted(
      Caller caller, Step step, Result result, boolean applies, List<Item> items) {}

  private final StampedWrites store;
  private final EarlierTerms earlier;
  private final Turns turns;
  private final Batches batches;
  private final Replies replies;

  /** Writes of different keys that are not staged yet. */
  private final Map<OverlayKey, Accepted> group = new LinkedHashMap<>();

  private final Map<OverlayKey, Receipts> receipts = new HashMap<>();
  private long groupBytes;
  private boolean failed;
  private List<Accepted> batch = new ArrayList<>();

  /** The writes of other nodes that the batch has read. */
  private VersionVector read = VersionVector.EMPTY;

  TermWriter(Engine.Parts parts, EarlierTerms earlier) {
    this.store = parts.store();
    this.earlier = earlier;
    this.turns = parts.turns();
    this.batches = parts.batches();
    this.replies = parts.replies();
  }

  /** Returns the value of a key. All writes so far must be {@linkplain #commit committed}. */
  Value.@Nullable Dictionary valueOf(OverlayKey key) {
    return Turns.valueOf(earlier.present(key));
  }

  /**
   * Decides a write.
   *
   * @param time that of the swarm, at which the term {@linkplain OwnTerm#mayStamp may stamp}
   */
  void decide(Now now, OwnTerm term, long time, Caller caller, Step step) {
    if (group.containsKey(step.key()) || groupBytes >= GROUP_BYTES) {
      stage(now, term);
    }
    boolean hasTwin = caller.mayHaveTwin(step);
    if (hasTwin) {
      inherit(term, caller);
    }
    Write<OverlayKey, Value.Dictionary> present = earlier.present(step.key());
    try {
      if (hasTwin && receiptsOf(caller).has(step.id())) {
        accept(new Accepted(caller, step, Result.DONE, false, List.of()));
      } else if (hasTwin && receiptsOf(caller).isUnsure(step.id())) {
        replies.end(caller, Reply.to(step, Result.UNKNOWN));
      } else if (turns.allows(caller, step, present)) {
        Value.Dictionary value = step.value();
        List<Item> items =
            value == null
                ? keep(now, term, step.key(), present, false)
                : change(now, term, time, step, present, value, hasTwin);
        accept(new Accepted(caller, step, Result.DONE, value != null, items));
        turns.handleWritten(now, caller, step);
      } else if (step.ask() == Ask.WRITE) {
        replies.add(caller, Reply.to(step, Result.AGAIN));
      } else if (hasTwin) {
        // It has failed only when its twin at the earlier leader cannot count any more.
        List<Item> items = keep(now, term, step.key(), present, true);
        accept(new Accepted(caller, step, Result.CONFLICT, false, items));
      } else {
        replies.end(caller, Reply.to(step, Result.CONFLICT));
      }
    } catch (OverlayException full) {
      refuse(caller, step, full);
    }
  }

  private Receipts receiptsOf(Caller caller) {
    Receipts own =
        receipts.compute(
            caller.receiptsKey,
            (key, known) ->
                known != null && known.session == caller.session
                    ? known
                    : new Receipts(caller.session));
    own.forgetBefore(caller.oldest);
    return own;
  }

  /**
   * Takes over the receipts of earlier terms. A write counts only if the last term has made it, and
   * this one has begun with it. Otherwise a term may have changed the key without seeing it.
   */
  private void inherit(OwnTerm term, Caller caller) {
    for (Write<OverlayKey, Value.Dictionary> write : store.staged().writes(caller.receiptsKey)) {
      boolean before = term.inherited.contains(write.dot());
      if (before || !write.dot().replica().equals(term.writer)) {
        receiptsOf(caller).inherit(write, epoch -> before && epoch == term.epoch - 1);
      }
    }
  }

  void removeReceipts(Now now, OwnTerm term, OverlayKey key) {
    commit(now, term);
    receipts.remove(key);
    if (store.staged().get(key) != null) {
      store.write(now, Item.removal(key, 0), false, WriteCallback.IGNORED);
    }
  }

  private List<Item> change(
      Now now,
      OwnTerm term,
      long time,
      Step step,
      @Nullable Write<OverlayKey, Value.Dictionary> present,
      Value.Dictionary value,
      boolean hasTwin) {
    OverlayKey key = step.key();
    if (value.equals(AtomicMessage.REMOVAL)) {
      return with(Item.removal(key, 0), earlier.marker(term, key));
    }
    long ttlMillis = SharedEntry.ttlMillis(value);
    boolean shortens =
        ttlMillis > 0
            && present != null
            && earlier.isInDoubt()
            && ttlMillis < lifeMillis(now, present);
    boolean marks = shortens || hasTwin || (ttlMillis > 0 && mayOutlive(term, present));
    Item marker = marks ? earlier.marker(term, key) : null;
    return with(new Item(key, term.nextStamp(time), value, 0, null), marker);
  }

  /** A late write of an inherited value can have any life, and so outlive its successor. */
  private boolean mayOutlive(OwnTerm term, @Nullable Write<OverlayKey, Value.Dictionary> present) {
    return present == null
        ? earlier.mayHaveMissedARemoval()
        : present.stamp() <= term.first && earlier.hasSpareMarkers();
  }

  private long lifeMillis(Now now, Write<OverlayKey, Value.Dictionary> write) {
    return SharedEntry.ttlMillis(write.value()) == 0
        ? Long.MAX_VALUE
        : Math.max(1, store.toItem(now, write).lifeMillis());
  }

  /**
   * Returns the changes after which no late write replaces the present value.
   *
   * @param voids false if a late creation may count, as an unknown outcome that takes effect
   */
  private List<Item> keep(
      Now now,
      OwnTerm term,
      OverlayKey key,
      @Nullable Write<OverlayKey, Value.Dictionary> present,
      boolean voids) {
    boolean goes = present == null || SharedEntry.ttlMillis(present.value()) > 0;
    Item marker = voids || (goes && mayOutlive(term, present)) ? earlier.marker(term, key) : null;
    if (present == null) {
      // A void write, or one that has expired by a clock which could still be corrected.
      boolean hides = marker != null || store.staged().get(key) != null;
      return hides ? with(Item.removal(key, 0), marker) : List.of();
    }
    if (earlier.isInDoubt() && present.stamp() <= term.first) {
      long lifeMillis = lifeMillis(now, present);
      long left = lifeMillis == Long.MAX_VALUE ? 0 : lifeMillis;
      return with(new Item(key, term.repeatStamp(), present.value(), left, null), marker);
    }
    // To write it again would undo a plain remove that is on its way.
    Dot dot = present.dot();
    if (!dot.replica().equals(term.writer) && read.get(dot.replica()) < dot.counter()) {
      read = read.with(dot.replica(), dot.counter());
    }
    return marker == null ? List.of() : List.of(marker);
  }

  private static List<Item> with(Item change, @Nullable Item marker) {
    return marker == null ? List.of(change) : List.of(change, marker);
  }

  private void accept(Accepted write) {
    write.caller().results.put(write.step().id(), null);
    if (write.items().isEmpty()) {
      batch.add(write);
    } else {
      group.put(write.step().key(), write);
      groupBytes += AtomicMessage.bytesOf(write.items().get(0).value());
    }
  }

  private void refuse(Caller caller, Step step, OverlayException why) {
    turns.spoil(step.key());
    boolean mayCount = caller.mayHaveTwin(step) && earlier.isInDoubt();
    replies.end(caller, mayCount ? Reply.to(step, Result.UNKNOWN) : Reply.refusing(step, why));
  }

  /** Stages the group, or else its writes one by one, so that each gets its own answer. */
  private void stage(Now now, OwnTerm term) {
    if (!group.isEmpty() && tryToStage(now, term, group.values()) != null) {
      for (Accepted write : group.values()) {
        OverlayException why = tryToStage(now, term, List.of(write));
        if (why != null) {
          refuse(write.caller(), write.step(), why);
        }
      }
    }
    group.clear();
    groupBytes = 0;
  }

  /** Returns why the store does not take the writes; null if it has. */
  private @Nullable OverlayException tryToStage(
      Now now, OwnTerm term, Collection<Accepted> writes) {
    List<Item> items = new ArrayList<>();
    Set<Caller> callers = new LinkedHashSet<>();
    for (Accepted write : writes) {
      items.addAll(write.items());
      if (write.applies()) {
        receiptsOf(write.caller()).set(write.step().id(), true);
        callers.add(write.caller());
      }
    }
    for (Caller caller : callers) {
      inherit(term, caller);
      Value.Dictionary stored = receiptsOf(caller).toStored(term.epoch);
      items.add(new Item(caller.receiptsKey, term.lastStamp(), stored, 0, null));
    }
    try {
      store.stageTogether(now, items);
      batch.addAll(writes);
      return null;
    } catch (OverlayException why) {
      writes.forEach(this::dropReceipt);
      return why;
    }
  }

  private void dropReceipt(Accepted write) {
    if (write.applies()) {
      receiptsOf(write.caller()).set(write.step().id(), false);
    }
  }

  /** Returns whether a turn may continue a write that does not count. */
  boolean hasFailed() {
    return failed;
  }

  /** Ends the batch of this input. */
  void commit(Now now, OwnTerm term) {
    stage(now, term);
    if (batch.isEmpty()) {
      return;
    }
    List<Accepted> writes = batch;
    batch = new ArrayList<>();
    VersionVector others = read.join(earlier.changes());
    read = VersionVector.EMPTY;
    batches.commit(now, others, (then, outcome, written) -> answer(then, writes, outcome, written));
  }

  private void answer(
      Now now, List<Accepted> writes, Batches.Outcome outcome, VersionVector written) {
    failed |= outcome != Batches.Outcome.CONFIRMED;
    for (Accepted write : writes) {
      Caller caller = write.caller();
      Step step = write.step();
      if (outcome == Batches.Outcome.NOT_STORED) {
        dropReceipt(write);
        replies.askAgain(caller, step, !write.applies());
      } else if (outcome == Batches.Outcome.UNKNOWN) {
        // Unless the caller asks this leader again, the next one may still confirm the write.
        caller.results.replace(step.id(), Reply.to(step, Result.UNKNOWN));
      } else {
        replies.confirm(now, caller, Reply.to(step, write.result()), written, VersionVector.EMPTY);
      }
    }
  }
}
