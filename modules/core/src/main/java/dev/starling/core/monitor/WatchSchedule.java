package dev.starling.core.monitor;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Now;
import dev.starling.core.slice.Slices;
import java.util.List;
import java.util.Set;

/**
 * Decides which members are watched, which means pinged in every interval, and when each member has
 * to be checked. Also measures how late this process wakes.
 */
final class WatchSchedule {
  /** If a timer fires later than this, this process itself was delayed. */
  static final long LATE_NANOS = 50_000_000L;

  /** From this number of members on, pings are sent together, {@link #SLOTS} times per interval. */
  private static final int MANY = 16;

  private static final int SLOTS = 2;

  /**
   * Link quality uses the median of five round-trip times and changes after two samples. Six pings
   * cover both.
   */
  private static final int EXTRA_PINGS = 6;

  /** From this round-trip time on, a link may be slow enough for the packets of pings to count. */
  private static final long FAR_NANOS = 10_000_000;

  /** A link is no path for others until it is measured, however slow its pace is. */
  private static final long MEASURING_NANOS = 3_000_000_000L;

  private final String self;
  private final Deadlines deadlines;

  /** How much later a ping may leave, so that it shares a packet with an answer. */
  private final long slackNanos;

  private final WatchRing ring;
  private final DeadlineQueue queue;
  private boolean ringIsOld;
  private boolean growsLarge;

  /** The time at which {@link #queue} evaluates deadlines. */
  private long asOfNanos;

  private final WakeTime wake = new WakeTime(LATE_NANOS + 1);

  WatchSchedule(String self, Deadlines deadlines, Slices slices) {
    this.queue = new DeadlineQueue(this::dueNanos, slices);
    this.self = self;
    this.deadlines = deadlines;
    this.slackNanos = deadlines.intervalNanos / 10;
    this.ring = new WatchRing(self);
  }

  /** A member was added, or its kind has changed, or whether it is down. */
  void memberChanged(MonitoredNode member) {
    ringIsOld = true;
    ring.changed(member);
  }

  void setGrowsLarge(boolean grows) {
    ringIsOld |= grows != growsLarge;
    growsLarge = grows;
  }

  /** The deadlines of a member may have changed, or the member is new. */
  void touch(MonitoredNode member) {
    if (hasDeadlines(member)) {
      queue.touch(member);
    } else {
      queue.remove(member);
    }
  }

  private static boolean hasDeadlines(MonitoredNode member) {
    return member.isConnected() || !member.hasPath();
  }

  void remove(MonitoredNode member) {
    queue.remove(member);
  }

  /** Returns whether there are members that this node does not watch. */
  boolean isSparse() {
    return ring.isSparse();
  }

  /** Returns whether the member is pinged in every interval. */
  boolean isWatched(long nowNanos, MonitoredNode member) {
    return isSilenceKnown(member) || member.silence.nanos(nowNanos) > deadlines.intervalNanos;
  }

  /**
   * Returns false if the member is pinged rarely, and may have failed long before it missed a ping.
   */
  boolean isSilenceKnown(MonitoredNode member) {
    return ring.watches(member.node)
        || member.deadlines().paced
        || member.silence.isAlerted()
        || member.isAlwaysWatched()
        || member.status() != NodeStatus.HEALTHY
        || !member.pings.isMeasured();
  }

  private boolean isPingedOften(long nowNanos, MonitoredNode member) {
    return member.pings.hasExtra() || isWatched(nowNanos, member);
  }

  /** Pings a member often until the quality of its link is up to date. */
  void addPings(MonitoredNode member) {
    member.pings.setExtra(EXTRA_PINGS);
    touch(member);
  }

  /** A member has answered. If other nodes watch it, its next ping can wait. */
  void answered(Now now, MonitoredNode member, MemberList members) {
    if (ringIsOld) {
      updateRing(now, members);
    }
    boolean isSoon = member.pings.untilNextNanos(now.nanos()) <= deadlines.intervalNanos;
    if (isSoon && member.via() == null && !isPingedOften(now.nanos(), member)) {
      member.pings.sendNextAt(nextPingNanos(now.nanos(), member, members));
    }
  }

  /**
   * Returns when to ping a member again that is pinged now. The pings to many members are sent
   * together, a few times per interval, because waking for one takes longer than sending it.
   */
  long nextPingNanos(long nowNanos, MonitoredNode member, MemberList members) {
    if (member.deadlines().paced) {
      long nanos = member.deadlines().intervalNanos;
      return nowNanos + (member.pings.isMeasured() ? nanos : Math.min(nanos, MEASURING_NANOS));
    }
    long pace = isPingedOften(nowNanos, member) ? 1 : ring.unwatchedPace();
    long nextNanos = nowNanos + pace * deadlines.intervalNanos;
    if (pace == 1 && follows(member)) {
      return nextNanos + slackNanos;
    }
    long slotNanos = members.size() >= MANY ? Math.max(1, deadlines.intervalNanos / SLOTS) : 1;
    return nextNanos - Math.floorMod(nextNanos, slotNanos);
  }

