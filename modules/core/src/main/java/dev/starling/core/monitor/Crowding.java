package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.SessionMessage.Crowd;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.SlownessView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the pings whether the links of this node share a {@link Channel}, and whether that
 * is jammed. It tells {@link Paces} and the budget of dials. Not thread-safe.
 */
public final class Crowding implements Protocol {
  /** So short a round trip shows a link on which pings do not count. */
  private static final long LOCAL_NANOS = 8_000_000;

  /** A ping that takes so much longer than the fastest one has waited. */
  private static final long NARROW_QUEUE_NANOS = 100_000_000;

  private static final long WIDE_QUEUE_NANOS = 400_000_000;

  /** Such a wait is a jam. On a new link, even the fastest ping may have had it. */
  static final long JAM_NANOS = 1_250_000_000;

  /** A fleet that has left a fast network jams its radio so much before it can measure that. */
  private static final long OUTDATING_NANOS = 5_000_000_000L;

  private static final int LINKS_OF_A_FLEET = 3;

  private static final long LOOK_NANOS = 1_000_000_000;

  private final NodeMonitor monitor;
  private final Paces paces;
  private final ChannelListener dials;
  private final LinkScheduler links;
  private final SlownessView slowness;
  private final Capacities capacities;
  private final Channel narrow = new Channel();
  private final Channel wide = new Channel();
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
  }

  /** A member says how crowded its channel is. */
  public void handleCrowd(Now now, String from, Crowd crowd) {
    paces.handleCrowd(now, from, crowd);
    look(now);
  }

  @Override
  public void advance(Now now) {
    look(now);
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    look(now);
  }

  private void look(Now now) {
    if (!links.pacing() || (lookedNanos != null && now.nanos() - lookedNanos < LOOK_NANOS)) {
      return;
    }
    lookedNanos = now.nanos();
    List<MonitoredNode> far = new ArrayList<>();
    for (MonitoredNode member : monitor.connected()) {
      if (member.pings.currentRttNanos(now.nanos()) <= LOCAL_NANOS) {
        paces.offer(now, member, Crowd.NONE, false);
      } else {
        far.add(member);
      }
    }
    double border = far.isEmpty() ? 0 : Capacities.border(capacities.median(far));
    List<MonitoredNode> onNarrow = new ArrayList<>();
    List<MonitoredNode> onWide = new ArrayList<>();
    far.forEach(member -> (capacities.of(member) < border ? onNarrow : onWide).add(member));
    if (onWide.size() >= LINKS_OF_A_FLEET && mostWait(now, onWide, OUTDATING_NANOS)) {
      onWide.forEach(member -> links.forgetLine(member.node));
    }
    judge(now, narrow, onNarrow, NARROW_QUEUE_NANOS, Paces.BUDGET);
    if (!onWide.isEmpty() && capacities.median(onWide) < Capacities.MEASURABLE_BYTES_PER_SECOND) {
      judge(now, wide, onWide, NARROW_QUEUE_NANOS, 1.5 * Paces.BUDGET);
    } else {
      judge(now, wide, onWide, WIDE_QUEUE_NANOS, 3 * Paces.BUDGET);
    }
    // After a fade, the new connections say nothing against what the old ones have shown.
    long narrowLinks = onNarrow.size();
    if (narrow.sharing(now) > 0) {
      narrowLinks +=
          monitor.connected().stream().filter(this::isUnknown).count()
              - onNarrow.stream().filter(this::isUnknown).count();
    }
    if (2 * narrowLinks < monitor.connected().size() && wide.sharing(now) == 0) {
      dials.handleRoom();
    }
    if (!monitor.connected().isEmpty()) {
      long stretched = far.stream().filter(each -> each.deadlines().isStretched()).count();
      dials.handleLinks(
          2 * stretched > monitor.connected().size(),
          narrow.sharing(now) > 0 && 2 * narrowLinks > monitor.connected().size());
    }
    paces.report(now);
  }

  private boolean isUnknown(MonitoredNode member) {
    long nanos = member.pings.lastRttNanos();
    return links.lineBytesPerSecond(member.node) == 0 && (nanos == 0 || nanos > LOCAL_NANOS);
  }

  /** Tells the members on a channel of it, if pings can take more than {@code leastShare} of it. */
  private void judge(
      Now now, Channel channel, List<MonitoredNode> members, long queueNanos, double leastShare) {
    channel.observe(now, mostWait(now, members, queueNanos), links.isLoaded(now));
    Crowd crowd = crowd(members, channel.sharing(now));
    boolean mayBeOurs = members.stream().anyMatch(paces::isAgreed) || dials.isBackingOff(now);
    if (mayBeOurs && mostWait(now, members, JAM_NANOS)) {
      channel.handleJam(now);
      dials.handleJam(now);
    }
    for (MonitoredNode member : members) {
      // The center of a star knows of more links than its ends.
      Crowd other = new Crowd(Math.max(crowd.links(), paces.linksOf(member)), crowd.share());
      boolean mayStretch = !monitor.votesWith(member.node);
      paces.offer(
          now,
          member,
          mayStretch && Paces.share(crowd, other) > leastShare ? crowd : Crowd.NONE,
          mayStretch && channel.wasJammedLately(now));
    }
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

  private Crowd crowd(List<MonitoredNode> members, double sharing) {
    if (members.isEmpty() || sharing == 0) {
      return Crowd.NONE;
    }
    double pingsPerSecond =
        members.stream().mapToDouble(member -> 1e9 / paces.usual(member).intervalNanos).sum();
    double share =
        sharing * Paces.PAIR_BYTES * pingsPerSecond / members.size() / capacities.median(members);
    // With partial views, the members that this node has no link to have as many among themselves.
    double count = members.size() * Math.sqrt(monitor.membersForEachLink());
    return new Crowd(
        (long) Math.min(count, Crowd.MAX_LINKS),
        (long) Math.min(share * Crowd.WHOLE, Crowd.MAX_SHARE));
  }
}
