package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.overlay.store.OwnedEntries;
import dev.starling.core.port.Now;
import dev.starling.core.value.Owner;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries whose lease has ended, in slices. It looks at a lease when its lock or its
 * entries change, and when it would run out.
 */
final class Orphans {
  /** The most locks that one input looks at. */
  private static final int SLICE = 512;

  private record Check(long dueNanos, String lock) {}

  private final BallotParts parts;
  private final OwnedEntries owned;
  private final Map<String, Check> checks = new HashMap<>();

  /** Compares differences, since the clock may wrap around. */
  private final NavigableSet<Check> byTime =
      new TreeSet<>((a, b) ->
          a.dueNanos() == b.dueNanos()
              ? a.lock().compareTo(b.lock())
              : Long.signum(a.dueNanos() - b.dueNanos()));

  /** The ended leases, each with the last key that was returned. They take turns. */
  private final SequencedMap<Owner, @Nullable OverlayKey> ended = new LinkedHashMap<>();

  Orphans(BallotParts parts) {
    this.parts = parts;
    this.owned = parts.store().ownedEntries();
    owned.uncheckAll();
  }

  /** Looks for leases that have ended, and has the server run when the next one may. */
  void advance(Now now) {
    for (int left = SLICE; left > 0 && untilCheckNanos(now) <= 0; left--) {
      String lock = owned.hasUnchecked() ? owned.takeUnchecked() : byTime.getFirst().lock();
      check(now, lock);
    }
    long untilNanos = untilCheckNanos(now);
    if (untilNanos != Long.MAX_VALUE) {
      parts.alarm().setWithin(now, Math.max(0, untilNanos));
    }
  }

  private long untilCheckNanos(Now now) {
    if (owned.hasUnchecked()) {
      return 0;
    }
    return byTime.isEmpty() ? Long.MAX_VALUE : byTime.getFirst().dueNanos() - now.nanos();
  }

  private void check(Now now, String lock) {
    Check planned = checks.remove(lock);
    if (planned != null) {
      byTime.remove(planned);
    }
    // Nothing takes a check back when the last entry goes, so none may be far ahead.
    long untilNanos = parts.mandate().leaseNanos();
    boolean lasts = false;
    for (Owner owner : owned.ownersOf(lock)) {
      long leftMillis = parts.leased().leftMillis(now, owner);
      if (leftMillis == 0) {
        ended.put(owner, null);
      } else {
        lasts = true;
        untilNanos = Math.min(untilNanos, Duration.ofMillis(leftMillis).toNanos());
      }
    }
    if (lasts) {
      Check next = new Check(now.nanos() + untilNanos, lock);
      checks.put(lock, next);
      byTime.add(next);
    }
  }

  boolean mayHaveNext() {
    return !ended.isEmpty();
  }

  /** Returns the next key of an ended lease; null if that lease has no further one. */
  @Nullable OverlayKey next() {
    var first = ended.pollFirstEntry();
    OverlayKey key = owned.next(first.getKey(), first.getValue());
    if (key != null) {
      ended.put(first.getKey(), key);
    }
    return key;
  }
}
