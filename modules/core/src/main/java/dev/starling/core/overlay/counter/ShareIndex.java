package dev.starling.core.overlay.counter;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.ShareListener;
import dev.starling.core.port.EventSink;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds the shares of counters and the wills in the store, and creates the events of counters. */
public final class ShareIndex implements ShareListener {
  /** A kind of collection that {@link SharedKey} does not know, so that no interface lists it. */
  private static final String WILL = "\u001fw\u001f";

  /**
   * For each holder, which is a tally, the name of a node or a page, what its entry adds to each
   * counter. That is empty if the share was removed, or is not on disk yet. It is empty for pages,
   * too: {@link PackedShares#NODE} has the total of all rows.
   */
  private final NavigableMap<String, Map<String, OptionalLong>> totals = new TreeMap<>();

  private final Set<String> testators = new TreeSet<>();
  private final FoldedTallies folded = new FoldedTallies();
  private boolean changed = true;

  public ShareIndex(CausalStore<OverlayKey, Value.Dictionary> store) {
    Set<String> counters = new HashSet<>();
    store.forEachKey(key -> {
      if (covers(key)) {
        SharedKey place = SharedKey.of(key);
        if (place == null) {
          update(0, key, store, true, event -> {});
        } else {
          staged(place.key(), place.collection());
          counters.add(place.collection());
        }
      }
    });
    counters.forEach(counter -> new Update(0, counter, store, event -> {}).recountAll());
  }

  static OverlayKey shareKey(String counter, String holder) {
    return new OverlayKey(
        OverlayKind.ANNOTATION, SharedKey.prefix(SharedKind.COUNTER, counter) + holder);
  }

  /** Returns whether a key is the share to which one of some processes adds. */
  public static boolean isShareOf(OverlayKey key, Predicate<Replica> processes) {
    SharedKey place = SharedKey.of(key);
    Tally tally = place == null ? null : Tally.parse(place.key());
    return tally != null && processes.test(tally.process());
  }

  static OverlayKey willKey(String tally) {
    return new OverlayKey(OverlayKind.ANNOTATION, WILL + tally);
  }

  /** Returns whether a key is that of a share, a will or a page. */
  @Override
  public boolean covers(OverlayKey key) {
    String id = key.id();
    return SharedKey.isShared(key)
        && id.length() > 1
        && (id.charAt(1) == 'c' || id.startsWith(WILL) || id.startsWith(FoldedTallies.PREFIX));
  }

  @Override
  public void update(
      long epochMillis,
      OverlayKey key,
      CausalStore<OverlayKey, Value.Dictionary> store,
      boolean staged,
      EventSink events) {
    SharedKey place = SharedKey.of(key);
    if (place != null) {
      new Update(epochMillis, place.collection(), store, events).changed(place.key(), staged);
    } else if (key.id().startsWith(FoldedTallies.PREFIX)) {
      changed = true;
      long[] ids = folded.update(key, store);
      for (String counter : packedCounters()) {
        PackedShares packed = packed(store, counter);
        if (Arrays.stream(ids).anyMatch(id -> packed.find(id) != null)) {
          new Update(epochMillis, counter, store, events).recountAll();
        }
      }
    } else {
      updateWill(key, store.get(key) != null);
    }
  }

  /** Brings the totals of one counter up to date. */
  private final class Update {
    private final long epochMillis;
    private final String counter;
    private final CausalStore<OverlayKey, Value.Dictionary> store;
    private final EventSink events;

    Update(
        long epochMillis,
        String counter,
        CausalStore<OverlayKey, Value.Dictionary> store,
        EventSink events) {
      this.epochMillis = epochMillis;
      this.counter = counter;
      this.store = store;
      this.events = events;
    }

    void changed(String holder, boolean staged) {
      boolean listed = staged || store.get(shareKey(counter, holder)) != null;
      if (PackedShares.isPage(holder)) {
        set(holder, OptionalLong.empty(), listed);
        recountAll();
      } else {
        recount(holder, packed(store, counter), listed);
      }
    }

