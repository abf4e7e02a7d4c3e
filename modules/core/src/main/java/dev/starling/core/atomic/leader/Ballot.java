package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.leader.Batches.Outcome;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.Head;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One leader's part of the order of all atomic calls: a ballot of Paxos, or an epoch of Zab. A
 * result stays a hidden {@link Proposal} until a majority has it, and only then enters the maps.
 *
 * <ol>
 *   <li>After the opening survey, it writes a {@link Head} that names what it {@linkplain Adoption
 *       adopts}. Until a majority has that, a later leader could adopt something else, so it
 *       applies, drops and decides nothing.
 *   <li>It applies what it has adopted, and brings that to a majority. So no later head has to name
 *       more than one earlier ballot.
 *   <li>It is open. Its first proposal is empty, and tells holders that the past is settled.
 * </ol>
 */
final class Ballot {
  /** The proposals that wait for a majority take at most this, or a part of the reserve. */
  private static final long MAX_UNAPPLIED_BYTES = 8 << 20;

  /**
   * A process that was frozen can repeat a write after any time, so no clock removes its receipts.
   * Beyond this many silent processes, the oldest go.
   */
  static final int MAX_SILENT_RECEIPTS = 1_024;

  private enum Phase {
    ADOPTING,
    /** It has decided nothing yet. */
    SETTLED,
    OPEN,
    OUTDATED
  }

  private final Replica writer;
  private final Replica process;
  private final BallotParts parts;
  private final StampedWrites store;
  private final Mandate mandate;
  private final StoredTerms terms;
  private final Adoption adoption;
  private final Unapplied unapplied;
  private final Pipeline pipeline;
  private final KeyWriter keys;
  private Phase phase = Phase.ADOPTING;

  /** The changes of this process before this ballot. */
  private final long before;

  private long dropNanos;

  /**
   * Begins right after an opening survey.
   *
   * @param least above the ballots that this process has begun, whose heads may not be stored
   */
  Ballot(Now now, BallotParts parts, long least, StoredTerms terms) {
    this.parts = parts;
    this.store = parts.store();
    this.mandate = parts.mandate();
    this.terms = terms;
    this.process = store.self();
    this.before = store.staged().vector().get(process);
    this.dropNanos = now.nanos();
    Head head = store.atomicEntries().head(now);
    long epoch = terms.highestEpoch(now);
    long highest = Math.max(Math.max(head == null ? 0 : head.ballot(), epoch), latestOfThisNode());
    long ballot = Math.max(Math.max(highest + 1, least), parts.term() * Head.BALLOTS_OF_A_TERM);
    this.writer = LeaderWriters.of(process.node(), ballot);
    // After a rollback, a leader of 0.11 may have changed the keys of the proposals that were left.
    this.adoption = new Adoption(store, head != null && epoch <= head.ballot() ? head : null);
    long stamp = Math.max(adoption.stamp, terms.stamp());
    this.unapplied = new Unapplied(writer, stamp, parts);
    this.pipeline = new Pipeline(parts, unapplied);
    this.keys = new KeyWriter(ballot, parts, unapplied, pipeline, written -> written == epoch);
    if (mandate.hasVoters() && Head.termOf(ballot) > parts.term()) {
      // The ballots of that term belong to its leader, so this node must win a later one.
      phase = Phase.OUTDATED;
      mandate.outbid(Head.termOf(ballot));
    } else {
      writeHead(now);
    }
  }

  /** Returns whether proposals wait for a ballot, or holders for its first delta. */
  static boolean isNeeded(Now now, AtomicEntries entries, Mandate mandate) {
    Head head = entries.head(now);
    return head != null && !head.closed() && (mandate.knowsOfVoters() || entries.hasProposals());
  }

  long number() {
    return writer.incarnation();
  }

  /** A restore can bring later ballots of this name, beside which this one would retire. */
  private long latestOfThisNode() {
    return store
        .staged()
        .vector()
        .latestIncarnation(LeaderWriters.nameOf(process.node()))
        .orElse(0);
  }

  private void writeHead(Now now) {
    Value.Dictionary head = new Head(writer, adoption.last, false).toStored();
    store.stageTogether(
        now, List.of(new Item(AtomicEntries.HEAD, unapplied.stamp() + 1, head, 0, null)));
    VersionVector needs = adoption.needs.join(terms.changes(parts.copies().vector()));
    parts.batches().announce(now, needs, ifConfirmed(this::adopt));
  }

