package dev.starling.core.time;

import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Says what time it is in the swarm, and how certain that is. {@code
 * docs/internals/protocols/time.md} has the rules. Not thread-safe.
 *
 * <p>All times in fields and private methods are those at the first call, so they change only when
 * a clock is set.
 */
public final class SwarmTime {
  /** How far a time can be relied on. */
  public enum Certainty {
    /** A base has told it, or several clocks have agreed on it, since this process began. */
    CONFIRMED,
    /** It is the date of one clock, which may have stood still while its machine was off. */
    ASSUMED,
    /** No known clock has a date. The time can order writes, but tells no age. */
    UNKNOWN
  }

  /** A wall clock that has moved this far against the monotonic one was set. */
  public static final long STEP_MILLIS = 1_000;

  /** A smaller lead over the other clocks may only be the delay of their messages. */
  private static final long CERTAIN_LEAD_MILLIS = 5_000;

  /** The start of 2026. A clock that shows less was never set. */
  private static final long FIRST_DATE_MILLIS = 1_767_225_600_000L;

  /** The two clocks of a node are read in whole milliseconds, and one after the other. */
  private static final long ROUNDING_MILLIS = 2;

  /**
   * The last time that was settled together with other nodes.
   *
   * @param firm whether ordinary nodes support it even without this node's clock
   */
  private record Agreed(long millis, boolean firm) {}

  private final boolean leaf;
  private final PeerClocks ordinary = new PeerClocks();
  private final PeerClocks leaves = new PeerClocks();
  private final PeerClocks leavesOutOfRange = new PeerClocks();
  private final ClockLeaps leaps = new ClockLeaps();
  private @Nullable Now first;
  private @Nullable Agreed agreed;
  private long ownMillis;
  private long chosenMillis;
  private long reachedMillis;

  /** How far this node's clock is ahead of most clocks of ordinary nodes. */
  private long leadMillis;

  /** How far it is behind. That cannot grow without peers: its clock may have been corrected. */
  private long lagMillis;

  private boolean restsOnLeaves;
  private Certainty certainty = Certainty.UNKNOWN;

  /** Creates the time of a leaf or of an ordinary node. */
  public SwarmTime(boolean leaf) {
    this.leaf = leaf;
  }

  /** Returns whether a clock that shows this time was ever set. */
  public static boolean isDate(long epochMillis) {
    return epochMillis >= FIRST_DATE_MILLIS;
  }

  /** Returns whether two clocks are close enough to confirm each other. */
  public static boolean agree(long aMillis, long bMillis) {
    return Math.abs(aMillis - bMillis) <= HybridClock.DEFAULT_BOUND_MILLIS;
  }

  /**
   * Returns the time in milliseconds since the epoch. That is this node's clock while it agrees
   * with the swarm, because the clocks of others are known only with the delay of a message.
   */
  public long millis(Now now) {
    long offset = offsetMillis(now);
    return now.epochMillis() + (agree(offset, 0) ? 0 : offset);
  }

  /**
   * The same without a lead or lag that is certain, since it would decide between writes. Any lag
   * is certain: the delay of a message only makes another clock look earlier.
   */
  public long millisForWrites(Now now) {
    long offset = offsetMillis(now);
    if (!agree(offset, 0)) {
      return now.epochMillis() + offset;
    }
    if (lagMillis > ROUNDING_MILLIS) {
      return now.epochMillis() + lagMillis;
    }
    boolean leads = leadMillis > CERTAIN_LEAD_MILLIS && agree(leadMillis, 0);
    return now.epochMillis() - (leads ? leadMillis : 0);
  }

  /**
   * Returns the time from which the age of an entry counts. Beside other ordinary nodes, it is one
   * that at least two clocks have reached, so a single clock that is ahead ends nothing.
   */
  public long millisForAges(Now now) {
    followOwnClock(now);
    return now.epochMillis() + reachedMillis - ownMillis;
  }

  /** Returns whether a vote has confirmed the time. A leaf may have heard only one base's clock. */
  public boolean isConfirmedByVote(Now now) {
    return !leaf && certainty(now) == Certainty.CONFIRMED;
  }

  /** Returns how far the swarm's time is ahead of this node's clock, even if they agree. */
  public long offsetMillis(Now now) {
    followOwnClock(now);
    return chosenMillis - ownMillis;
  }

  /** Returns how certain {@link #millis} is. */
  public Certainty certainty(Now now) {
    followOwnClock(now);
    return certainty;
  }

