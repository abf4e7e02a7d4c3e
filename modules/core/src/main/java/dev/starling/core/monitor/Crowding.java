package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.SessionMessage.Crowd;
import dev.starling.core.monitor.LinkGroups.Group;
import dev.starling.core.monitor.LinkGroups.Kind;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.SlownessView;
import dev.starling.core.slice.Walk;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the pings whether the links of this node share a {@link Channel}, and whether that
 * is jammed. It tells {@link Paces} and the budget of dials.
 *
 * <p>In a large fleet, each answer updates the {@link LinkGroups}. All links are visited, in
 * slices, only when the verdict on a channel changes. Not thread-safe.
 */
public final class Crowding implements Protocol {

  /** A ping that takes so much longer than the fastest one has waited. */
  private static final long NARROW_QUEUE_NANOS = 100_000_000;

  private static final long WIDE_QUEUE_NANOS = 400_000_000;

  /** Such a wait is a jam. On a new link, even the fastest ping may have had it. */
  static final long JAM_NANOS = 1_250_000_000;

  /** A fleet that has left a fast network jams its radio so much before it can measure that. */
  private static final long OUTDATING_NANOS = 5_000_000_000L;

  private static final int LINKS_OF_A_FLEET = 3;

  private static final long LOOK_NANOS = 1_000_000_000;

  /**
   * What the members on a channel are told, if pings can take more than {@code leastShare} of it.
   */
  private record Verdict(Crowd crowd, boolean jammed, double leastShare) {
    static final Verdict CALM = new Verdict(Crowd.NONE, false, 0);

    boolean isCalm() {
      return crowd.links() == 0 && !jammed;
    }

    /**
     * Members are told only of a difference of a tenth, and see smaller ones at their next answer.
     */
    boolean isCloseTo(Verdict other) {
      return jammed == other.jammed
          && Math.abs(crowd.links() - other.crowd.links()) <= crowd.links() / 20
          && Math.abs(crowd.share() - other.crowd.share()) <= crowd.share() / 20
          && (isCalm() || leastShare == other.leastShare);
    }
  }

  private final NodeMonitor monitor;
  private final Paces paces;
  private final ChannelListener dials;
  private final LinkScheduler links;
  private final SlownessView slowness;
  private final Capacities capacities;
  private final Channel narrow = new Channel();
  private final Channel wide = new Channel();
  private final LinkGroups groups;

  /** The links of a large fleet that the next look visits: changed, new or very slow ones. */
  private final NavigableSet<String> unsettled = new TreeSet<>();

  private final Walk ofUnsettled;
  private final Walk ofAll;
  private Verdict ofNarrow = Verdict.CALM;
  private Verdict ofWide = Verdict.CALM;

  /** The verdicts with which the last visit of all links began. */
  private Verdict spreadNarrow = Verdict.CALM;

  private Verdict spreadWide = Verdict.CALM;
  private boolean areWideOutdated;
  private boolean isFleet;
  private @Nullable Long lookedNanos;

  /** Creates an instance that has found no channel. */
  public Crowding(
      NodeMonitor monitor,
      Paces paces,
      ChannelListener dials,
      LinkScheduler links,
      SlownessView slowness) {
    this.monitor = monitor;
    this.paces = paces;
    this.dials = dials;
    this.links = links;
    this.slowness = slowness;
    this.capacities = new Capacities(links);
    this.groups = new LinkGroups(capacities);
    this.ofUnsettled = new Walk(unsettled, monitor.list().slices());
    this.ofAll = new Walk(monitor.list().connectedNames(), monitor.list().slices());
  }

  /** A member says how crowded its channel is. */
  public void handleCrowd(Now now, String from, Crowd crowd) {
    paces.handleCrowd(now, from, crowd);
    if (isFleet) {
      unsettled.add(from);
    }
    look(now);
  }

