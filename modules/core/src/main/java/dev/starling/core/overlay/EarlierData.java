package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.counter.ShareIndex;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The shared data that a leaf had before it started under another swarm name. The rest of its store
 * is what it has written since, and no other node has seen any of that.
 */
public final class EarlierData {
  private final OverlayReplica replica;
  private final ShareIndex shares;
  private final long sinceIncarnation;

  EarlierData(OverlayReplica replica, ShareIndex shares, long sinceIncarnation) {
    this.replica = replica;
    this.shares = shares;
    this.sinceIncarnation = sinceIncarnation;
  }

  private boolean isOwn(Replica writer) {
    return LeaderWriters.homeOf(writer).equals(replica.node());
  }

  /** A ballot is, like an incarnation, about the time in microseconds at which it has begun. */
  private boolean isLater(Replica writer) {
    return isOwn(writer) && writer.incarnation() >= sinceIncarnation;
  }

  /** Folding and canceling copy the amounts of earlier shares into later writes. */
  private boolean isKept(Write<OverlayKey, Value.Dictionary> write) {
    return isLater(write.dot().replica())
        && (!shares.covers(write.key()) || ShareIndex.isShareOf(write.key(), this::isLater));
  }

  private List<Replica> writers() {
    return replica.vector().toMap().keySet().stream().filter(each -> !isLater(each)).toList();
  }

  /** Returns whether this node knew of no change at all. */
  public boolean isEmpty() {
    return writers().isEmpty();
  }

  /**
   * Returns whether a vector has a writer of these data. A retirement covers all earlier processes
   * of a name, also those in other swarms, so it counts only if it covers all other nodes' writers.
   *
   * @param staysInSwarm selects the names whose retirements can prove anything
   */
  public boolean sharesWriterWith(VersionVector theirs, Predicate<String> staysInSwarm) {
    List<Replica> writers = writers();
    Map<String, Long> retired = theirs.retired();
    for (Replica writer : writers) {
      long counter = theirs.get(writer);
      if ((counter > 0 && counter != VersionVector.ALL)
          || (Objects.equals(retired.get(writer.node()), writer.incarnation())
              && staysInSwarm.test(writer.node()))) {
        return true;
      }
    }
    List<Replica> others = writers.stream().filter(each -> !isOwn(each)).toList();
    return others.stream().anyMatch(each -> staysInSwarm.test(each.node()))
        && others.stream().allMatch(each -> theirs.get(each) == VersionVector.ALL);
  }

  /** Returns the writes that {@link #drop} would remove. */
  public CausalStore<OverlayKey, Value.Dictionary> writes() {
    return select(
        replica.store(),
        replica.vector(),
        write -> !isKept(write) && !HiddenEntries.includes(write.key()));
  }

  /** Removes these data from memory, with the usual events. No member may be connected. */
  public void drop(Now now) {
    replica.reduce(now, this::laterPart, this::laterPart);
  }

  private CausalStore<OverlayKey, Value.Dictionary> laterPart(
      CausalStore<OverlayKey, Value.Dictionary> store) {
    Map<Replica, Long> counters = new HashMap<>(store.vector().toMap());
    counters.keySet().removeIf(writer -> !isLater(writer));
    return select(store, VersionVector.of(counters), this::isKept);
  }

  private Delta<OverlayKey, Value.Dictionary> laterPart(Delta<OverlayKey, Value.Dictionary> delta) {
    List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>();
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      List<Dot> replaced = entry.replaced().stream().filter(dot -> isLater(dot.replica())).toList();
      var writes = entry.writes().stream().filter(this::isKept).toList();
      if (!replaced.isEmpty() || !writes.isEmpty()) {
        entries.add(new Delta.Entry<>(entry.key(), replaced, writes));
      }
    }
    return new Delta<>(delta.spans(), entries);
  }

  private static CausalStore<OverlayKey, Value.Dictionary> select(
      CausalStore<OverlayKey, Value.Dictionary> store,
      VersionVector vector,
      Predicate<Write<OverlayKey, Value.Dictionary>> wanted) {
    var selected = new CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary>(vector);
    store.forEachKey(key -> store.writes(key).stream().filter(wanted).forEach(selected::add));
    return selected.toStore();
  }
}