  /** Returns whether leaves alone have set the time, against the clocks of the ordinary nodes. */
  public boolean restsOnLeaves(Now now) {
    followOwnClock(now);
    return restsOnLeaves;
  }

  /** Returns by how much this node's clock was set forward since the start; negative if back. */
  public long ownStepMillis(Now now) {
    return now.epochMillis() - sinceMillis(now) - first(now).epochMillis();
  }

  /**
   * Returns what to tell another node. A leaf hears the result of the vote. All others hear this
   * node's own clock, so that no clock is counted twice.
   */
  public long millisFor(Now now, boolean toLeaf) {
    return toLeaf && certainty(now) == Certainty.CONFIRMED
        ? millisForWrites(now)
        : now.epochMillis();
  }

  /**
   * Returns the date of the connected nodes alone, for a caller who knows that this node's clock is
   * wrong. Empty if they have none, or two halves disagree.
   */
  public OptionalLong othersMillis(Now now) {
    Clocks others = ordinary.addTo(new Clocks(), dated(now));
    if (others.size() == 0) {
      leaves.addTo(others, dated(now));
    }
    return others.size() > 0 && agree(others.median(0), others.median(others.latest()))
        ? OptionalLong.of(others.median(others.latest()) + sinceMillis(now))
        : OptionalLong.empty();
  }

  /** Returns how far the date of each connected node is ahead of this node's clock. */
  SortedMap<String, Long> peerOffsetsMillis(Now now) {
    followOwnClock(now);
    SortedMap<String, Long> offsets = new TreeMap<>();
    for (PeerClocks peers : List.of(ordinary, leaves)) {
      peers.all().stream()
          .filter(peer -> dated(now).test(peer.getValue()))
          .forEach(peer -> offsets.put(peer.getKey(), peer.getValue() - ownMillis));
    }
    return offsets;
  }

  /** A connected member has told its time. */
  public void handleClock(Now now, String node, boolean isLeaf, long epochMillis) {
    leavesOutOfRange.remove(node);
    (isLeaf ? leaves : ordinary).put(node, epochMillis - sinceMillis(now), leaf);
    if (!isLeaf) {
      leaps.add(node, sinceMillis(now), epochMillis);
    }
    choose(now);
  }

  /** The member that has just told its time has not heard this node for a while. */
  public void handleUnheard(String node) {
    leaps.handleUnheard(node);
  }

  /** Returns a sum that rises when the clocks of this node seem to have stood still. */
  public long missedMillis() {
    return leaps.missedMillis();
  }

  /** A connection has ended. A confirmed time stands, in whatever order the peers are lost. */
  public void handleDisconnected(Now now, String node) {
    ordinary.remove(node);
    leaves.moveTo(leavesOutOfRange, node);
    if (certainty == Certainty.ASSUMED) {
      choose(now);
    }
  }

  /** A node without a connection is no longer a member. */
  public void handleLeft(Now now, String node) {
    leaps.remove(node);
    leavesOutOfRange.remove(node);
    if (restsOnLeaves) {
      choose(now);
    }
  }

  private Now first(Now now) {
    if (first == null) {
      first = now;
    }
    return first;
  }

  private long sinceMillis(Now now) {
    return (now.elapsedNanos() - first(now).elapsedNanos()) / 1_000_000;
  }

  private LongPredicate dated(Now now) {
    long sinceMillis = sinceMillis(now);
    return millis -> isDate(millis + sinceMillis);
  }

  private void followOwnClock(Now now) {
    if (Math.abs(now.epochMillis() - sinceMillis(now) - ownMillis) > ROUNDING_MILLIS) {
      choose(now);
    }
  }

