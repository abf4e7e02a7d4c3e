package dev.starling.core.monitor;

import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The candidates that wait for a dial, and the limits on concurrent dials. Among those that are
 * due, urgent ones come first, then members, then members that were lost in a group, then members
 * that have long been out of reach, then strangers, and the longest overdue of each first.
 */
final class DialQueue {
  /** Dials into a partition hang until they time out, and all succeed when it heals. */
  private static final int MAX_GROUP_DIALS = 8;

  /** One connection to a lost group probably restores the paths to all of it within this time. */
  private static final long GROUP_PAUSE_NANOS = 2_000_000_000L;

  /** Bounds what any number of dead members cost on a slow link. */
  static final int MAX_ABSENT_DIALS = 2;

  /** A member that is out of reach counts as absent after this many failures. */
  private static final int FAILURES_OF_ABSENT = 3;

  /** Handshakes that share too little processor time all end late, and then time out together. */
  private static final int MAX_LAGGING_DIALS = 2;

  /** Candidates of the same priority. */
  static final class Lane {
    private final NavigableSet<Place> waiting = new TreeSet<>();
    private int maxDials;
    private int dials;
    private @Nullable Long pausedUntilNanos;

    private Lane(int maxDials) {
      this.maxDials = maxDials;
    }

    private long untilDueNanos(long nowNanos) {
      if (waiting.isEmpty() || dials >= maxDials) {
        return Long.MAX_VALUE;
      }
      long pauseNanos = pausedUntilNanos == null ? 0 : Math.max(pausedUntilNanos - nowNanos, 0);
      return Math.max(waiting.first().dueNanos() - nowNanos, pauseNanos);
    }
  }

  /** The position of a candidate in its lane. */
  record Place(Lane lane, long dueNanos, long number, Candidate candidate)
      implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      // Compares the difference, since the clock may wrap around.
      int byTime = Long.signum(dueNanos - other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final Lane urgent = new Lane(Connector.MAX_DIALS);
  private final Lane members = new Lane(Connector.MAX_DIALS);
  private final Lane lostGroups = new Lane(MAX_GROUP_DIALS);
  private final Lane absent = new Lane(MAX_ABSENT_DIALS);
  private final Lane strangers = new Lane(Connector.MAX_STRANGER_DIALS);
  private final Lane[] lanes = {urgent, members, lostGroups, absent, strangers};
  private int dials;
  private int waiting;
  private long added;

  /** Sets whether the timers of this node are late. It dials few strangers at a time then. */
  void setLagging(boolean lagging) {
    strangers.maxDials = lagging ? MAX_LAGGING_DIALS : Connector.MAX_STRANGER_DIALS;
  }

  /** Adds, moves or removes a candidate, according to its state. */
  void update(Candidate candidate) {
    remove(candidate);
    if (candidate.awaitsDial()) {
      Lane lane = laneOf(candidate);
      candidate.place = new Place(lane, candidate.nextDialNanos, added++, candidate);
      lane.waiting.add(candidate.place);
      waiting++;
    }
  }

  private Lane laneOf(Candidate candidate) {
    if (candidate.urgent) {
      return urgent;
    }
    if (candidate.isStranger()) {
      return strangers;
    }
    if (candidate.sentinel) {
      return members;
    }
    if (candidate.lostInGroup) {
      return lostGroups;
    }
    return candidate.isOutOfReach() && candidate.attempts >= FAILURES_OF_ABSENT ? absent : members;
  }

  /** Counts the dial of a candidate that enters a state, or stops counting it. */
  void entering(Candidate candidate, Candidate.State state) {
    if (candidate.dialedIn != null) {
      candidate.dialedIn.dials--;
      candidate.dialedIn = null;
      dials--;
    }
    if (state == Candidate.State.DIALING) {
      candidate.dialedIn = laneOf(candidate);
      candidate.dialedIn.dials++;
      dials++;
    }
  }

  /** A candidate has connected. If it was lost in a group, the dials to the others wait. */
  void handleConnected(long nowNanos, Candidate candidate) {
    if (candidate.lostInGroup) {
      candidate.lostInGroup = false;
      lostGroups.pausedUntilNanos = nowNanos + GROUP_PAUSE_NANOS;
    }
  }

  /**
   * Called when a candidate connects or its dial fails, before its state changes. If that was its
   * first dial, the next delayed {@link FirstDial} becomes due.
   */
  void handleTried(long nowNanos, Candidate candidate) {
    if (!candidate.isUntriedStranger() || candidate.nextDialNanos - nowNanos > 0) {
      return;
    }
    for (Place place : strangers.waiting) {
      if (place.dueNanos() - nowNanos > 0 && place.candidate().isUntriedStranger()) {
        place.candidate().nextDialNanos = nowNanos;
        update(place.candidate());
        return;
      }
    }
  }

  void remove(Candidate candidate) {
    if (candidate.place != null) {
      candidate.place.lane().waiting.remove(candidate.place);
      waiting--;
      candidate.place = null;
    }
  }

  /** Returns the candidate to dial next; null if none is due. */
  @Nullable Candidate due(long nowNanos) {
    if (mayDial()) {
      for (Lane lane : lanes) {
        if (lane.untilDueNanos(nowNanos) == 0) {
          return lane.waiting.first().candidate();
        }
      }
    }
    return null;
  }

  /** Returns the nanoseconds until a candidate is due; {@link Long#MAX_VALUE} if there is none. */
  long untilDueNanos(long nowNanos) {
    long until = Long.MAX_VALUE;
    if (mayDial()) {
      for (Lane lane : lanes) {
        until = Math.min(until, lane.untilDueNanos(nowNanos));
      }
    }
    return until;
  }

  private boolean mayDial() {
    return waiting > 0 && dials < Connector.MAX_DIALS;
  }
}
