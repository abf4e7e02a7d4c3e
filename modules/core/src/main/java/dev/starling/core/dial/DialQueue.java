package dev.starling.core.dial;

import dev.starling.core.port.Now;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All dials that wait, by the rank of their {@link Reason}, and the longest overdue first. */
final class DialQueue {
  /** The claim of one node to a dial. */
  static final class Ticket {
    final String node;
    private @Nullable Place place;
    private @Nullable Reason runningFor;

    Ticket(String node) {
      this.node = node;
    }

    boolean isRunning() {
      return runningFor != null;
    }
  }

  /** Why a ticket waits, and until when. */
  record Place(Reason reason, long dueNanos, long number, Ticket ticket)
      implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      // Compares the difference, since the clock may wrap around.
      int byTime = Long.signum(dueNanos - other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final DialBudget budget;

  /** Has no empty sets. */
  private final Map<Reason, NavigableSet<Place>> waiting = new EnumMap<>(Reason.class);

  private final Map<Reason, Long> heldUntilNanos = new EnumMap<>(Reason.class);
  private long added;

  DialQueue(DialBudget budget) {
    this.budget = budget;
  }

  /** Adds a ticket, or moves it. */
  void put(Ticket ticket, Reason reason, long dueNanos) {
    remove(ticket);
    Place place = new Place(reason, dueNanos, added++, ticket);
    ticket.place = place;
    waiting.computeIfAbsent(reason, any -> new TreeSet<>()).add(place);
  }

  void remove(Ticket ticket) {
    Place place = ticket.place;
    if (place != null) {
      ticket.place = null;
      NavigableSet<Place> places = Objects.requireNonNull(waiting.get(place.reason()));
      places.remove(place);
      if (places.isEmpty()) {
        waiting.remove(place.reason());
      }
    }
  }

  /** Lets all dials for a reason wait. */
  void hold(Reason reason, long untilNanos) {
    heldUntilNanos.put(reason, untilNanos);
  }

  /** Returns whether the budget lets a due dial begin. If not, the ticket is due again later. */
  boolean begin(Now now, Place due, DialBudget.Need need) {
    Ticket ticket = due.ticket();
    long waitNanos = budget.admit(now, ticket.node, need);
    if (waitNanos > 0) {
      put(ticket, due.reason(), now.nanos() + waitNanos);
      return false;
    }
    remove(ticket);
    ticket.runningFor = due.reason();
    budget.count(due.reason(), 1);
    return true;
  }

  /** The dial of a ticket has ended, if it had one. */
  void end(Ticket ticket) {
    if (ticket.runningFor != null) {
      budget.count(ticket.runningFor, -1);
      ticket.runningFor = null;
    }
  }

  /** Returns the nodes that wait for a reason and are not due yet, the earliest first. */
  Stream<String> pausing(Reason reason, long nowNanos) {
    return waiting.getOrDefault(reason, Collections.emptyNavigableSet()).stream()
        .filter(place -> place.dueNanos() - nowNanos > 0)
        .map(place -> place.ticket().node);
  }

  /** Returns the dial to begin next; null if none is due. */
  @Nullable Place due(long nowNanos) {
    for (NavigableSet<Place> places : waiting.values()) {
      if (untilDueNanos(places.first(), nowNanos) == 0) {
        return places.first();
      }
    }
    return null;
  }

  /** Returns the nanoseconds until a dial is due; {@link Long#MAX_VALUE} if there is none. */
  long untilDueNanos(long nowNanos) {
    long until = Long.MAX_VALUE;
    if (!waiting.isEmpty()) {
      for (NavigableSet<Place> places : waiting.values()) {
        until = Math.min(until, untilDueNanos(places.first(), nowNanos));
      }
    }
    return until;
  }

  private long untilDueNanos(Place place, long nowNanos) {
    if (!budget.hasRoom(place.reason())) {
      return Long.MAX_VALUE;
    }
    Long heldNanos = heldUntilNanos.get(place.reason());
    return Math.max(
        place.dueNanos() - nowNanos, heldNanos == null ? 0 : Math.max(0, heldNanos - nowNanos));
  }
}
