package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.SessionMessage.Crowd;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.SlownessView;
import dev.starling.core.problem.Problems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sets the pace of pings for each link. A leaf chooses that of its own links. On a crowded {@link
 * Channel}, both ends of a link say how many links they have there, and stretch their pings until
 * those of all pairs take a quarter of it. See {@code docs/protocols/health.md}.
 *
 * <p>The ends may disagree for a moment. That is safe, since each pings by itself when its own
 * interval has passed. Not thread-safe.
 */
public final class Upkeep implements Protocol {
  private static final Problems.Cause CROWDED =
      new Problems.Cause(Problem.Kind.PEER, "channel-crowded");
  private static final String SUBJECT = "channel";

  /** The share of a channel that pings may take. The rest of a quarter is for marks and digests. */
  private static final double BUDGET = 0.22;

  /** The packets of one interval, if both nodes ping, and if one does so for both. */
  private static final double PAIR_BYTES = 430;

  private static final double SHARED_BYTES = 360;
  private static final double ROUND_TRIP_BYTES = 220;

  /** So short a round trip shows a link on which pings do not count. */
  private static final long LOCAL_NANOS = 8_000_000;

  /** Above this, the measured capacity is a rough figure. */
  private static final double NARROW_BYTES_PER_SECOND = 30_000;

  /** Above this, it is only a lower bound. */
  private static final double MEASURABLE_BYTES_PER_SECOND = 100_000;

  /** For a link that a jam keeps from being measured. */
  private static final double GUESSED_BYTES_PER_SECOND = 8_000;

  /** A ping that takes so much longer than the fastest one has waited. */
  private static final long NARROW_QUEUE_NANOS = 100_000_000;

  private static final long WIDE_QUEUE_NANOS = 400_000_000;

  /** Such a wait is a jam. On a new link, even the fastest ping may have had it. */
  private static final long JAM_NANOS = 1_250_000_000;

  /** Joins and repeated packets add to a jam, so pings count more until it is over. */
  private static final double JAM_WEIGHT = 3;

  /** Deadlines then outlast the round trips, so that no connection ends and is dialed again. */
  private static final double JAM_INTERVAL_NANOS = 8e9;

  /** A fleet that has left a fast network jams its radio so much before it can measure that. */
  private static final long OUTDATING_NANOS = 5_000_000_000L;

  private static final int LINKS_OF_A_FLEET = 3;

  /** The measurements of one channel differ by up to this factor. */
  private static final double SCATTER = 3;

  private static final long LOOK_NANOS = 1_000_000_000;

  /** A link that has become wider shows that only to a new measurement. */
  private static final long INTERVALS_OF_A_MEASUREMENT = 100;

  /** A link to a node that keeps to a pace. */
  private static final class Agreement {
    private final Deadlines usual;
    private Crowd told = Crowd.NONE;
    private Crowd heard = Crowd.NONE;
    private boolean jammed;
    private long measuredNanos;

    Agreement(Now now, Deadlines usual) {
      this.usual = usual;
      this.measuredNanos = now.nanos();
    }
  }

  private final NodeMonitor monitor;
  private final DialBackoff dials;
  private final LinkScheduler links;
  private final PeerView peers;
  private final SlownessView slowness;
  private final Problems problems;
  private final Map<String, Agreement> agreements = new HashMap<>();
  private final Channel narrow = new Channel();
  private final Channel wide = new Channel();
  private @Nullable Long lookedNanos;

  /** Creates the upkeep of a node without connections. */
  public Upkeep(
      NodeMonitor monitor,
      Connector connector,
      LinkScheduler links,
      PeerView peers,
      SlownessView slowness,
      Problems problems) {
    this.monitor = monitor;
    this.dials = connector.backoff();
    this.links = links;
    this.peers = peers;
    this.slowness = slowness;
    this.problems = problems;
  }

  /** Returns whether this node has reported a crowded channel, which explains other failures. */
  public static boolean isCrowded(Problems problems) {
    return problems.has(CROWDED, SUBJECT);
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.introduces(Feature.PACE)) {
      LeafPace leaf = peers.leafPace(greeting.node());
      Deadlines usual = leaf == null ? monitor.deadlines() : monitor.deadlines().of(leaf);
      agreements.put(greeting.node(), new Agreement(now, usual));
      monitor.setPace(now, greeting.node(), usual);
      monitor.announcePace(greeting.node());
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    agreements.remove(node);
    if (agreements.isEmpty()) {
      problems.solved(CROWDED, SUBJECT);
    }
  }

