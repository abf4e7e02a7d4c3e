package dev.starling.core.overlay.counter;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The shares of one counter whose processes are no members any more, and have left no heir. Each
 * takes a row of 32 bytes in a page instead of an entry of its own.
 *
 * <p>Such a share cannot be added to another one. Its process may still count behind a partition,
 * or a disk or backup may return with a later state of it, and only the sums tell which part of
 * that state is new. Two sides of a partition may also both pack it.
 *
 * <p><b>Invariant.</b> The share of a tally is the {@linkplain CounterShare#merge merge} of its
 * entry and all its rows. Packing therefore changes no total, whoever does it, how often, and
 * whatever happens concurrently. The rows of a {@linkplain FoldedTallies folded tally} do not
 * count.
 */
final class PackedShares {
  /** The pages are stored like the shares of a node with this name. No real node can have it. */
  static final String NODE = "departed";

  /** The {@linkplain Tally#id id} of the tally, and the three of {@link CounterShare#toRows}. */
  private static final int COLUMNS = 4;

  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final String counter;
  private final List<RowPage> pages;

  /**
   * Reads the pages of a counter.
   *
   * @param holders under which its pages are stored
   */
  PackedShares(
      CausalStore<OverlayKey, Value.Dictionary> store, String counter, List<String> holders) {
    this.store = store;
    this.counter = counter;
    this.pages = holders.stream().flatMap(holder -> read(holder).stream()).toList();
  }

  static boolean isPage(String holder) {
    return holder.startsWith(NODE + Tally.SEPARATOR);
  }

  private List<RowPage> read(String holder) {
    return RowPage.of(store.writes(ShareIndex.shareKey(counter, holder)), COLUMNS);
  }

  boolean isEmpty() {
    return pages.isEmpty();
  }

  /** Returns the merged rows of a tally; null if it has none. */
  @Nullable CounterShare find(String tally) {
    return isEmpty() ? null : find(Tally.id(tally));
  }

  @Nullable CounterShare find(long id) {
    CounterShare share = null;
    for (RowPage page : pages) {
      for (int row = page.ceiling(id); row < page.size() && page.get(row, 0) == id; row++) {
        share = share == null ? shareIn(page, row) : share.merge(shareIn(page, row));
      }
    }
    return share;
  }

  /** Returns all shares by the ids of their tallies. */
  NavigableMap<Long, CounterShare> all() {
    return sharesIn(pages);
  }

  private static NavigableMap<Long, CounterShare> sharesIn(List<RowPage> pages) {
    NavigableMap<Long, CounterShare> shares = new TreeMap<>();
    for (RowPage page : pages) {
      for (int row = 0; row < page.size(); row++) {
        shares.merge(page.get(row, 0), shareIn(page, row), CounterShare::merge);
      }
    }
    return shares;
  }

  private static CounterShare shareIn(RowPage page, int row) {
    return CounterShare.ofRow(page.get(row, 1), page.get(row, 2), page.get(row, 3));
  }

  /** Returns the holder of the first page that is not full. */
  String openPage() {
    for (int number = 0; ; number++) {
      String holder = NODE + Tally.SEPARATOR + number;
      if (RowPage.haveRoom(read(holder))) {
        return holder;
      }
    }
  }

  /**
   * Returns a page with the shares of more tallies. Earlier releases read it as a share with its
   * total.
   */
  Value.Dictionary with(String page, Map<String, CounterShare> more) {
    NavigableMap<Long, CounterShare> shares = sharesIn(read(page));
    more.forEach((tally, share) -> shares.merge(Tally.id(tally), share, CounterShare::merge));
    LongStream.Builder rows = LongStream.builder();
    shares.forEach((id, each) -> each.toRows(id, rows));
    long total = shares.values().stream().mapToLong(CounterShare::total).sum();
    Map<Value, Value> stored =
        new LinkedHashMap<>(CounterShare.EMPTY.absorb(0, total).toStored().entries());
    stored.put(Value.of(RowPage.KEY), RowPage.toStored(rows.build()));
    return new Value.Dictionary(stored);
  }
}
