package dev.starling.core.overlay;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedEntry;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes counters, and folds the shares of processes that have ended. See {@code
 * docs/protocols/overlay.md}.
 *
 * <p>A counter is the sum of its shares. Each process adds to a share of its own ({@link Tally})
 * and copies no other, so processes with one name or with copies of one disk count independently.
 *
 * <p><b>Invariant.</b> Each amount is in exactly one share. A fold removes one share and adds its
 * total to another in the same delta, so every replica has both changes or neither. That keeps the
 * invariant if the share is final and is folded once, which holds in two cases:
 *
 * <ul>
 *   <li>A process that leaves writes a <i>will</i> after its last addition. The will names one
 *       other process, its heir, which alone folds these shares into its own. If the heir has a
 *       will, too, the right passes on. The process at the end of this chain is the <i>owner</i>.
 *   <li>The owner is retired, so that all its changes are known. Later processes of that name fold
 *       its shares into the one under the bare name, where concurrent folds merge to one, see
 *       {@link CounterShare}.
 * </ul>
 *
 * <p>The shares of a process that crashes and whose name never returns stay. Nobody can tell it
 * from a process that still counts behind a partition.
 */
final class Counters {
  /** Maximum number of shares that are folded in one step. */
  static final int MAX_FOLDS = 256;

  /**
   * A fulfilled will stays this long, for wills that name its writer and are still on their way.
   */
  private static final long FULFILLED_MILLIS = 10_000;

  private static final long RETRY_NANOS = 1_000_000_000;

  /** Writes entries without regard to the limit for memory. A null value removes its key. */
  interface Writer {
    void write(Now now, Map<OverlayKey, Value.@Nullable Dictionary> values);
  }

  private final OverlayReplica replica;
  private final ShareIndex index;
  private final Durability durability;
  private final TacticalOverlay.Effects effects;
  private final BooleanSupplier isInSync;
  private final Writer writer;

  /** The tallies of this process under earlier incarnations, until their shares are folded. */
  private final Set<String> former = new HashSet<>();

  /** Each task checks again whether it is due. */
  private final Queue<Consumer<Now>> tasks = new ArrayDeque<>();

  private Tally tally;

  Counters(
      OverlayReplica replica,
      Durability durability,
      TacticalOverlay.Effects effects,
      BooleanSupplier isInSync,
      Writer writer) {
    this.isInSync = isInSync;
    this.replica = replica;
    this.index = replica.shares;
    this.durability = durability;
    this.effects = effects;
    this.writer = writer;
    this.tally = Tally.of(replica.self());
  }

  /**
   * Returns the share of this process after it has added to a counter.
   *
   * @throws OverlayException if the sum of this process exceeds the range of a {@code long}
   */
  Map<OverlayKey, Value.Dictionary> add(String counter, long amount) {
    try {
      return Map.of(
          ShareIndex.shareKey(counter, tally.toString()), ownAfterAdding(counter, amount));
    } catch (ArithmeticException e) {
      throw new OverlayException(
          OverlayException.Reason.BAD_VALUE,
          "one process adds at most " + Long.MAX_VALUE + " to a counter, and subtracts as much");
    }
  }

  /** The result of {@link #add} was accepted. */
  void added(String counter) {
    index.staged(tally.toString(), counter);
  }

  private Value.Dictionary ownAfterAdding(String counter, long amount) {
    return share(counter, tally.toString())
        .count(replica.staged().next(replica.self()).counter(), amount)
        .toStored();
  }

  private CounterShare share(String counter, String holder) {
    return CounterShare.of(replica.staged().writes(ShareIndex.shareKey(counter, holder)));
  }

  private boolean exists(String counter, String holder) {
    return replica.staged().get(ShareIndex.shareKey(counter, holder)) != null;
  }

  /** Returns whether a counter has a share that was not removed. */
  boolean exists(String counter) {
    return index.holders().stream()
        .anyMatch(
            holder ->
                index.countersOf(holder).contains(counter) && !share(counter, holder).isRemoved());
  }

