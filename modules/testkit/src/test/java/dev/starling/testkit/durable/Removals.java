package dev.starling.testkit.durable;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.BASES;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.testkit.support.DurableFleet;
import dev.starling.testkit.support.SyncedKeys;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Judges removals by the copies of a key that the test has seen in stores and on disks. A disk that
 * has never had the key does not count as having stored its removal.
 *
 * <p>A restricted leaf repeats an unanswered write at another base. If that base has not heard of
 * the first copy, it makes a second one, and a removal takes only the copies that its node has. So
 * a copy of such a write counts as removed although that of another base is left.
 */
final class Removals {
  private final DurableFleet fleet;
  private final Map<String, Set<Dot>> seen = new HashMap<>();
  private final Set<String> ofRestrictedLeaf = new HashSet<>();

  Removals(DurableFleet fleet) {
    this.fleet = fleet;
  }

  void handleWrittenByRestrictedLeaf(String word) {
    ofRestrictedLeaf.add(word);
  }

  /** Looks for further copies of a key, and returns all that were ever found. */
  Set<Dot> observe(String word) {
    Set<Dot> copies = seen.computeIfAbsent(word, none -> new HashSet<>());
    for (String node : BASES) {
      copies.addAll(SyncedKeys.copies(fleet.synced.store(node), word));
      if (fleet.swarm.node(node).isAlive()) {
        copies.addAll(SyncedKeys.copies(memory(node), word));
      }
    }
    return copies;
  }

  /** Returns the copies whose removal is on {@code enough} disks. */
  List<Dot> stored(String word, Predicate<Predicate<String>> enough) {
    return observe(word).stream()
        .filter(copy -> enough.test(node -> isRemoved(fleet.synced.store(node), word, copy)))
        .toList();
  }

  /** Returns whether a running node has the removal of these copies. */
  boolean areGone(String node, String word, Collection<Dot> copies) {
    observe(word);
    return !copies.isEmpty()
        && copies.stream().allMatch(copy -> isRemoved(memory(node), word, copy));
  }

  private boolean isRemoved(
      CausalStore<OverlayKey, Value.Dictionary> store, String word, Dot copy) {
    List<Dot> left = SyncedKeys.copies(store, word);
    return store.vector().contains(copy)
        && left.stream()
            .allMatch(other -> ofRestrictedLeaf.contains(word) && !isOfOneBase(copy, other));
  }

  private static boolean isOfOneBase(Dot copy, Dot other) {
    return copy.replica().node().equals(other.replica().node());
  }

  private CausalStore<OverlayKey, Value.Dictionary> memory(String node) {
    return worldOf(fleet.swarm).requireProcess(node).core().overlay().snapshot().store();
  }
}
