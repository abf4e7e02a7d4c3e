package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.SessionMessage.Crowd;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Agrees on the pace of pings with the other end of each link. A leaf chooses that of its own
 * links. On a crowded {@link Channel}, both ends say how many links they have there, and stretch
 * their pings, and aim at a quarter of it for those of all pairs. See {@code
 * docs/internals/protocols/health.md}.
 *
 * <p>The ends may disagree for a moment. That is safe, since each pings by itself when its own
 * interval has passed. Not thread-safe.
 */
public final class Paces implements PeerListener {
  private static final String SUBJECT = "channel";

  /** The share of a channel that pings may take. The rest of a quarter is for marks and digests. */
  static final double BUDGET = 0.22;

  /** The packets of one interval, if both nodes ping, and if one does so for both. */
  static final double PAIR_BYTES = 430;

  private static final double SHARED_BYTES = 360;

  /** Joins and repeated packets add to a jam, so pings count more until it is over. */
  private static final double JAM_WEIGHT = 3;

  /** Deadlines then outlast the round trips, so that no connection ends and is dialed again. */
  private static final double JAM_INTERVAL_NANOS = 8e9;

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
  private final LinkScheduler links;
  private final PeerView peers;
  private final Problems problems;
  private final Map<String, Agreement> agreements = new HashMap<>();
  private boolean crowded;

  /** Creates the paces of a node without connections. */
  public Paces(NodeMonitor monitor, LinkScheduler links, PeerView peers, Problems problems) {
    this.monitor = monitor;
    this.links = links;
    this.peers = peers;
    this.problems = problems;
  }

  /** Returns whether a link is stretched to twice its interval, which explains other failures. */
  public boolean isCrowded() {
    return crowded;
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.isFirst()) {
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
      crowded = false;
      problems.solved(ProblemCause.CHANNEL_CROWDED, SUBJECT);
    }
  }

  void handleCrowd(Now now, String from, Crowd crowd) {
    Agreement agreement = agreements.get(from);
    if (agreement != null) {
      agreement.heard = crowd;
      apply(now, from, agreement);
    }
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    Agreement agreement = agreements.get(node);
    if (agreement != null) {
      apply(now, node, agreement);
    }
  }

  /** Returns how many links a member has on the channel, by its own account. */
  long linksOf(MonitoredNode member) {
    Agreement agreement = agreements.get(member.node);
    return agreement == null ? 0 : agreement.heard.links();
  }

  boolean isAgreed(MonitoredNode member) {
    Agreement agreement = agreements.get(member.node);
    return agreement != null && share(agreement.told, agreement.heard) > 0;
  }

  Deadlines usual(MonitoredNode member) {
    Agreement agreement = agreements.get(member.node);
    return agreement == null ? monitor.deadlines() : agreement.usual;
  }

  /** Returns the share of their channel that unstretched pings take; 0 unless both ends see one. */
  static double share(Crowd one, Crowd other) {
    long fewer = Math.min(one.links(), other.links());
    double pairs = Math.max(one.links(), other.links()) + fewer * (fewer - 1) / 2.0;
    return fewer == 0 ? 0 : pairs * Math.min(one.share(), other.share()) / Crowd.WHOLE;
  }

  /** Tells a member how crowded this node finds their channel, if that has changed. */
  void offer(Now now, MonitoredNode member, Crowd crowd, boolean jammed) {
    // Further pings would keep a very narrow link too full to be measured.
    boolean startsJammed =
        agreements.containsKey(member.node)
            && links.lineBytesPerSecond(member.node) == 0
            && member.pings.currentRttNanos(now.nanos()) >= Crowding.JAM_NANOS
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
    boolean stretches = excess > 1 || agreement.jammed;
    links.setCrowded(node, stretches);
    monitor.setPace(now, node, stretches ? agreement.usual.stretched(factor) : agreement.usual);
  }

  /** Lets the slowest of these links set the problem, and the time that relays get. */
  void report(Now now, Collection<MonitoredNode> members) {
    Deadlines slowest = null;
    long addedNanos = 0;
    for (MonitoredNode member : members) {
      Deadlines pace = member.deadlines();
      if (pace.intervalNanos >= 2 * usual(member).intervalNanos
          && (slowest == null || pace.intervalNanos > slowest.intervalNanos)) {
        slowest = pace;
        addedNanos = pace.downAfterNanos - usual(member).downAfterNanos;
      }
    }
    monitor.setRelayedDownAfter(
        slowest == null ? 0 : monitor.deadlines().downAfterNanos + addedNanos);
    crowded = slowest != null;
    if (slowest == null) {
      problems.solved(ProblemCause.CHANNEL_CROWDED, SUBJECT);
      return;
    }
    String text =
        String.format(
            Locale.ROOT,
            "too many nodes share a slow channel, so they ping only every %.0f s, and"
                + " suspect a silent node after %.0f s; "
                + ProblemCause.CHANNEL_CROWDED.advice(),
            slowest.intervalNanos / 1e9,
            slowest.suspectAfterNanos / 1e9);
    problems.report(now.epochMillis(), ProblemCause.CHANNEL_CROWDED, SUBJECT, text);
  }
}