  /**
   * Returns whether this node adapts its pings to those of a member. It sends each a little late,
   * until one is nearly due when the member's ping arrives. From then on, it travels with the
   * answer.
   */
  private boolean follows(MonitoredNode member) {
    return member.pings.hasPinged()
        && !member.deadlines().paced
        && member.contact() == Contact.ANSWERING
        && self.compareTo(member.node) > 0
        && member.pings.medianNanos(1) >= FAR_NANOS;
  }

  /** Returns whether to ping a member together with the answer to its ping. */
  boolean isPingNearlyDue(Now now, MonitoredNode member) {
    return member.pings.untilNextNanos(now.nanos()) <= deadlines.intervalNanos / 2 + slackNanos
        && follows(member);
  }

  boolean isPingDue(Now now, MonitoredNode member) {
    long untilPing = member.pings.untilNextNanos(now.nanos());
    return untilPing <= 0 || (isPingFar(now.nanos(), member) && isPingedOften(now.nanos(), member));
  }

  /** Returns whether its next ping is that of a member that is not watched. */
  private boolean isPingFar(long nowNanos, MonitoredNode member) {
    return !member.deadlines().paced
        && member.pings.untilNextNanos(nowNanos) > deadlines.intervalNanos + slackNanos;
  }

  /** Returns when a member has to be checked at the latest. */
  private long dueNanos(MonitoredNode member) {
    long wait = member.deadlines().untilAnyNanos(member, asOfNanos);
    if (member.isConnected() && isPingFar(asOfNanos, member)) {
      // A member that is silent for more than an interval is watched from then on.
      long untilWatched = deadlines.intervalNanos + 1 - member.silence.nanos(asOfNanos);
      wait = Math.min(wait, isPingedOften(asOfNanos, member) ? 0 : untilWatched);
    }
    return asOfNanos + wait;
  }

  /** Returns the nanoseconds until a member has to be checked, as {@code Timed} does. */
  long untilNextNanos(Now now) {
    if (wake.untilDueNanos(now) < 0) {
      // Overdue. Keep the old time, so that the delay can be measured.
      return 0;
    }
    asOfNanos = now.nanos();
    Long first = queue.firstNanos();
    wake.expect(now, first == null ? Long.MAX_VALUE : first - now.nanos());
    return wake.untilDueNanos(now);
  }

  /**
   * Returns for how long this process was delayed since it should have woken; 0 if it was not. Each
   * delay is returned once.
   */
  long takeDelayNanos(Now now) {
    if (wake.untilDueNanos(now) > deadlines.intervalNanos) {
      expectWakeWithinInterval(now);
    }
    return wake.takeDelayNanos(now);
  }

  /**
   * Sets a provisional wake time, which {@link #untilNextNanos} replaces. Without it, a delay that
   * begins before that call would not be measured.
   */
  private void expectWakeWithinInterval(Now now) {
    wake.expect(now, deadlines.intervalNanos);
  }

  /** Returns the members that have to be checked now, sorted by name. */
  List<MonitoredNode> due(Now now, MemberList members) {
    expectWakeWithinInterval(now);
    if (ringIsOld) {
      updateRing(now, members);
    }
    asOfNanos = now.nanos();
    return queue.due(now.nanos());
  }

  /**
   * Updates the set of watched nodes. New ones are pinged next, and their silence is measured from
   * now on.
   */
  private void updateRing(Now now, MemberList members) {
    ringIsOld = false;
    boolean wasSparse = ring.isSparse();
    Set<String> before = ring.watched();
    ring.update(growsLarge);
    if (ring.isSparse()) {
      for (String node : wasSparse ? ring.watched() : Set.<String>of()) {
        MonitoredNode member = members.get(node);
        if (member != null && !before.contains(node)) {
          watch(now, member);
        }
      }
    } else if (wasSparse) {
      (members.hasManyLeaves() ? members.withoutLeaves() : members.sorted())
          .forEach(member -> watch(now, member));
    }
  }

  /** Schedules an immediate ping if this node has just started to watch the member. */
  void watch(Now now, MonitoredNode member) {
    if (member.isConnected() && isPingDue(now, member)) {
      member.silence.beginNoLaterThan(now.nanos());
      queue.touch(member);
    }
  }

  /** For tests: returns whether no deadline of any member is missed. */
  boolean isComplete(Now now, MemberList members) {
    asOfNanos = now.nanos();
    Long first = queue.firstNanos();
    return members.sorted().stream()
        .filter(WatchSchedule::hasDeadlines)
        .allMatch(member -> first != null && first - dueNanos(member) <= 0);
  }

  static long earlier(long aNanos, long bNanos) {
    return aNanos - bNanos < 0 ? aNanos : bNanos;
  }

  static long later(long aNanos, long bNanos) {
    return aNanos - bNanos < 0 ? bNanos : aNanos;
  }
}
