package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.leader.Proposal.Change;
import dev.starling.core.overlay.ProposedWrites;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.StoredFields;
import dev.starling.core.port.Now;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.Owner;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The changes that a ballot has decided and not applied. It decides on the store plus these. */
final class Unapplied {
  private static final Value.Dictionary TIP = Value.map(Map.of("tip", Value.of(1)));
  private static final Value.Dictionary DISOWNED = StoredFields.pack("disowned");

  /** As the store chooses among concurrent writes. */
  private static final Comparator<Write<OverlayKey, Value.Dictionary>> NEWER =
      Comparator.<Write<OverlayKey, Value.Dictionary>>comparingLong(Write::stamp)
          .thenComparing(Write::dot);

  /**
   * The last proposed change of a key.
   *
   * @param replaced the writes of other writers that it and the changes before it replace
   * @param upTo the last counter of its proposal
   */
  private record Latest(
      List<Dot> replaced, List<Write<OverlayKey, Value.Dictionary>> writes, long upTo) {}

  /**
   * What a key has after all changes.
   *
   * @param dots those of its writes, once all proposals are applied
   * @param present null if it is absent, or its life is over
   * @param isStale whether it still has an entry whose life is over
   * @param ended the owner of that entry, if its lease has ended
   */
  record Found(
      OverlayKey key,
      List<Dot> dots,
      @Nullable Write<OverlayKey, Value.Dictionary> present,
      boolean isStale,
      @Nullable Owner ended) {}

  /** The next value of a key; null to remove it. */
  record Next(Found old, Value.@Nullable Dictionary value) {}

  private final Replica writer;
  private final StampedWrites store;
  private final ProposedWrites applier;
  private final BallotParts parts;
  private final Map<OverlayKey, Latest> proposed = new HashMap<>();

  /** The changes that are in no proposal yet. Each key keeps its last value. */
  private final Map<OverlayKey, Change> fresh = new LinkedHashMap<>();

  /** The earlier values of keys in each proposal, by the counter before it. */
  private final Map<Long, Map<OverlayKey, List<Optional<Value.Dictionary>>>> passed =
      new HashMap<>();

  /** How many of all these keys have each hash code, which the store limits. */
  private final Map<Integer, Integer> hashes = new HashMap<>();

  private long freshBytes;
  private long listBytes;
  private long proposedBytes;
  private long counter;
  private long stamp;

  /** Begins without changes. All timestamps will be above the given one. */
  Unapplied(Replica writer, long stamp, BallotParts parts) {
    this.writer = writer;
    this.stamp = stamp;
    this.store = parts.store();
    this.applier = parts.proposed();
    this.parts = parts;
  }

  long stamp() {
    return stamp;
  }

  /** Returns the memory of all values. */
  long bytes() {
    return freshBytes + proposedBytes;
  }

  boolean hasFresh() {
    return !fresh.isEmpty();
  }

  boolean isFresh(OverlayKey key) {
    return fresh.containsKey(key);
  }

  /** Returns whether the next proposal should take no further call. */
  boolean isFull() {
    return Math.max(listBytes, freshBytes / 2) >= Proposal.FULL_LIST_BYTES;
  }

  /** Returns the writes of a key once all proposals are applied. */
  List<Write<OverlayKey, Value.Dictionary>> writes(OverlayKey key) {
    List<Write<OverlayKey, Value.Dictionary>> writes = store.staged().writes(key);
    Latest latest = proposed.get(key);
    if (latest != null) {
      writes.removeIf(write -> isOwn(write.dot()) || latest.replaced().contains(write.dot()));
      writes.addAll(latest.writes());
    }
    return writes;
  }

  boolean isOwn(Dot dot) {
    return dot.replica().equals(writer);
  }

  Found find(Now now, OverlayKey key) {
    List<Dot> dots = new ArrayList<>(1);
    Write<OverlayKey, Value.Dictionary> newest = null;
    for (var write : writes(key)) {
      dots.add(write.dot());
      newest = newest == null || NEWER.compare(write, newest) > 0 ? write : newest;
    }
    Change change = fresh.get(key);
    if (change != null) {
      Value.Dictionary value = change.value();
      Dot dot = new Dot(writer, counter + 1);
      return new Found(
          key, dots, value == null ? null : new Write<>(dot, stamp, key, value), false, null);
    }
    Owner ended =
        newest != null && parts.leased().isOrphan(now, newest.value())
            ? Owner.of(newest.value())
            : null;
    boolean isStale = ended != null || (newest != null && applier.hasExpired(now, newest));
    return new Found(key, dots, isStale ? null : newest, isStale, ended);
  }

  /** An entry goes. Without voters, a rival may still renew its lease, so the holder learns why. */
  void noteIfDisowned(Found old) {
    Token lease = old.ended() == null || parts.mandate().hasLease() ? null : old.ended().token();
    if (lease != null
        && !(lease.term() == parts.term()
            && parts.mandate().isFollowedBy(lease.node(), lease.term()))
        && writes(AtomicEntries.disownedKey(lease)).isEmpty()) {
      set(AtomicEntries.disownedKey(lease), DISOWNED);
    }
  }