  /**
   * Returns the changes that remove a counter. The share of another member is canceled instead of
   * deleted: its next addition repeats its whole sum, of which only the new part must count.
   */
  Map<OverlayKey, Value.@Nullable Dictionary> remove(String counter) {
    Map<OverlayKey, Value.@Nullable Dictionary> changes = new LinkedHashMap<>();
    for (String holder : index.holders()) {
      if (index.countersOf(holder).contains(counter) && exists(counter, holder)) {
        Tally other = Tally.parse(holder);
        CounterShare share = share(counter, holder);
        if (other == null || !effects.isListed(other.node())) {
          changes.put(ShareIndex.shareKey(counter, holder), null);
        } else if (!share.isRemoved()) {
          changes.put(ShareIndex.shareKey(counter, holder), share.canceled().toStored());
        }
      }
    }
    return changes;
  }

  private @Nullable String heirOf(String holder) {
    SharedEntry will = SharedEntry.of(replica.staged().get(ShareIndex.willKey(holder)));
    return will != null && will.value() instanceof Value.Text heir ? heir.value() : null;
  }

  /** Follows the wills from a tally. Where they form a cycle, its highest tally is the owner. */
  private String ownerOf(String holder) {
    Set<String> chain = new LinkedHashSet<>();
    String last = holder;
    while (chain.add(last)) {
      String heir = heirOf(last);
      if (heir == null) {
        return last;
      }
      last = heir;
    }
    List<String> all = List.copyOf(chain);
    return Collections.max(all.subList(all.indexOf(last), all.size()));
  }

  private boolean isOwn(String owner) {
    return owner.equals(tally.toString()) || former.contains(owner);
  }

  /** Returns the owner if it is a retired process with the name of this one; otherwise null. */
  private @Nullable Tally asPredecessor(String owner) {
    Tally parsed = Tally.parse(owner);
    return parsed != null
            && parsed.node().equals(replica.node())
            && replica.vector().get(parsed.process()) == VersionVector.ALL
        ? parsed
        : null;
  }

  /**
   * Passes the shares of this process to the eldest member that is not leaving, too. Later
   * additions go to a new tally.
   *
   * @param again whether to do that even if this process has passed on shares before
   * @return whether a will was written
   */
  boolean bequeath(Now now, Collection<String> members, boolean again) {
    String first = Tally.of(replica.self()).toString();
    // Two members that leave at once may have named each other.
    boolean cycle = tally.number() > 0 && heirOf(first) != null && ownerOf(first).equals(first);
    boolean holds = (again || tally.number() == 0) && !index.countersOf(tally.toString()).isEmpty();
    if (!(cycle || holds) || !mayWrite(now)) {
      return false;
    }
    Tally heir = null;
    for (String member : members) {
      OptionalLong incarnation = effects.incarnationOf(member);
      if (incarnation.isPresent() && effects.mayInherit(member)) {
        Tally candidate = new Tally(member, incarnation.getAsLong(), 0);
        if (heirOf(candidate.toString()) == null
            && (heir == null || candidate.incarnation() < heir.incarnation())) {
          heir = candidate;
        }
      }
    }
    if (heir == null) {
      return false;
    }
    if (cycle) {
      writeWill(now, first, heir.toString(), 0);
    }
    if (holds) {
      String testator = tally.toString();
      tally = tally.next();
      writeWill(now, testator, heir.toString(), 0);
    }
    return true;
  }

  private void writeWill(Now now, String testator, String heir, long ttlMillis) {
    writer.write(
        now,
        Collections.singletonMap(
            ShareIndex.willKey(testator), new SharedEntry(Value.of(heir), ttlMillis).toStored()));
  }

  /** This process has taken another incarnation. */
  void handleRenamed() {
    former.add(tally.toString());
    tally = Tally.of(replica.self());
    index.setChanged(true);
  }

  /** A node is no member any more, so that nobody else deletes its canceled shares. */
  void handleForgotten(String node) {
    if (effects.mayWriteItself()) {
      index.holdersOf(node).forEach(this::planDeletions);
    }
  }

  private void planDeletions(String holder) {
    if (Tally.parse(holder) == null) {
      return;
    }
    for (String counter : index.removedOf(holder)) {
      tasks.add(
          now -> {
            if (share(counter, holder).isRemoved()) {
              writer.write(
                  now, Collections.singletonMap(ShareIndex.shareKey(counter, holder), null));
            }
          });
    }
  }