    void recountAll() {
      PackedShares packed = packed(store, counter);
      for (String holder : List.copyOf(holders())) {
        if (countersOf(holder).contains(counter)
            && !CounterShare.nodeOf(holder).equals(PackedShares.NODE)) {
          recount(holder, packed, true);
        }
      }
      Map<Long, CounterShare> rows = packed.all();
      rows.keySet().removeIf(folded::contains);
      long total = rows.values().stream().mapToLong(CounterShare::total).sum();
      set(
          PackedShares.NODE,
          packed.isEmpty() ? OptionalLong.empty() : OptionalLong.of(total),
          !packed.isEmpty());
    }

    private void recount(String holder, PackedShares packed, boolean listed) {
      var writes = store.writes(shareKey(counter, holder));
      CounterShare rows = rowsOf(holder, packed);
      CounterShare share = CounterShare.of(writes).merge(rows);
      long total = share.total() - rows.total();
      boolean absent = writes.isEmpty() || (share.isRemoved() && total == 0);
      changed |= share.isRemoved() && !writes.isEmpty();
      set(holder, absent ? OptionalLong.empty() : OptionalLong.of(total), listed);
    }

    private void set(String holder, OptionalLong total, boolean listed) {
      String node = CounterShare.nodeOf(holder);
      OptionalLong before = totalOfNode(node, counter);
      if (listed) {
        sharesOf(holder).put(counter, total);
      } else {
        remove(holder, counter);
      }
      OptionalLong after = totalOfNode(node, counter);
      if (!before.equals(after)) {
        events.emit(
            new SwarmEvent.SharedChanged(
                epochMillis,
                SharedKind.COUNTER,
                counter,
                node,
                Value.of(before.orElse(0)),
                after.isEmpty() ? null : Value.of(after.getAsLong())));
      }
    }
  }

  /** Returns what the pages have of a holder; nothing if it is folded. */
  CounterShare rowsOf(String holder, PackedShares packed) {
    CounterShare rows = packed.find(holder);
    return rows == null || isFolded(holder) ? CounterShare.EMPTY : rows;
  }

  PackedShares packed(CausalStore<OverlayKey, Value.Dictionary> store, String counter) {
    return new PackedShares(store, counter, talliesOf(PackedShares.NODE));
  }

  /** Returns the counters that have pages. */
  Set<String> packedCounters() {
    Set<String> counters = new TreeSet<>();
    talliesOf(PackedShares.NODE).forEach(page -> counters.addAll(countersOf(page)));
    return counters;
  }

  /** Returns whether the store says that all shares of a tally were folded. */
  boolean isFolded(String tally) {
    return folded.contains(Tally.id(tally));
  }

  /** See {@link CounterShare#totalsIn}. */
  public Map<SharedKey, Long> totals() {
    Map<SharedKey, Long> all = new HashMap<>();
    totals.forEach((holder, shares) ->
        shares.forEach((counter, total) -> {
          SharedKey key = new SharedKey(SharedKind.COUNTER, counter, CounterShare.nodeOf(holder));
          total.ifPresent(amount -> all.merge(key, amount, Long::sum));
        }));
    return all;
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

  private OptionalLong totalOfNode(String node, String counter) {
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
    List<String> holders = talliesOf(node);
    holders.add(node);
    return holders;
  }

  private List<String> talliesOf(String node) {
    return new ArrayList<>(
        totals.subMap(node + Tally.SEPARATOR, node + (char) (Tally.SEPARATOR + 1)).keySet());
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

  boolean isEmpty() {
    return totals.isEmpty() && testators.isEmpty();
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
   * Returns whether a will, a fold or a removal has arrived since {@link #setChanged} was called
   * with false.
   */
  boolean isChanged() {
    return changed;
  }

  void setChanged(boolean isChanged) {
    changed = isChanged;
  }

  @Override
  public void handleRetired() {
    changed = true;
  }
}