  /** A member says how crowded its channel is. */
  public void handleCrowd(Now now, String from, Crowd crowd) {
    Agreement agreement = agreements.get(from);
    if (agreement != null) {
      agreement.heard = crowd;
      apply(now, from, agreement);
      look(now);
    }
  }

  @Override
  public void advance(Now now) {
    look(now);
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    look(now);
    Agreement agreement = agreements.get(node);
    if (agreement != null) {
      apply(now, node, agreement);
    }
  }

  private void look(Now now) {
    if (!links.pacing() || (lookedNanos != null && now.nanos() - lookedNanos < LOOK_NANOS)) {
      return;
    }
    lookedNanos = now.nanos();
    List<MonitoredNode> far = new ArrayList<>();
    for (MonitoredNode member : monitor.connected()) {
      if (member.pings.currentRttNanos(now.nanos()) <= LOCAL_NANOS) {
        offer(now, member, Crowd.NONE, false);
      } else {
        far.add(member);
      }
    }
    double border = far.isEmpty() ? 0 : border(capacity(far));
    List<MonitoredNode> onNarrow = new ArrayList<>();
    List<MonitoredNode> onWide = new ArrayList<>();
    far.forEach(member -> (capacity(member) < border ? onNarrow : onWide).add(member));
    if (onWide.size() >= LINKS_OF_A_FLEET && mostWait(now, onWide, OUTDATING_NANOS)) {
      onWide.forEach(member -> links.forgetLine(member.node));
    }
    judge(now, narrow, onNarrow, NARROW_QUEUE_NANOS, BUDGET);
    if (!onWide.isEmpty() && capacity(onWide) < MEASURABLE_BYTES_PER_SECOND) {
      judge(now, wide, onWide, NARROW_QUEUE_NANOS, 1.5 * BUDGET);
    } else {
      judge(now, wide, onWide, WIDE_QUEUE_NANOS, 3 * BUDGET);
    }
    if (2 * onNarrow.size() < monitor.connected().size() && wide.sharing(now) == 0) {
      dials.handleRoom();
    }
    if (!monitor.connected().isEmpty()) {
      dials.setShared(narrow.sharing(now) > 0 && 2 * onNarrow.size() > monitor.connected().size());
    }
    report(now);
  }

  /**
   * Keeps the border between narrow and wide away from the typical link, or it would divide a
   * channel.
   */
  private static double border(double median) {
    return median < NARROW_BYTES_PER_SECOND
        ? Math.max(NARROW_BYTES_PER_SECOND, SCATTER * median)
        : Math.min(NARROW_BYTES_PER_SECOND, median / SCATTER);
  }

  private double capacity(List<MonitoredNode> members) {
    return members.stream().mapToDouble(this::capacity).sorted().toArray()[members.size() / 2];
  }

  private double capacity(MonitoredNode member) {
    double measured = links.lineBytesPerSecond(member.node);
    long nanos = member.pings.lastRttNanos();
    if (measured == 0) {
      return nanos > 0 && nanos < JAM_NANOS / 2 && !links.isCrowded(member.node)
          ? MEASURABLE_BYTES_PER_SECOND
          : GUESSED_BYTES_PER_SECOND;
    }
    // Jitter can spoil a measurement, but a ping and its answer have passed in a round trip.
    return Math.max(measured, nanos == 0 ? 0 : 1e9 * ROUND_TRIP_BYTES / nanos);
  }

  /** Tells the members on a channel of it, if pings can take more than {@code leastShare} of it. */
  private void judge(
      Now now, Channel channel, List<MonitoredNode> members, long queueNanos, double leastShare) {
    channel.observe(now, mostWait(now, members, queueNanos), links.isLoaded(now));
    Crowd crowd = crowd(members, channel.sharing(now));
    boolean mayBeOurs = members.stream().anyMatch(this::isAgreed) || dials.isBackingOff(now);
    if (mayBeOurs && mostWait(now, members, JAM_NANOS)) {
      channel.handleJam(now);
      dials.handleJam(now);
    }
    for (MonitoredNode member : members) {
      Agreement agreement = agreements.get(member.node);
      // The center of a star knows of more links than its ends.
      Crowd other =
          new Crowd(
              Math.max(crowd.links(), agreement == null ? 0 : agreement.heard.links()),
              crowd.share());
      boolean mayStretch = !monitor.votesWith(member.node);
      offer(
          now,
          member,
          mayStretch && share(crowd, other) > leastShare ? crowd : Crowd.NONE,
          mayStretch && channel.wasJammedLately(now));
    }
  }