  private Batches.Waiter ifConfirmed(Consumer<Now> then) {
    return (now, outcome, written) -> {
      parts.alarm().setWithin(now, 0);
      if (outcome == Outcome.CONFIRMED && phase != Phase.OUTDATED) {
        then.accept(now);
      } else {
        phase = Phase.OUTDATED;
      }
    };
  }

  private void adopt(Now now) {
    VersionVector applied = adoption.apply(now, parts.proposed());
    Consumer<Now> settle =
        then -> {
          parts.leased().handleAdopted(Batches.vectorOf(adoption.last));
          phase = Phase.SETTLED;
        };
    if (applied.isEmpty()) {
      settle.accept(now);
    } else {
      parts.copies().hurry(now, applied);
      parts.batches().secure(now, applied, ifConfirmed(settle));
    }
  }

  /** Does what is due before any decision of this input. */
  void advance(Now now) {
    if (phase != Phase.OUTDATED && isOutdated(now)) {
      phase = Phase.OUTDATED;
    }
    if (phase == Phase.SETTLED) {
      phase = Phase.OPEN;
      keys.commit(now, true, () -> {});
    }
  }

  boolean isOpen() {
    return phase == Phase.OPEN;
  }

  /** Returns whether others may have written, or its own writes may not count. */
  boolean hasEnded() {
    return phase == Phase.OUTDATED;
  }

  /** Without voters, two leaders can hear of each other for long. Neither stops for the other. */
  private boolean isOutdated(Now now) {
    Head head = store.atomicEntries().head(now);
    boolean isReplaced =
        (head != null && head.ballot() > number())
            || (phase != Phase.ADOPTING && (head == null || !head.writer().equals(writer)));
    return (isReplaced && mandate.hasVoters())
        || pipeline.hasFailed()
        || !terms.areOver()
        || !process.equals(store.self())
        || latestOfThisNode() > number();
  }

  /** Returns false if these steps must wait. */
  boolean mayDecide(Now now, List<Step> steps) {
    long mostBytes = Math.min(MAX_UNAPPLIED_BYTES, parts.proposed().reserveBytes() / 4);
    return unapplied.bytes() <= mostBytes
        && !pipeline.isFull()
        && (parts.leased().mayCheck() || steps.stream().allMatch(it -> it.leases().isEmpty()));
  }

  /** Decides a write that has no answer yet. */
  void decide(Now now, Caller caller, Step write) {
    assert phase == Phase.OPEN : "only an open ballot decides";
    keys.decide(now, caller, write);
  }

  /** Removes the receipts of a process that has no open writes. */
  void removeReceipts(Now now, OverlayKey key) {
    keys.removeReceipts(now, key);
  }

  /** Bounds the receipts of the processes that have long been silent. */
  void limitReceipts(Now now, Collection<OverlayKey> ofSilent) {
    ofSilent.stream()
        .map(store::shown)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(write -> -write.stamp()))
        .skip(MAX_SILENT_RECEIPTS)
        .forEach(write -> keys.removeReceipts(now, write.key()));
  }

  /** Ends the batch of this input. */
  void commit(Now now) {
    assert phase == Phase.OPEN : "only an open ballot proposes";
    keys.sweep(now);
    keys.commitIfDue(now);
    if (store.atomicEntries().hasProposals() && now.nanos() - dropNanos >= 0) {
      dropVoid(now);
    }
  }

  /** What is left of other ballots can never count, but holders would wait for it. */
  private void dropVoid(Now now) {
    dropNanos = now.nanos() + mandate.leaseNanos() / 25;
    List<Item> removals = new ArrayList<>();
    for (var entry : store.atomicEntries().proposals()) {
      if (store.staged().writes(entry.key()).stream().noneMatch(this::isOwn)) {
        removals.add(Item.removal(entry.key(), 0));
      }
    }
    if (!removals.isEmpty()) {
      store.stageTogether(now, removals.stream().distinct().toList());
      parts.batches().announce(now, VersionVector.EMPTY, (then, outcome, written) -> {});
    }
  }

  private boolean isOwn(Write<OverlayKey, Value.Dictionary> entry) {
    return entry.dot().replica().equals(process) && entry.dot().counter() > before;
  }

  /** Returns the value of a key after all writes that were committed. */
  Value.@Nullable Dictionary valueOf(Now now, OverlayKey key) {
    if (unapplied.isFresh(key)) {
      keys.commit(now); // A function runs only once, so its value must outlast a handover.
    }
    return Turns.valueOf(unapplied.find(now, key).present());
  }

  /** Decides no more. Its batches can still be confirmed. */
  void stop(Now now) {
    phase = Phase.OUTDATED;
    keys.drop(now);
  }
}