  private void plan() {
    index.setChanged(false);
    planDeletions(tally.toString());
    Set<String> holders = new TreeSet<>(index.testators());
    holders.addAll(index.holdersOf(replica.node()));
    // Ascending by incarnation, because a fold under the bare name stands for all lower ones.
    NavigableMap<Long, List<String>> due = new TreeMap<>();
    for (String holder : holders) {
      String owner = ownerOf(holder);
      Tally predecessor = asPredecessor(owner);
      if (!holder.equals(tally.toString()) && (isOwn(owner) || predecessor != null)) {
        due.computeIfAbsent(
                predecessor == null ? 0 : predecessor.incarnation(), none -> new ArrayList<>())
            .add(holder);
      }
    }
    List<String> all = due.values().stream().flatMap(List::stream).toList();
    for (String holder : all) {
      index.countersOf(holder).forEach(counter -> tasks.add(now -> fold(now, counter, holder)));
    }
    all.forEach(holder -> tasks.add(now -> fulfil(now, holder)));
    List<String> ended = List.copyOf(former);
    if (!ended.isEmpty()) {
      tasks.add(now -> ended.forEach(former::remove));
    }
  }

  private void fold(Now now, String counter, String holder) {
    String owner = ownerOf(holder);
    Tally predecessor = asPredecessor(owner);
    if (!exists(counter, holder) || !(isOwn(owner) || predecessor != null)) {
      return;
    }
    CounterShare share = share(counter, holder);
    Map<OverlayKey, Value.@Nullable Dictionary> changes = new LinkedHashMap<>();
    if (!share.isRemoved()) {
      String target = isOwn(owner) ? tally.toString() : replica.node();
      try {
        changes.put(
            ShareIndex.shareKey(counter, target),
            predecessor == null || isOwn(owner)
                ? ownAfterAdding(counter, share.total())
                : combined(counter).absorb(predecessor.incarnation(), share.total()).toStored());
      } catch (ArithmeticException e) {
        return; // The share stays where it is, and counts there.
      }
      index.staged(target, counter);
    }
    changes.put(ShareIndex.shareKey(counter, holder), null);
    writer.write(now, changes);
  }

  /** Returns the share under the bare name, with the sums that earlier releases have left in it. */
  private CounterShare combined(String counter) {
    return share(counter, replica.node())
        .combineRetired(
            incarnation ->
                replica.vector().get(Replica.of(replica.node(), incarnation)) == VersionVector.ALL);
  }

  /** Lets a will expire once no share of its writer is left. */
  private void fulfil(Now now, String holder) {
    Value.Dictionary will = replica.staged().get(ShareIndex.willKey(holder));
    String heir = heirOf(holder);
    if (will != null
        && heir != null
        && SharedEntry.ttlMillis(will) == 0
        && index.countersOf(holder).stream().noneMatch(counter -> exists(counter, holder))) {
      writeWill(now, holder, heir, FULFILLED_MILLIS);
    }
  }

  private boolean mayWrite(Now now) {
    return effects.mayWriteItself() && durability.refusal(now) == null;
  }

  /** Folds and deletes the next shares. */
  void advance(Now now) {
    if (isDue()) {
      foldNow(now);
    }
  }

  /** Same as {@link #advance}, without waiting for the data of the members. */
  void foldNow(Now now) {
    if (!mayWrite(now)) {
      return;
    }
    if (tasks.isEmpty()) {
      plan();
    }
    for (int i = 0; i < MAX_FOLDS && !tasks.isEmpty() && mayWrite(now); i++) {
      tasks.remove().accept(now);
    }
  }

  private boolean isDue() {
    // A removal of the counter that is on its way would not affect an amount that has moved.
    if (!former.isEmpty() && !isInSync.getAsBoolean()) {
      return false;
    }
    return !tasks.isEmpty()
        || (index.isChanged() && !(index.holders().isEmpty() && index.testators().isEmpty()));
  }

  long untilNextNanos(Now now) {
    if (!isDue() || !effects.mayWriteItself()) {
      return Long.MAX_VALUE;
    }
    return mayWrite(now) ? 0 : RETRY_NANOS;
  }
}
