package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the shares of counters and the wills in the store, and creates the events of counters. */
final class ShareIndex {
  /** A kind of collection that {@link SharedKey} does not know, so that no interface lists it. */
  private static final String WILL = "\u001fw\u001f";

  /**
   * For each holder, which is a tally or the name of a node, the total of its share in each
   * counter. The total is empty if the share was removed, or is not on disk yet.
   */
  private final NavigableMap<String, Map<String, OptionalLong>> totals = new TreeMap<>();

  private final Set<String> testators = new TreeSet<>();
  private boolean changed = true;

  static OverlayKey shareKey(String counter, String holder) {
    return new OverlayKey(
        OverlayKind.ANNOTATION, SharedKey.prefix(SharedKind.COUNTER, counter) + holder);
  }

  static OverlayKey willKey(String tally) {
    return new OverlayKey(OverlayKind.ANNOTATION, WILL + tally);
  }

  /** Returns whether a key is that of a share or a will. */
  static boolean covers(OverlayKey key) {
    String id = key.id();
    return SharedKey.isShared(key)
        && id.length() > 1
        && (id.charAt(1) == 'c' || id.startsWith(WILL));
  }

  /**
   * The writes of a key that this index {@link #covers} may have changed.
   *
   * @param staged whether the key has writes, counting those that are not on disk yet
   * @return the event for the shares of that node together; null if they are as before
   */
  @Nullable SwarmEvent update(
      long epochMillis,
      OverlayKey key,
      List<Write<OverlayKey, Value.Dictionary>> writes,
      boolean staged) {
    SharedKey place = SharedKey.of(key);
    if (place == null) {
      updateWill(key, !writes.isEmpty());
      return null;
    }
    String counter = place.collection();
    String node = CounterShare.nodeOf(place.key());
    OptionalLong before = totalOf(node, counter);
    CounterShare share = CounterShare.of(writes);
    boolean removed = share.isRemoved();
    changed |= removed && !writes.isEmpty();
    if (writes.isEmpty() && !staged) {
      remove(place.key(), counter);
    } else {
      sharesOf(place.key())
          .put(counter, removed ? OptionalLong.empty() : OptionalLong.of(share.total()));
    }
    OptionalLong after = totalOf(node, counter);
    return before.equals(after)
        ? null
        : new SwarmEvent.SharedChanged(
            epochMillis,
            SharedKind.COUNTER,
            counter,
            node,
            Value.of(before.orElse(0)),
            after.isEmpty() ? null : Value.of(after.getAsLong()));
  }

  private void updateWill(OverlayKey key, boolean exists) {
    if (!key.id().startsWith(WILL)) {
      return;
    }
    String tally = key.id().substring(WILL.length());
    if (exists) {
      testators.add(tally);
      changed = true;
    } else {
      testators.remove(tally);
    }
  }

  private OptionalLong totalOf(String node, String counter) {
    long sum = 0;
    boolean any = false;
    for (String holder : holdersOf(node)) {
      OptionalLong total =
          totals.getOrDefault(holder, Map.of()).getOrDefault(counter, OptionalLong.empty());
      sum += total.orElse(0);
      any |= total.isPresent();
    }
    return any ? OptionalLong.of(sum) : OptionalLong.empty();
  }

  /** Returns the name of a node, and its tallies that have shares. */
  List<String> holdersOf(String node) {
    List<String> holders =
        new ArrayList<>(
            totals.subMap(node + Tally.SEPARATOR, node + (char) (Tally.SEPARATOR + 1)).keySet());
    holders.add(node);
    return holders;
  }

  private Map<String, OptionalLong> sharesOf(String holder) {
    return totals.computeIfAbsent(holder, none -> new HashMap<>());
  }

  /** This node has written a share that is not on disk yet. */
  void staged(String holder, String counter) {
    sharesOf(holder).putIfAbsent(counter, OptionalLong.empty());
  }

  private void remove(String holder, String counter) {
    Map<String, OptionalLong> shares = totals.get(holder);
    if (shares != null && shares.remove(counter) != null && shares.isEmpty()) {
      totals.remove(holder);
    }
  }

  Set<String> holders() {
    return totals.keySet();
  }

  Set<String> countersOf(String holder) {
    return totals.getOrDefault(holder, Map.of()).keySet();
  }

  /** Returns the counters in which the share of a holder may have been removed. */
  List<String> removedOf(String holder) {
    return totals.getOrDefault(holder, Map.of()).entrySet().stream()
        .filter(share -> share.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the tallies that have a will. */
  Set<String> testators() {
    return testators;
  }

  /**
   * Returns whether a will or a removal has arrived since {@link #setChanged} was called with
   * false.
   */
  boolean isChanged() {
    return changed;
  }

  void setChanged(boolean isChanged) {
    changed = isChanged;
  }
}
