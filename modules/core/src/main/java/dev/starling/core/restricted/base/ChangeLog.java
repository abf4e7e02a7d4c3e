package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.FeedMessage;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored changes of a region that some of its readers have yet to get.
 *
 * <p>A key has only its last change here, with one exception: an earlier one stays if it is in a
 * turn, and is the first of that key that some reader is yet to reach or to send. Otherwise a key
 * that changes all the time would keep moving to the end, and a leaf on a slow link would never get
 * it. To tell the first that a reader is yet to send, the last that it has sent stays, too.
 */
final class ChangeLog {
  /** A key has changed. Its value is read from the store when it is sent. */
  static final class Change {
    final ChangeLog log;
    final OverlayKey key;
    final long number;

    /** The timestamp of the new value; 0 for a removal, whose time is not known. */
    final long stamp;

    /** The highest timestamp of the values before. A removal is sent with it. */
    final long lastStamp;

    /** The number of the next change of this key. */
    long nextNumber = Long.MAX_VALUE;

    /** The id of the reader whose leaf has this value because it has written it; otherwise 0. */
    long author;

    /** How many readers have this change in their {@link EarlyValues}. */
    int sentEarly;

    /** The previous change of this key that was kept. */
    private @Nullable Change earlier;

    /** After so many further changes of this key, all that were kept are checked again. */
    private int untilReview;

    private Change(ChangeLog log, OverlayKey key, long number, long stamp, long lastStamp) {
      this.log = log;
      this.key = key;
      this.number = number;
      this.stamp = stamp;
      this.lastStamp = lastStamp;
    }

    boolean isRemoval() {
      return stamp == 0;
    }
  }

  private final ChangeLogs all;
  private final NavigableMap<Long, Change> changes = new TreeMap<>();
  private Map<OverlayKey, Change> latest = Map.of();

  /** How many readers have taken all changes up to each number. */
  private final NavigableMap<Long, Integer> positions = new TreeMap<>();

  /** The readers that have had all changes, in the order in which they got there. */
  private final Set<LogReader> idle = new LinkedHashSet<>(2);

  /** How many turns readers have yet to finish, and where the latest one ends. */
  private int turns;

  private long turnsEnd;
  private long last;
  private long lastRemoval;
  private long lastAtomic;
  private long lastDropped;

  ChangeLog(ChangeLogs all) {
    this.all = all;
  }

  boolean hasReaders() {
    return !positions.isEmpty();
  }

  void append(OverlayKey key, long stamp, long lastStamp) {
    if (latest.isEmpty()) {
      latest = new HashMap<>(2);
    }
    Change before = latest.get(key);
    last = all.nextNumber();
    Change change =
        new Change(
            this,
            key,
            last,
            stamp,
            before == null ? lastStamp : Math.max(lastStamp, before.lastStamp));
    lastRemoval = change.isRemoval() ? last : lastRemoval;
    latest.put(key, change);
    changes.put(last, change);
    all.countChanges(1);
    if (before != null) {
      change.earlier = before;
      if (before.untilReview == 0) {
        change.untilReview = dropEarlier(change, Integer.MAX_VALUE);
      } else {
        change.untilReview = before.untilReview - 1;
        dropEarlier(change, 1);
      }
    }
    trim(2);
    if (!idle.isEmpty()) {
      all.grown.add(this);
    }
  }

  /**
   * Drops the earlier changes of a key that keep no reader's place, and returns how many it has
   * kept. Without this, one slow leaf would make the log hold each change that a fast one has got.
   */
  private int dropEarlier(Change newest, int mostKept) {
    int kept = 0;
    Change later = newest;
    for (Change each = later.earlier; each != null && kept < mostKept; each = later.earlier) {
      if (keepsPlace(each)) {
        each.nextNumber = later.number;
        later = each;
        kept++;
      } else {
        later.earlier = each.earlier;
        all.countChanges(changes.remove(each.number) == null ? 0 : -1);
      }
    }
    return kept;
  }

  private boolean keepsPlace(Change change) {
    if (change.sentEarly > 0) {
      return true;
    }
    Long position =
        turns > 0 && change.number <= turnsEnd ? positions.lowerKey(change.number) : null;
    Change earlier = change.earlier;
    return position != null
        && (earlier == null
            || earlier.number <= position
            || earlier.sentEarly > 0
            // A turn sends removals first, and has passed over one that a value has followed.
            || (earlier.isRemoval() && !change.isRemoval()));
  }

  /** Drops some of the oldest changes, if all readers have them or the log is too long. */
  private void trim(int most) {
    long taken = positions.isEmpty() ? last : positions.firstKey();
    if (taken >= last) {
      all.countChanges(-changes.size());
      changes.clear();
      latest = Map.of();
      return;
    }
    for (int i = 0; i < most && (changes.firstKey() <= taken || isTooLong()); i++) {
      Change oldest = changes.pollFirstEntry().getValue();
      latest.remove(oldest.key, oldest);
      oldest.earlier = null;
      lastDropped = oldest.number;
      all.countChanges(-1);
    }
  }

  private boolean isTooLong() {
    return latest.size() > all.maxKeysOfOne()
        || (all.isFull() && changes.size() > FeedMessage.MAX_ITEMS);
  }

  @Nullable Change latest(OverlayKey key) {
    return latest.get(key);
  }

  Collection<Change> between(long after, long upTo) {
    return last <= after ? List.of() : changes.subMap(after, false, upTo, true).values();
  }

  boolean hasChangesAfter(long position) {
    return last > position;
  }

  boolean hasRemovalsAfter(long position) {
    return lastRemoval > position;
  }

  /** The last change may be a part of a transaction. */
  void markAtomic() {
    lastAtomic = last;
  }

  boolean hasAtomicAfter(long position) {
    return lastAtomic > position;
  }

  boolean hasDroppedAfter(long position) {
    return lastDropped > position;
  }

  /** Keeps the changes after a position for one more reader. */
  void hold(long position) {
    positions.merge(position, 1, Integer::sum);
  }

  void release(long position) {
    positions.computeIfPresent(position, (same, count) -> count == 1 ? null : count - 1);
    trim(Slice.SHARE);
  }

  void handleTurnsBegun(int count, long end) {
    turns += count;
    turnsEnd = Math.max(turnsEnd, end);
  }

  void handleTurnsEnded(int count) {
    turns -= count;
  }

  void setIdle(LogReader reader, boolean isIdle) {
    if (isIdle) {
      idle.add(reader);
    } else {
      idle.remove(reader);
    }
  }

  /** Returns an idle reader for which this log has news; null if there is none. */
  @Nullable LogReader nextToWake() {
    LogReader first = idle.isEmpty() ? null : idle.iterator().next();
    return first != null && hasChangesAfter(first.lastEnd()) ? first : null;
  }
}