  @Override
  public void advance(Now now) {
    look(now);
    if (isBusy()) {
      (ofAll.isRunning() ? ofAll : ofUnsettled).next().forEach(node -> visit(now, node));
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return isBusy() ? 0 : Long.MAX_VALUE;
  }

  private boolean isBusy() {
    return isFleet && (ofAll.isRunning() || ofUnsettled.isRunning());
  }

  @Override
  public void handleJoined(String node) {
    if (isFleet) {
      unsettled.add(node);
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    unsettled.remove(node);
    groups.remove(node);
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    MonitoredNode member = isFleet ? monitor.list().get(node) : null;
    if (member != null && member.isConnected()) {
      place(now, member);
      if (!ofNarrow.isCalm() || !ofWide.isCalm()) {
        unsettled.add(node);
      }
    }
    look(now);
  }

  private Kind place(Now now, MonitoredNode member) {
    if (!member.pings.isMeasured()
        || member.pings.isJammed()
        || member.pings.lastRttNanos() >= JAM_NANOS) {
      unsettled.add(member.node);
    } else {
      unsettled.remove(member.node);
    }
    return groups.place(now, member);
  }

  private void visit(Now now, String node) {
    MonitoredNode member = monitor.list().get(node);
    if (member == null || !member.isConnected()) {
      handleDisconnected(now, node);
      return;
    }
    Kind kind = place(now, member);
    if (kind == Kind.WIDE && areWideOutdated) {
      links.forgetLine(node);
    }
    offer(now, member, kind == Kind.LOCAL ? Verdict.CALM : kind == Kind.NARROW ? ofNarrow : ofWide);
  }

  private void look(Now now) {
    if (!links.pacing() || (lookedNanos != null && now.nanos() - lookedNanos < LOOK_NANOS)) {
      return;
    }
    lookedNanos = now.nanos();
    boolean wasFleet = isFleet;
    isFleet =
        monitor.members().hasManyLeaves()
            && monitor.connected().size() > monitor.list().slices().few();
    if (!isFleet) {
      lookAtAll(now);
    } else if (wasFleet) {
      lookAtSamples(now);
    } else {
      visitAll();
    }
  }

  private void lookAtAll(Now now) {
    List<MonitoredNode> far = new ArrayList<>();
    for (MonitoredNode member : monitor.connected()) {
      if (LinkGroups.isLocal(now, member)) {
        paces.offer(now, member, Crowd.NONE, false);
      } else {
        far.add(member);
      }
    }
    groups.drawBorder(far);
    List<MonitoredNode> onNarrow = new ArrayList<>();
    List<MonitoredNode> onWide = new ArrayList<>();
    far.forEach(
        member -> (groups.kindOf(now, member) == Kind.NARROW ? onNarrow : onWide).add(member));
    judge(now, new Group(onNarrow.size(), onNarrow), new Group(onWide.size(), onWide));
    paces.report(now, monitor.connected());
  }

  private void lookAtSamples(Now now) {

    boolean hasMoved = groups.drawBorder(groups.far());
    Group onNarrow = groups.narrow();
    Group onWide = groups.wide();
    judge(now, onNarrow, onWide);
    paces.report(now, Stream.concat(onNarrow.sample().stream(), onWide.sample().stream()).toList());
    if (hasMoved
        || areWideOutdated
        || !ofNarrow.isCloseTo(spreadNarrow)
        || !ofWide.isCloseTo(spreadWide)) {
      visitAll();
    } else if (!unsettled.isEmpty()) {
      ofUnsettled.start();
    }
  }

  private void visitAll() {
    spreadNarrow = ofNarrow;
    spreadWide = ofWide;
    ofAll.start();
  }

  private void judge(Now now, Group onNarrow, Group onWide) {
    areWideOutdated =
        onWide.size() >= LINKS_OF_A_FLEET && mostWait(now, onWide.sample(), OUTDATING_NANOS);
    if (areWideOutdated) {
      onWide.sample().forEach(member -> links.forgetLine(member.node));
    }
    ofNarrow = judgeChannel(now, narrow, onNarrow, NARROW_QUEUE_NANOS, Paces.BUDGET);
    if (onWide.size() > 0
        && capacities.median(onWide.sample()) < Capacities.MEASURABLE_BYTES_PER_SECOND) {
      ofWide = judgeChannel(now, wide, onWide, NARROW_QUEUE_NANOS, 1.5 * Paces.BUDGET);
    } else {
      ofWide = judgeChannel(now, wide, onWide, WIDE_QUEUE_NANOS, 3 * Paces.BUDGET);
    }
    // After a fade, the new connections say nothing against what the old ones have shown.
    long narrowLinks = onNarrow.size();
    if (narrow.sharing(now) > 0) {
      narrowLinks +=
          isFleet
              ? onWide.count(this::isUnknown)
              : monitor.connected().stream().filter(this::isUnknown).count()
                  - onNarrow.count(this::isUnknown);
    }
    int connected = monitor.connected().size();
    if (2 * narrowLinks < connected && wide.sharing(now) == 0) {
      dials.handleRoom();
    }
    if (connected > 0) {
      Predicate<MonitoredNode> isStretched = each -> each.deadlines().isStretched();
      dials.handleLinks(
          2 * (onNarrow.count(isStretched) + onWide.count(isStretched)) > connected,
          narrow.sharing(now) > 0 && 2 * narrowLinks > connected);
    }
  }

  private boolean isUnknown(MonitoredNode member) {
    long nanos = member.pings.lastRttNanos();
    return links.lineBytesPerSecond(member.node) == 0
        && (nanos == 0 || nanos > LinkGroups.LOCAL_NANOS);
  }

  /** Tells the members on a channel of it, if pings can take more than {@code leastShare} of it. */
  private Verdict judgeChannel(
      Now now, Channel channel, Group group, long queueNanos, double leastShare) {
    List<MonitoredNode> members = group.sample();
    channel.observe(now, mostWait(now, members, queueNanos), links.isLoaded(now));
    Crowd crowd = crowd(members, group.size(), channel.sharing(now));
    boolean mayBeOurs = members.stream().anyMatch(paces::isAgreed) || dials.isBackingOff(now);
    if (mayBeOurs && mostWait(now, members, JAM_NANOS)) {
      channel.handleJam(now);
      dials.handleJam(now);
    }
    Verdict verdict = new Verdict(crowd, channel.wasJammedLately(now), leastShare);
    if (!isFleet) {
      for (MonitoredNode member : members) {
        offer(now, member, verdict);
      }
    }
    return verdict;
  }

  private void offer(Now now, MonitoredNode member, Verdict verdict) {
    Crowd crowd = verdict.crowd();
    // The center of a star knows of more links than its ends.
    Crowd other = new Crowd(Math.max(crowd.links(), paces.linksOf(member)), crowd.share());
    boolean mayStretch = !monitor.votesWith(member.node);
    paces.offer(
        now,
        member,
        mayStretch && Paces.share(crowd, other) > verdict.leastShare() ? crowd : Crowd.NONE,
        mayStretch && verdict.jammed());
  }

  private boolean mostWait(Now now, List<MonitoredNode> members, long queueNanos) {
    int waiting = 0;
    for (MonitoredNode member : members) {
      long nanos = member.pings.currentRttNanos(now.nanos());
      boolean waits =
          (nanos >= Math.max(JAM_NANOS, queueNanos) && member.pings.isNew())
              || nanos - member.pings.leastRttNanos() >= queueNanos;
      waiting += waits && slowness.busyNanos(member.node) == 0 ? 1 : 0;
    }
    return 2 * waiting > members.size();
  }

  private Crowd crowd(List<MonitoredNode> members, int size, double sharing) {
    if (members.isEmpty() || sharing == 0) {
      return Crowd.NONE;
    }
    double pingsPerSecond =
        members.stream().mapToDouble(member -> 1e9 / paces.usual(member).intervalNanos).sum();
    double share =
        sharing * Paces.PAIR_BYTES * pingsPerSecond / members.size() / capacities.median(members);
    // With partial views, the members that this node has no link to have as many among themselves.
    double count = size * Math.sqrt(monitor.membersForEachLink());
    return new Crowd(
        (long) Math.min(count, Crowd.MAX_LINKS),
        (long) Math.min(share * Crowd.WHOLE, Crowd.MAX_SHARE));
  }
}