  private void choose(Now now) {
    ownMillis = now.epochMillis() - sinceMillis(now);
    LongPredicate dated = dated(now);
    boolean hasDate =
        dated.test(ownMillis)
            || (agreed != null && dated.test(agreed.millis()))
            || ordinary.any(dated)
            || leaves.any(dated);
    LongPredicate counts = hasDate ? dated : millis -> true;
    restsOnLeaves = false;
    continueAlone(counts);
    Clocks voters = ordinary.addTo(new Clocks(), counts);
    if (!leaf && counts.test(ownMillis)) {
      voters.add(ownMillis);
    }
    if (voters.size() > 0) {
      vote(voters, counts, hasDate);
    } else if (agreed == null) {
      Clocks asked = leaves.addTo(new Clocks(), counts);
      chosenMillis = asked.size() == 0 ? ownMillis : asked.median(asked.latest());
    }
    boolean firm = !leaf && agreed != null && agreed.firm();
    Clocks highest = ordinary.highest(dated);
    highest.add(ownMillis);
    leadMillis = ownMillis - highest.median(firm ? chosenMillis : ownMillis);
    if (!leaf && agreed != null && !agreed.firm() && voters.size() > 0) {
      catchUp(voters, counts, first(now).epochMillis());
    }
    boolean alone = ordinary.isEmpty() && leaves.isEmpty();
    lagMillis = Math.min(chosenMillis - ownMillis, alone ? lagMillis : Long.MAX_VALUE);
    boolean confirmed = agreed != null || restsOnLeaves;
    certainty = !hasDate ? Certainty.UNKNOWN : confirmed ? Certainty.CONFIRMED : Certainty.ASSUMED;
    long second = leaf || voters.size() < 2 ? chosenMillis : voters.secondLatest();
    boolean isOutvoted = confirmed && !agree(second, chosenMillis);
    reachedMillis = isOutvoted ? chosenMillis : Math.min(second, chosenMillis);
  }

  /**
   * Chooses the time that holds if no other node says more. One that is not firm yields to this
   * node's clock, which may have been corrected, or have counted a standby.
   */
  private void continueAlone(LongPredicate counts) {
    chosenMillis = ownMillis;
    if (agreed == null || !counts.test(agreed.millis())) {
      agreed = null;
    } else if (agreed.firm() || !counts.test(ownMillis) || (leaf && ownMillis < agreed.millis())) {
      chosenMillis = agreed.millis();
    } else if (!agree(agreed.millis(), ownMillis)) {
      agreed = null;
    }
  }

  /**
   * One or two ordinary nodes have no median of their own, but must order their writes by one time.
   * So they catch up with most clocks including the leaves. In a tie, the later clock may be the
   * wrong one, unless this node's was nearer to it at the start.
   */
  private void catchUp(Clocks voters, LongPredicate counts, long startMillis) {
    long limit = chosenMillis + ROUNDING_MILLIS;
    if (voters.latest() <= limit && !leaves.anyAfter(limit) && !leavesOutOfRange.anyAfter(limit)) {
      return;
    }
    long median = allClocks(counts).median(startMillis);
    long later = voters.size() > 1 ? voters.nearest(median) : median;
    if (later > limit && agree(later, ownMillis)) {
      chosenMillis = later;
    }
  }

  private Clocks allClocks(LongPredicate counts) {
    Clocks all = new Clocks();
    ordinary.addTo(all, counts);
    leaves.addTo(all, counts);
    leavesOutOfRange.addTo(all, counts);
    if (counts.test(ownMillis)) {
      all.add(ownMillis);
    }
    return all;
  }

  private void vote(Clocks voters, LongPredicate counts, boolean hasDate) {
    // If the bases of a leaf disagree, its own clock can side with one of them.
    boolean sides = leaf && voters.agreeingWith(ownMillis) > 0;
    long median = voters.median(sides ? ownMillis : chosenMillis);
    if (leaf || voters.confirm(median) || (!hasDate && voters.size() > 2)) {
      settle(median, voters.size() > 2);
      return;
    }
    if (hasDate && askLeaves(voters, counts)) {
      return;
    }
    boolean alone = voters.size() == 1 && counts.test(ownMillis);
    if (agreed == null || !(alone || voters.agreeingWith(chosenMillis) > 0)) {
      agreed = null;
      chosenMillis = median;
    }
  }

  /**
   * Leaves can confirm the clock of an ordinary node, or agree on a later time. They cannot set the
   * time back, since clocks that stood still together agree as well. A later time is not
   * remembered, so it ends with their majority.
   */
  private boolean askLeaves(Clocks voters, LongPredicate counts) {
    Clocks all = allClocks(counts);
    long median = all.median(chosenMillis);
    long nearest = voters.nearest(median);
    boolean settles = all.confirm(median) && (agree(nearest, median) || median > voters.latest());
    if (settles && agree(nearest, median)) {
      settle(nearest, false);
    } else if (settles) {
      restsOnLeaves = agreed == null || !agree(agreed.millis(), median);
      chosenMillis = median;
    }
    return settles;
  }

  private void settle(long millis, boolean byMany) {
    boolean wasFirm = !leaf && agreed != null && agreed.firm() && agree(agreed.millis(), millis);
    agreed = new Agreed(millis, byMany || wasFirm || !agree(millis, ownMillis));
    chosenMillis = millis;
  }
}
