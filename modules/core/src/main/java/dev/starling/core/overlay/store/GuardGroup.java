package dev.starling.core.overlay.store;

import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one thread holds, which can be thousands.
 *
 * <p>While all of them last and have timestamps left, a write needs only the strictest ones: that
 * with the highest floor, the lowest ceiling and the earliest end. So the group looks at all
 * members only after a lease of the node has begun, ended or been renewed. The others do not see
 * each write, and can therefore refuse a late write that would only replace the thread's own.
 *
 * <p>A member that its holder has closed no longer counts, since another thread can close it while
 * a write waits for the event loop.
 *
 * <p>Belongs to the event loop, apart from {@link #isSucceeded} and {@link #includes}.
 */
public final class GuardGroup {
  /** A group of this size has no members to leave out. */
  private static final int STRICTEST = 3;

  private final List<WriteGuard> members;
  private final WriteGuards ofNode;

  /** Null while a write needs all members. */
  private @Nullable List<WriteGuard> strictest;

  /** The members that must still learn that there are writes under them. */
  private final List<WriteGuard> unwritten = new ArrayList<>();

  /** The {@link WriteGuards#changes} and the end of the time for which those were chosen. */
  private long chosenAt;

  private long untilNanos;

  /** The last {@link WriteGuards#changes} at which no member had a successor. */
  private volatile long unsucceededAt = -1;

  /** Creates a group of at least one lease. All are of one node. */
  public GuardGroup(List<WriteGuard> members) {
    this.members = members;
    this.ofNode = members.get(0).ofNode();
  }

  public boolean includes(WriteGuard lease) {
    return members.contains(lease);
  }

  /** Returns the leases for a write under this group and some others. */
  public List<WriteGuard> and(Now now, List<WriteGuard> others) {
    List<WriteGuard> all = new ArrayList<>(others);
    // The refusal of a late write must reach each lease, so that its release reports it.
    List<WriteGuard> few = allLast(now, others) ? strictest(now) : null;
    if (few == null) {
      all.addAll(open());
    } else {
      unwritten.removeIf(WriteGuard::hasWrites);
      all.addAll(few);
      all.addAll(unwritten);
    }
    return all;
  }

  /** Returns whether a write that is made now would not be late. */
  public boolean lasts(Now now) {
    return strictest(now) != null || allLast(now, open());
  }

  /** See {@link WriteGuard#isSucceeded}. */
  public boolean isSucceeded() {
    long changes = ofNode.changes();
    if (changes != unsucceededAt) {
      if (open().stream().anyMatch(WriteGuard::isSucceeded)) {
        return true;
      }
      unsucceededAt = changes;
    }
    return false;
  }

  private @Nullable List<WriteGuard> strictest(Now now) {
    if (strictest == null || chosenAt != ofNode.changes() || now.elapsedNanos() - untilNanos >= 0) {
      strictest = members.size() > STRICTEST ? choose(now) : null;
    }
    return strictest;
  }

  private @Nullable List<WriteGuard> choose(Now now) {
    List<WriteGuard> open = open();
    if (open.isEmpty() || !allLast(now, open)) {
      return null;
    }
    // Beyond a ceiling, each lease must hold the write back. No lease runs out before its ceiling.
    long leftNanos =
        open.stream().mapToLong(each -> each.stamps().untilCeilingNanos(now)).min().orElseThrow();
    if (leftNanos <= 0) {
      return null;
    }
    chosenAt = ofNode.changes();
    untilNanos = now.elapsedNanos() + leftNanos;
    List<WriteGuard> chosen =
        List.of(
            Collections.max(open, Comparator.comparingLong(WriteGuard::floor)),
            Collections.min(open, Comparator.comparingLong(WriteGuard::ceiling)),
            Collections.min(open, Comparator.comparingLong(each -> each.stamps().end())));
    unwritten.clear();
    open.stream()
        .filter(each -> !each.hasWrites() && !chosen.contains(each))
        .forEach(unwritten::add);
    return chosen.stream().distinct().toList();
  }

  /** Returns the newest leases, and beyond that number also the one that ends first. */
  public List<WriteGuard> newest(Now now, int most) {
    List<WriteGuard> some =
        new ArrayList<>(members.subList(Math.max(0, members.size() - most), members.size()));
    List<WriteGuard> few = members.size() > most ? strictest(now) : null;
    if (few != null) {
      some.addAll(0, few);
    }
    some.removeIf(WriteGuard::wasClosed);
    return some;
  }

  private List<WriteGuard> open() {
    List<WriteGuard> open = new ArrayList<>(members);
    open.removeIf(WriteGuard::wasClosed);
    return open;
  }

  private static boolean allLast(Now now, List<WriteGuard> leases) {
    for (WriteGuard lease : leases) {
      if (!lease.lasts(now)) {
        return false;
      }
    }
    return true;
  }
}
