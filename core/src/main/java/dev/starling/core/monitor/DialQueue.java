package dev.starling.core.monitor;

import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The candidates that wait for a dial. Among those that are due, urgent ones come first, then
 * members, then strangers, and the longest overdue of each first.
 */
final class DialQueue {
  /** The position of a candidate in one of the queues. */
  record Place(NavigableSet<Place> queue, long dueNanos, long number, Candidate candidate)
      implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      // Compares the difference, since the clock may wrap around.
      int byTime = Long.signum(dueNanos - other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final NavigableSet<Place> urgent = new TreeSet<>();
  private final NavigableSet<Place> members = new TreeSet<>();
  private final NavigableSet<Place> strangers = new TreeSet<>();
  private long added;

  /** Adds, moves or removes a candidate, according to its state. */
  void update(Candidate candidate) {
    remove(candidate);
    if (candidate.awaitsDial()) {
      NavigableSet<Place> queue =
          candidate.urgent ? urgent : candidate.isStranger() ? strangers : members;
      candidate.place = new Place(queue, candidate.nextDialNanos, added++, candidate);
      queue.add(candidate.place);
    }
  }

  void remove(Candidate candidate) {
    if (candidate.place != null) {
      candidate.place.queue().remove(candidate.place);
      candidate.place = null;
    }
  }

  /** Returns the candidate to dial next; null if none is due. */
  @Nullable Candidate due(long nowNanos, boolean withStrangers) {
    if (untilNanos(urgent, nowNanos) == 0) {
      return urgent.first().candidate();
    }
    if (untilNanos(members, nowNanos) == 0) {
      return members.first().candidate();
    }
    return withStrangers && untilNanos(strangers, nowNanos) == 0
        ? strangers.first().candidate()
        : null;
  }

  /** Returns the nanoseconds until a candidate is due; {@link Long#MAX_VALUE} if there is none. */
  long untilDueNanos(long nowNanos, boolean withStrangers) {
    long until = Math.min(untilNanos(urgent, nowNanos), untilNanos(members, nowNanos));
    return withStrangers ? Math.min(until, untilNanos(strangers, nowNanos)) : until;
  }

  private static long untilNanos(NavigableSet<Place> queue, long nowNanos) {
    return queue.isEmpty() ? Long.MAX_VALUE : Math.max(queue.first().dueNanos() - nowNanos, 0);
  }
}
