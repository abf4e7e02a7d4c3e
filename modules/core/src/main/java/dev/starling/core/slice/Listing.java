package dev.starling.core.slice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an immutable list with one value for each node, and reads again only the values that have
 * changed. Not thread-safe, but its lists are.
 */
public final class Listing<V> {
  /** See {@link #isBehind}. */
  private static final int MAX_BEHIND = 16;

  /** The place of one node in the list. */
  public static final class Row {
    private final Listing<?> listing;
    private final String name;

    /** Its index in {@link Listing#outdated}; negative if its value is current. */
    private int index = -1;

    private boolean isListed;

    private Row(Listing<?> listing, String name) {
      this.listing = listing;
      this.name = name;
    }

    /** The value may have changed. */
    public void changed() {
      if (index < 0) {
        index = listing.outdated.size();
        listing.outdated.add(this);
      }
    }
  }

  private final List<Row> outdated = new ArrayList<>();
  private NameMap<V> values = NameMap.empty();

  /** Null if {@link #values} has changed. */
  private @Nullable List<V> list;

  /** Adds the row of a node that has none. */
  public Row add(String name) {
    Row row = new Row(this, name);
    row.changed();
    return row;
  }

  /** Removes a row. Its later changes are ignored. */
  public void remove(Row row) {
    if (row.index >= 0 && row.index < outdated.size()) {
      Row last = outdated.get(outdated.size() - 1);
      last.index = row.index;
      outdated.set(row.index, last);
      outdated.remove(outdated.size() - 1);
    }
    row.index = Integer.MAX_VALUE;
    set(row, null);
  }

  /** Returns whether so many rows have changed that they should be read before more do. */
  public boolean isBehind() {
    return outdated.size() >= MAX_BEHIND;
  }

  /**
   * Returns the values, sorted by name.
   *
   * @param reader gives the current value of a node, or null to leave it out
   */
  public List<V> read(Function<String, @Nullable V> reader) {
    // One copy of the whole tree costs less than a path for each of many rows.
    Map<String, V> replaced = outdated.size() > 4 + values.size() / 4 ? new HashMap<>() : null;
    for (int i = outdated.size() - 1; i >= 0; i--) {
      Row row = outdated.remove(i);
      row.index = -1;
      V value = reader.apply(row.name);
      if (replaced != null && value != null && row.isListed) {
        replaced.put(row.name, value);
      } else {
        set(row, value);
      }
    }
    if (replaced != null) {
      values = values.withEach(replaced::getOrDefault);
      list = null;
    }
    if (list == null) {
      list = values.toList();
    }
    return list;
  }

  private void set(Row row, @Nullable V value) {
    if (value != null || row.isListed) {
      row.isListed = value != null;
      values = values.with(row.name, value);
      list = null;
    }
  }
}
