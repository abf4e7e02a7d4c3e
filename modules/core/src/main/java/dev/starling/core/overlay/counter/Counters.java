package dev.starling.core.overlay.counter;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.SyncPeers;
import dev.starling.core.overlay.store.Disk;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes counters, and folds the shares of processes that have ended. See {@code
 * docs/internals/protocols/overlay.md}.
 *
 * <p>A counter is the sum of its shares. Each process adds to a share of its own ({@link Tally})
 * and copies no other, so processes with one name or with copies of one disk count independently.
 *
 * <p><b>Invariant.</b> Each amount is in exactly one share. A fold empties one share and adds its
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
 * <p>An emptied share is deleted only when its tally is among the {@link FoldedTallies}, so that
 * one of the two overrides its rows at all times.
 *
 * <p>The shares of a process that crashes and whose name never returns are not folded, because
 * nobody can tell it from a process that still counts behind a partition. They become {@link
 * PackedShares}.
 */
public final class Counters {
  /** Maximum number of shares that are folded in one step. */
  static final int MAX_FOLDS = 256;

  /**
   * A fulfilled will stays this long, for wills that name its writer and are still on their way.
   */
  private static final long FULFILLED_MILLIS = 10_000;

  /** Maximum number of shares that one write adds to a page. */
  private static final int MAX_PACKED = 128;

  private static final long RETRY_NANOS = 1_000_000_000;

  /** The time between two searches for the shares of nodes that are no members. */
  private static final long SWEEP_NANOS = 60_000_000_000L;

  /** Writes entries without regard to the limit for memory. A null value removes its key. */
  public interface Writer {
    void write(Now now, Map<OverlayKey, ? extends Value.@Nullable Dictionary> values);
  }

  private final OverlayReplica replica;
  private final ShareIndex index;
  private final Disk disk;
  private final OverlayMembers members;
  private final SyncPeers peers;
  private final Writer writer;

  /** The tallies of this process under earlier incarnations, until their shares are folded. */
  private final Set<String> former = new HashSet<>();

  /** Each task checks again whether it is due. */
  private final Queue<Consumer<Now>> tasks = new ArrayDeque<>();

  private Tally tally;

  /** The tallies whose nodes were no members at the last sweep. */
  private Set<String> absent = Set.of();

  private OptionalLong sweptNanos = OptionalLong.empty();

  public Counters(
      OverlayReplica replica,
      ShareIndex index,
      Disk disk,
      OverlayMembers members,
      SyncPeers peers,
      Writer writer) {
    this.peers = peers;
    this.replica = replica;
    this.index = index;
    this.disk = disk;
    this.members = members;
    this.writer = writer;
    this.tally = Tally.of(replica.self());
  }

