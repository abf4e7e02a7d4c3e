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
import dev.starling.crdt.Dot;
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
public final class Ballot implements Engine {
  /** The proposals that wait for a majority take at most this, or a part of the reserve. */
  private static final long MAX_UNAPPLIED_BYTES = 8 << 20;

  /**
   * A process that was frozen can repeat a write after any time, so no clock removes its receipts.
   * Beyond this many silent processes, the oldest go.
   */
  static final int MAX_SILENT_RECEIPTS = 1_024;

  /** What a ballot does for the leaders of protocol 2, which adopt no proposals. */
  public interface OlderLeaders {
    /** Returns the highest epoch of their terms. */
    long epoch(Now now);

    /** Returns a timestamp above those of their writes. */
    long reservation();

    /** Returns their changes that a majority must have before a ballot builds on them. */
    VersionVector changes();

    /** Returns the entries that show them a ballot as a closed term. */
    List<Item> entriesFor(long ballot, long stamp);

    /** Returns whether one of them may follow, so that no proposal may be left. */
    boolean mayFollow(Now now);
  }

  private enum Phase {
    ADOPTING,
    /** It has decided nothing yet. */
    SETTLED,
    OPEN,
    /** Its last batches wait. */
    DRAINING,
    CLOSING,
    CLOSED,
    OUTDATED
  }

  private final Replica writer;
  private final Replica process;
  private final Parts parts;
  private final StampedWrites store;
  private final Mandate mandate;
  private final OlderLeaders older;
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
  public Ballot(Now now, Parts parts, long least, OlderLeaders older) {
    this.parts = parts;
    this.store = parts.store();
    this.mandate = parts.mandate();
    this.older = older;
    this.process = store.self();
    this.before = store.staged().vector().get(process);
    this.dropNanos = now.nanos();
    Head head = store.atomicEntries().head(now);
    long epoch = older.epoch(now);
    long highest = Math.max(Math.max(head == null ? 0 : head.ballot(), epoch), latestOfThisNode());
    long ballot = Math.max(Math.max(highest + 1, least), parts.term() * Head.BALLOTS_OF_A_TERM);
    this.writer = LeaderWriters.of(process.node(), ballot);
    // After a rollback, an older leader may have changed the keys of the proposals that were left.
    this.adoption = new Adoption(store, head != null && epoch <= head.ballot() ? head : null);
    long stamp = Math.max(adoption.stamp, older.reservation());
    this.unapplied = new Unapplied(writer, stamp, parts);
    this.pipeline = new Pipeline(parts, unapplied);
    this.keys = new KeyWriter(ballot, parts, unapplied, pipeline, written -> written == epoch);
    if (mandate.hasVoters() && Head.termOf(ballot) > parts.term()) {
      // The ballots of that term belong to its leader, so this node must win a later one.
      phase = Phase.OUTDATED;
      mandate.outbid(Head.termOf(ballot));
    } else {
      writeHead(now, adoption.last, false, adoption.needs.join(older.changes()), this::adopt);
    }
  }

  /** Returns whether proposals wait for a ballot, or holders for its first delta. */
  public static boolean isNeeded(Now now, AtomicEntries entries, Mandate mandate) {
    Head head = entries.head(now);
    return head != null && !head.closed() && (mandate.knowsOfVoters() || entries.hasProposals());
  }

  public long number() {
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

  private void writeHead(
      Now now, @Nullable Dot last, boolean closed, VersionVector needs, Consumer<Now> then) {
    List<Item> items = new ArrayList<>(older.entriesFor(number(), unapplied.stamp() + 1));
    Value.Dictionary head = new Head(writer, last, closed).toStored();
    items.add(new Item(AtomicEntries.HEAD, unapplied.stamp() + 1, head, 0, null));
    store.stageTogether(now, items);
    parts.batches().announce(now, needs, ifConfirmed(then));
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

  @Override
  public State advance(Now now) {
    if (phase != Phase.OUTDATED && isOutdated(now)) {
      phase = Phase.OUTDATED;
    }
    if ((phase == Phase.SETTLED || phase == Phase.OPEN) && older.mayFollow(now)) {
      phase = Phase.DRAINING;
      keys.commit(now);
    }
    if (phase == Phase.SETTLED) {
      phase = Phase.OPEN;
      keys.commit(now, true, () -> {});
    } else if (phase == Phase.DRAINING && !parts.batches().hasUnconfirmed()) {
      close(now);
    }
    return switch (phase) {
      case ADOPTING, SETTLED, DRAINING, CLOSING -> State.WAITING;
      case OPEN -> State.OPEN;
      case CLOSED -> State.ENDED;
      case OUTDATED -> State.OUTDATED;
    };
  }

  /** Without voters, two leaders can hear of each other for long. Neither stops for the other. */
  private boolean isOutdated(Now now) {
    Head head = store.atomicEntries().head(now);
    boolean isReplaced =
        (head != null && head.ballot() > number())
            || (phase != Phase.ADOPTING && (head == null || !head.writer().equals(writer)));
    return (isReplaced && mandate.hasVoters())
        || pipeline.hasFailed()
        || !process.equals(store.self())
        || latestOfThisNode() > number();
  }

  /** The older leader's survey must find each applied delta, so these go first. */
  private void close(Now now) {
    phase = Phase.CLOSING;
    Dot last = pipeline.last() == null ? adoption.last : pipeline.last();
    Consumer<Now> closed = then -> phase = Phase.CLOSED;
    Consumer<Now> secured =
        then -> {
          if (isOutdated(then)) {
            phase = Phase.OUTDATED;
          } else {
            writeHead(then, last, true, VersionVector.EMPTY, closed);
          }
        };
    parts.batches().secure(now, pipeline.applied(), ifConfirmed(secured));
  }

  @Override
  public boolean mayDecide(Now now, List<Step> steps) {
    long mostBytes = Math.min(MAX_UNAPPLIED_BYTES, parts.proposed().reserveBytes() / 4);
    return unapplied.bytes() <= mostBytes
        && !pipeline.isFull()
        && (parts.leased().mayCheck() || steps.stream().allMatch(it -> it.leases().isEmpty()));
  }

  @Override
  public void decide(Now now, Caller caller, Step write) {
    assert phase == Phase.OPEN : "only an open ballot decides";
    keys.decide(now, caller, write);
  }

  @Override
  public void removeReceipts(Now now, OverlayKey key) {
    keys.removeReceipts(now, key);
  }

  @Override
  public void limitReceipts(Now now, Collection<OverlayKey> ofSilent) {
    ofSilent.stream()
        .map(store::shown)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(write -> -write.stamp()))
        .skip(MAX_SILENT_RECEIPTS)
        .forEach(write -> keys.removeReceipts(now, write.key()));
  }

  @Override
  public void commit(Now now) {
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

  @Override
  public Value.@Nullable Dictionary valueOf(Now now, OverlayKey key) {
    if (unapplied.isFresh(key)) {
      keys.commit(now); // A function runs only once, so its value must outlast a handover.
    }
    return Turns.valueOf(unapplied.find(now, key).present());
  }

  @Override
  public void stop(Now now) {
    phase = Phase.OUTDATED;
    keys.drop(now);
  }
}