  private boolean isAgreed(MonitoredNode member) {
    Agreement agreement = agreements.get(member.node);
    return agreement != null && share(agreement.told, agreement.heard) > 0;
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
        members.stream().mapToDouble(member -> 1e9 / usual(member).intervalNanos).sum();
    double share = sharing * PAIR_BYTES * pingsPerSecond / members.size() / capacity(members);
    // With partial views, the members that this node has no link to have as many among themselves.
    double count = members.size() * Math.sqrt(monitor.membersForEachLink());
    return new Crowd(
        (long) Math.min(count, Crowd.MAX_LINKS),
        (long) Math.min(share * Crowd.WHOLE, Crowd.MAX_SHARE));
  }

  private Deadlines usual(MonitoredNode member) {
    Agreement agreement = agreements.get(member.node);
    return agreement == null ? monitor.deadlines() : agreement.usual;
  }

  /** Returns the share of their channel that unstretched pings take; 0 unless both ends see one. */
  static double share(Crowd one, Crowd other) {
    long fewer = Math.min(one.links(), other.links());
    double pairs = Math.max(one.links(), other.links()) + fewer * (fewer - 1) / 2.0;
    return fewer == 0 ? 0 : pairs * Math.min(one.share(), other.share()) / Crowd.WHOLE;
  }

  private void offer(Now now, MonitoredNode member, Crowd crowd, boolean jammed) {
    // Further pings would keep a very narrow link too full to be measured.
    boolean startsJammed =
        agreements.containsKey(member.node)
            && links.lineBytesPerSecond(member.node) == 0
            && member.pings.currentRttNanos(now.nanos()) >= JAM_NANOS
            && !monitor.votesWith(member.node);
    member.pings.setJammed(jammed || startsJammed);
    Agreement agreement = agreements.get(member.node);
    if (agreement == null) {
      return;
    }
    Crowd before = agreement.told;
    if (!isSimilar(before.links(), crowd.links()) || !isSimilar(before.share(), crowd.share())) {
      agreement.told = crowd;
      links.sendLater(member.node, crowd);
    }
    agreement.jammed = jammed;
    apply(now, member.node, agreement);
    if (crowd.links() > 0
        && (now.nanos() - agreement.measuredNanos) / INTERVALS_OF_A_MEASUREMENT
            >= member.deadlines().intervalNanos) {
      agreement.measuredNanos = now.nanos();
      links.measureAgain(member.node);
    }
  }

  private static boolean isSimilar(long told, long current) {
    return Math.abs(told - current) <= told / 10;
  }

  private void apply(Now now, String node, Agreement agreement) {
    double excess = share(agreement.told, agreement.heard) / BUDGET;
    double factor = excess * SHARED_BYTES / PAIR_BYTES;
    if (agreement.jammed) {
      factor = Math.max(JAM_WEIGHT * factor, JAM_INTERVAL_NANOS / agreement.usual.intervalNanos);
    }
    boolean crowded = excess > 1 || agreement.jammed;
    links.setCrowded(node, crowded);
    monitor.setPace(now, node, crowded ? agreement.usual.stretched(factor) : agreement.usual);
  }

  private void report(Now now) {
    Deadlines slowest = null;
    long addedNanos = 0;
    for (MonitoredNode member : monitor.connected()) {
      Deadlines pace = member.deadlines();
      if (pace.intervalNanos >= 2 * usual(member).intervalNanos
          && (slowest == null || pace.intervalNanos > slowest.intervalNanos)) {
        slowest = pace;
        addedNanos = pace.downAfterNanos - usual(member).downAfterNanos;
      }
    }
    monitor.setRelayedDownAfter(
        slowest == null ? 0 : monitor.deadlines().downAfterNanos + addedNanos);
    if (slowest == null) {
      problems.solved(CROWDED, SUBJECT);
      return;
    }
    String text =
        String.format(
            Locale.ROOT,
            "too many nodes share a slow channel, so they ping only every %.0f s, and suspect a silent"
                + " node after %.0f s; start the vehicles with --leaf, or raise ping-interval,"
                + " suspect-after and down-after",
            slowest.intervalNanos / 1e9,
            slowest.suspectAfterNanos / 1e9);
    problems.report(now.epochMillis(), CROWDED, SUBJECT, text);
  }
}