  /**
   * Returns the share of this process after it has added to a counter.
   *
   * @throws OverlayException if the sum of this process exceeds the range of a {@code long}
   */
  public Map<OverlayKey, Value.Dictionary> add(String counter, long amount) {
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
  public void added(String counter) {
    index.staged(tally.toString(), counter);
  }

  private Value.Dictionary ownAfterAdding(String counter, long amount) {
    return share(counter, tally.toString())
        .count(replica.staged().next(replica.self()).counter(), amount)
        .toStored();
  }

  private CounterShare share(String counter, String holder) {
    return CounterShare.of(replica.staged().writes(ShareIndex.shareKey(counter, holder)))
        .merge(index.rowsOf(holder, packed(counter)));
  }

  private PackedShares packed(String counter) {
    return index.packed(replica.staged(), counter);
  }

  private void delete(Now now, OverlayKey key) {
    writer.write(now, Collections.singletonMap(key, null));
  }

  private boolean exists(String counter, String holder) {
    return replica.staged().get(ShareIndex.shareKey(counter, holder)) != null;
  }

  /** Returns whether a counter has a share that was not removed. */
  public boolean exists(String counter) {
    return !packed(counter).isEmpty()
        || index.holders().stream()
            .anyMatch(holder ->
                index.countersOf(holder).contains(counter) && !share(counter, holder).isRemoved());
  }

  /**
   * Returns the changes that remove a counter. The share of another member is canceled instead of
   * deleted: its next addition repeats its whole sum, of which only the new part must count.
   */
  public Map<OverlayKey, Value.@Nullable Dictionary> remove(String counter) {
    Map<OverlayKey, Value.@Nullable Dictionary> changes = new LinkedHashMap<>();
    for (String holder : index.holders()) {
      if (index.countersOf(holder).contains(counter) && exists(counter, holder)) {
        Tally other = Tally.parse(holder);
        CounterShare share = share(counter, holder);
        if (other == null || !mayStillAdd(holder, other)) {
          changes.put(ShareIndex.shareKey(counter, holder), null);
        } else if (!share.isRemoved() || packed(counter).find(holder) != null) {
          changes.put(ShareIndex.shareKey(counter, holder), share.canceled().toStored());
        }
      }
    }
    return changes;
  }

  /** A leaf does not learn of members that were down when it started. */
  private boolean mayStillAdd(String holder, Tally other) {
    return members.isListed(other.node()) || (members.isLeaf() && isAbsent(holder));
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
  public boolean bequeath(Now now, boolean again) {
    String first = Tally.of(replica.self()).toString();
    // Two members that leave at once may have named each other.
    boolean cycle = tally.number() > 0 && heirOf(first) != null && ownerOf(first).equals(first);
    boolean holds = (again || tally.number() == 0) && !index.countersOf(tally.toString()).isEmpty();
    if (!(cycle || holds) || !mayWrite(now)) {
      return false;
    }
    Tally heir = eldestHeir();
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

  /** Returns the eldest connected member that can take over shares and is not leaving, or null. */
  private @Nullable Tally eldestHeir() {
    Tally heir = null;
    for (String member : peers.names()) {
      OptionalLong incarnation = members.incarnationOf(member);
      if (incarnation.isPresent() && members.mayInherit(member)) {
        Tally candidate = new Tally(member, incarnation.getAsLong(), 0);
        if (heirOf(candidate.toString()) == null
            && (heir == null || candidate.incarnation() < heir.incarnation())) {
          heir = candidate;
        }
      }
    }
    return heir;
  }

  private void writeWill(Now now, String testator, String heir, long ttlMillis) {
    writer.write(
        now,
        Collections.singletonMap(
            ShareIndex.willKey(testator), new SharedEntry(Value.of(heir), ttlMillis).toStored()));
  }

  /** This process has taken another incarnation. */
  public void handleRenamed() {
    former.add(tally.toString());
    tally = Tally.of(replica.self());
    index.setChanged(true);
  }

  /** Deletes the entry of a tally if the counter is the same without it, now and later. */
  private void deleteIfVoid(Now now, String counter, String holder) {
    CounterShare share = share(counter, holder);
    if (share.isFolded()
        ? index.isFolded(holder)
        : share.isRemoved() && packed(counter).find(holder) == null) {
      delete(now, ShareIndex.shareKey(counter, holder));
    }
  }

  private void planDeletions(String holder) {
    for (String counter : index.removedOf(holder)) {
      tasks.add(now -> deleteIfVoid(now, counter, holder));
    }
  }

  /**
   * Plans to pack the shares of nodes that were no members in two sweeps in a row. A node that has
   * just started has met the members by then. Only the eldest node packs, to save writes.
   */
  private void sweep(Now now) {
    sweptNanos = OptionalLong.of(now.nanos());
    Set<String> before = absent;
    absent = new TreeSet<>(index.holders());
    absent.addAll(index.testators());
    absent.removeIf(holder -> !isAbsent(holder));
    Tally eldest = eldestHeir();
    if (eldest != null && eldest.incarnation() < tally.incarnation()) {
      return;
    }
    List<String> due = absent.stream().filter(before::contains).toList();
    Map<String, List<String>> batches = new HashMap<>();
    for (String holder : due) {
      for (String counter : index.countersOf(holder)) {
        List<String> open = batches.get(counter);
        if (open != null && open.size() < MAX_PACKED) {
          open.add(holder);
        } else {
          List<String> batch = new ArrayList<>(List.of(holder));
          batches.put(counter, batch);
          tasks.add(at -> pack(at, counter, batch));
        }
      }
    }
    due.forEach(holder -> tasks.add(at -> deleteWillWithoutHeir(at, holder)));
  }

  private boolean isAbsent(String holder) {
    Tally other = Tally.parse(holder);
    return other != null
        && !PackedShares.isPage(holder)
        && !other.node().equals(replica.node())
        && !members.isListed(other.node());
  }

  private void pack(Now now, String counter, List<String> holders) {
    Map<String, CounterShare> shares = new LinkedHashMap<>();
    for (String holder : holders) {
      deleteIfVoid(now, counter, holder);
      if (exists(counter, holder) && !index.isFolded(holder)) {
        shares.put(holder, share(counter, holder));
      }
    }
    if (shares.isEmpty()) {
      return;
    }
    PackedShares packed = packed(counter);
    String page = packed.openPage();
    // The page comes first, because the changes may be in several deltas.
    Map<OverlayKey, Value.@Nullable Dictionary> changes = new LinkedHashMap<>();
    changes.put(ShareIndex.shareKey(counter, page), packed.with(page, shares));
    shares.keySet().forEach(holder -> changes.put(ShareIndex.shareKey(counter, holder), null));
    index.staged(page, counter);
    writer.write(now, changes);
  }

  /** A will that another one names stays, because that one would get a second owner otherwise. */
  private void deleteWillWithoutHeir(Now now, String holder) {
    if (heirOf(holder) != null
        && isAbsent(ownerOf(holder))
        && index.testators().stream().noneMatch(other -> holder.equals(heirOf(other)))) {
      delete(now, ShareIndex.willKey(holder));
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
      if (index.isFolded(holder)) {
        planDeletions(holder);
      } else {
        countersOf(holder).forEach(counter -> tasks.add(now -> fold(now, counter, holder)));
      }
    }
    all.forEach(holder -> tasks.add(now -> fulfil(now, holder)));
    List<String> ended =
        former.stream()
            .filter(own -> index.isFolded(own) || index.countersOf(own).isEmpty())
            .toList();
    if (!ended.isEmpty()) {
      tasks.add(now -> ended.forEach(former::remove));
    }
  }

  /** Returns the counters in which a holder has an entry or rows. */
  private Set<String> countersOf(String holder) {
    Set<String> counters = index.packedCounters();
    counters.removeIf(counter -> packed(counter).find(holder) == null);
    index.countersOf(holder).stream().filter(each -> exists(each, holder)).forEach(counters::add);
    return counters;
  }

  private void fold(Now now, String counter, String holder) {
    String owner = ownerOf(holder);
    Tally predecessor = asPredecessor(owner);
    CounterShare share = share(counter, holder);
    if (share.isFolded() || index.isFolded(holder) || !(isOwn(owner) || predecessor != null)) {
      return;
    }
    Map<OverlayKey, Value.Dictionary> changes = new LinkedHashMap<>();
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
    changes.put(ShareIndex.shareKey(counter, holder), CounterShare.FOLDED.toStored());
    index.staged(holder, counter);
    writer.write(now, changes);
  }

  /** Returns the share under the bare name, with the sums that earlier releases have left in it. */
  private CounterShare combined(String counter) {
    return share(counter, replica.node())
        .combineRetired(incarnation ->
            replica.vector().get(Replica.of(replica.node(), incarnation)) == VersionVector.ALL);
  }

  /** Records a tally as folded once all its shares are, and then lets its will expire. */
  private void fulfil(Now now, String holder) {
    if (!index.isFolded(holder)) {
      Set<String> counters = countersOf(holder);
      if (!counters.isEmpty()) {
        if (counters.stream().allMatch(counter -> share(counter, holder).isFolded())) {
          writer.write(now, FoldedTallies.add(replica.staged(), holder));
        }
        return;
      }
    }
    Value.Dictionary will = replica.staged().get(ShareIndex.willKey(holder));
    String heir = heirOf(holder);
    if (will != null && heir != null && SharedEntry.ttlMillis(will) == 0) {
      writeWill(now, holder, heir, FULFILLED_MILLIS);
    }
  }

  private boolean mayWrite(Now now) {
    return members.mayWriteItself() && disk.refusal(now) == null;
  }

  /** Folds, packs and deletes the next shares. */
  public void advance(Now now) {
    if (untilSweepNanos(now) <= 0) {
      sweep(now);
    }
    if (isDue()) {
      foldNow(now);
    }
  }

  /** Same as {@link #advance}, without waiting for the data of the members. */
  public void foldNow(Now now) {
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
    if (!former.isEmpty() && !peers.hasDataOfAll()) {
      return false;
    }
    return !tasks.isEmpty() || (index.isChanged() && !index.isEmpty());
  }

  public long untilNextNanos(Now now) {
    if (!isDue() || !members.mayWriteItself()) {
      return untilSweepNanos(now);
    }
    return mayWrite(now) ? 0 : RETRY_NANOS;
  }

  private long untilSweepNanos(Now now) {
    if (!tasks.isEmpty() || index.isEmpty() || !members.mayWriteItself() || members.isLeaf()) {
      return Long.MAX_VALUE;
    }
    return sweptNanos.isEmpty() ? 0 : SWEEP_NANOS - (now.nanos() - sweptNanos.getAsLong());
  }
}