  /**
   * Changes the keys of a call, which were found since the last change.
   *
   * @throws OverlayException if the store would not take the changes; nothing changes then
   */
  void change(Now now, List<Next> values) {
    List<Change> changes = new ArrayList<>(values.size());
    long moreBytes = 0;
    int moreKeys = 0;
    for (Next next : values) {
      Found old = next.old();
      noteIfDisowned(old);
      Change change = Change.of(old.key(), old.dots(), next.value(), values.size());
      changes.add(change);
      var present = old.present();
      moreBytes += bytesOf(change) - bytesOf(old.key(), present == null ? null : present.value());
      moreKeys += (change.value() == null ? 0 : 1) - (present == null ? 0 : 1);
    }
    check(now, changes, moreBytes, moreKeys > 0);
    for (Change change : changes) {
      Change before = fresh.get(change.key());
      if (before != null) {
        passed
            .computeIfAbsent(counter, it -> new HashMap<>())
            .computeIfAbsent(change.key(), it -> new ArrayList<>())
            .add(Optional.ofNullable(before.value()));
      }
      add(change);
    }
  }

  private void check(Now now, List<Change> changes, long moreBytes, boolean addsKeys) {
    Map<OverlayKey, Value.Dictionary> written = HashMap.newHashMap(changes.size());
    long listed = Math.max(0, listBytes - Proposal.FULL_LIST_BYTES); // Notes of this call.
    for (Change change : changes) {
      listed += change.listBytes();
      Value.Dictionary value = change.value();
      if (value != null) {
        checkCollisions(change.key(), written.keySet());
        written.put(change.key(), value);
      }
    }
    if (listed > Proposal.MAX_CALL_BYTES) {
      throw new OverlayException(
          OverlayException.Reason.TOO_LARGE,
          "too many nodes have written its keys at once, or their names are too long; first"
              + " replace their values with a plain write, or use fewer keys");
    }
    if (!written.isEmpty()) {
      applier.check(now, written, moreBytes, freshBytes, addsKeys);
    }
  }

  /** The store would leave such a key out when it applies the delta. */
  private void checkCollisions(OverlayKey key, Set<OverlayKey> ofSameCall) {
    int others = hashes.getOrDefault(key.hashCode(), 0);
    for (OverlayKey other : ofSameCall) {
      others += other.hashCode() == key.hashCode() && !isChanged(other) ? 1 : 0;
    }
    if (others > 0
        && !isChanged(key)
        && store.staged().get(key) == null
        && others + store.staged().keysWithSameHash(key) >= OverlayLimits.MAX_KEYS_OF_A_HASH) {
      throw OverlayLimits.tooManyLike(key);
    }
  }

  /** The same for a hidden entry, or a removal, which no limit refuses. */
  void set(OverlayKey key, Value.@Nullable Dictionary value) {
    List<Dot> replaced = new ArrayList<>(1);
    writes(key).forEach(write -> replaced.add(write.dot()));
    add(Change.of(key, replaced, value, 1));
  }

  private boolean isChanged(OverlayKey key) {
    return fresh.containsKey(key) || proposed.containsKey(key);
  }

  private void add(Change change) {
    if (!isChanged(change.key())) {
      hashes.merge(change.key().hashCode(), 1, Integer::sum);
    }
    Change before = fresh.put(change.key(), change);
    freshBytes += bytesOf(change) - (before == null ? 0 : bytesOf(before));
    listBytes += change.listBytes() - (before == null ? 0 : before.listBytes());
  }

  private static long bytesOf(Change change) {
    return bytesOf(change.key(), change.value());
  }

  private static long bytesOf(OverlayKey key, Value.@Nullable Dictionary value) {
    return value == null ? 0 : key.heapBytes() + value.heapBytes();
  }

  /** Makes a proposal of the fresh changes, whose entries must be the next writes of this node. */
  Proposal propose(long time) {
    set(AtomicEntries.TIP, TIP);
    List<Change> changes = List.copyOf(fresh.values());
    stamp = Math.max(time, stamp + 1);
    Proposal proposal =
        new Proposal(
            new Delta.Span(writer, counter, counter),
            stamp,
            changes,
            store.staged().next(store.self()),
            freeSlots(1 + changes.stream().filter(Change::isLarge).count()));
    counter = proposal.last().counter();
    proposedBytes += freshBytes;
    fresh.clear();
    freshBytes = 0;
    listBytes = 0;
    for (var entry : proposal.toDelta().entries().subList(0, changes.size())) {
      List<Dot> replaced = new ArrayList<>(entry.replaced());
      replaced.removeIf(this::isOwn);
      Latest before = proposed.get(entry.key());
      if (before != null) {
        replaced.addAll(before.replaced());
        replaced.removeIf(dot -> !isStored(entry.key(), dot));
      }
      proposed.put(entry.key(), new Latest(replaced, entry.writes(), counter));
    }
    return proposal;
  }

  private boolean isStored(OverlayKey key, Dot dot) {
    return store.staged().writes(key).stream().anyMatch(write -> write.dot().equals(dot));
  }

  /** The lowest slots are used again and again, so a member that lags gets few keys. */
  private List<Integer> freeSlots(long count) {
    List<Integer> slots = new ArrayList<>();
    for (int slot = 0; slots.size() < count; slot++) {
      if (store.staged().get(AtomicEntries.slotKey(slot)) == null) {
        slots.add(slot);
      }
    }
    return slots;
  }

  /** Applies the oldest proposal. */
  void apply(Now now, Proposal proposal) {
    var steps = passed.remove(proposal.previous().upTo());
    applier.apply(now, proposal.toDelta(), OptionalLong.of(0), steps == null ? Map.of() : steps);
    long upTo = proposal.last().counter();
    for (Change change : proposal.changes()) {
      proposedBytes -= bytesOf(change);
      Latest latest = proposed.get(change.key());
      assert latest != null && latest.upTo() >= upTo : "proposals are applied once, in order";
      if (latest != null && latest.upTo() == upTo) {
        proposed.remove(change.key());
        if (!isChanged(change.key())) {
          hashes.computeIfPresent(change.key().hashCode(), (hash, n) -> n == 1 ? null : n - 1);
        }
      }
    }
  }
}
