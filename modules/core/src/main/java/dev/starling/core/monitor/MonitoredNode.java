package dev.starling.core.monitor;

import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The state of one node in the {@link NodeMonitor}. */
final class MonitoredNode {
  /**
   * A starting JVM answers slowly on any link. For this time after a member joins, slow round-trip
   * times are therefore ignored, unless a fast one was already measured.
   */
  private static final long START_NANOS = 3_000_000_000L;

  /** What arrives on the connection to a node. Only an answer makes that better again. */
  enum Contact {
    ANSWERING,
    /** Pings get no answers, but other bytes arrive. */
    UNANSWERED,
    SILENT
  }

  final String node;
  final long creation;
  final long joinedAtMillis;
  final long joinedNanos;

  /**
   * Members that asked this node for a probe, and wait for the next answer. At most {@link
   * IndirectProbes.MAX_PROBERS}.
   */
  final List<String> probers = new ArrayList<>();

  PeerKind kind;
  NodeStatus status = NodeStatus.HEALTHY;
  boolean connected = true;
  @Nullable String via;
  long lastSeenMillis;

  /** The first node on a path of working links to it, possibly itself; null if none is known. */
  @Nullable String firstHop;

  /** Whether others rely on the link to it, so that it is pinged in every interval. */
  boolean alwaysWatched;

  /** When its silence began; see {@link NodeMonitor}. */
  long silentSinceNanos;

  /** When it last answered this node or a helper, plus the delays of this process since then. */
  long lastSignNanos;

  /**
   * When the last ping that it answered was sent. It was alive then, no matter how late the answer
   * arrived.
   */
  private long provenNanos;

  private boolean proven;

  /** When its last answer arrived; valid if {@link #proven}. */
  private long answeredNanos;

  private long pingedNanos;
  private long leastRttNanos = Long.MAX_VALUE;

  /** Whether another member asked for a probe because the node is silent. Reset when it answers. */
  boolean alerted;

  Contact contact = Contact.ANSWERING;

  /** When the first ping since its last answer was sent; null if there was none. */
  @Nullable Long awaitedSinceNanos;

  /** Whether it has pinged this node since this node last pinged it. */
  boolean hasPinged;

  /** When the monitor last looked for traffic. */
  long trafficCheckedNanos;

  /** When the last traffic arrived that the monitor has taken into account. */
  long trafficNanos;

  /** Number of further pings that it gets as if it were watched. */
  int extraPings;

  long nextPingNanos;
  long nextProbeNanos;
  long downSinceNanos;

  /**
   * How many members of its kind were live, including itself, when it became suspect or when it
   * went down, whichever is less. Its replacement can join between the two.
   */
  int liveBeforeDown;

  /** Its position in the {@link DeadlineQueue}: nothing is due for it earlier. */
  long placeNanos;

  boolean placed;
  boolean touched;

  /** Its position in the last snapshot of the {@link MemberList}. */
  int position;

  private OptionalLong incarnation = OptionalLong.empty();
  private OptionalLong highestIncarnation = OptionalLong.empty();
  private PingLog pings = new PingLog();
  private RttWindow rtts = new RttWindow();
  private @Nullable NodeHealth snapshot;

  MonitoredNode(String node, long creation, PeerKind kind, Now now) {
    this.kind = kind;
    this.node = node;
    this.creation = creation;
    this.joinedAtMillis = now.epochMillis();
    this.joinedNanos = now.nanos();
    this.lastSeenMillis = now.epochMillis();
    this.lastSignNanos = now.nanos();
    this.trafficNanos = now.nanos();
    this.trafficCheckedNanos = now.nanos();
    this.nextPingNanos = now.nanos();
    this.nextProbeNanos = now.nanos();
  }

  boolean isDown() {
    return status == NodeStatus.DOWN;
  }

  /** Returns whether a path through other members proves that it is alive. */
  boolean hasPath() {
    return firstHop != null && !firstHop.equals(node);
  }

  /** Returns whether it is connected and answers the pings of this node. */
  boolean isReachable() {
    return connected && via == null && status == NodeStatus.HEALTHY;
  }

  /** Takes over what is remembered from the previous process with the same node name. */
  void follow(MonitoredNode previous) {
    highestIncarnation = previous.highestIncarnation;
  }

  /**
   * Ignores an incarnation below an earlier one of the same node name: the node is about to choose
   * a higher one.
   */
  void identified(long received) {
    if (received >= highestIncarnation.orElse(received)) {
      highestIncarnation = OptionalLong.of(received);
      incarnation = highestIncarnation;
    }
    changed();
  }

  /** Returns the highest incarnation that any process with this node name had. */
  OptionalLong highestIncarnation() {
    return highestIncarnation;
  }

  void disconnected() {
    connected = false;
    contact = Contact.ANSWERING;
    awaitedSinceNanos = null;
    pings.abandon();
    changed();
  }

  void forgetPings() {
    pings = new PingLog();
    rtts = new RttWindow();
  }

  long silentNanos(long nowNanos) {
    return nowNanos - silentSinceNanos;
  }

  void pinged(long sequence, long nowNanos) {
    extraPings = Math.max(0, extraPings - 1);
    pings.sent(sequence, nowNanos);
    pingedNanos = nowNanos;
    hasPinged = false;
    if (awaitedSinceNanos == null) {
      awaitedSinceNanos = nowNanos;
    }
    changed();
  }

  void answered(long sequence, long nowNanos) {
    long rtt = pings.answered(sequence, nowNanos);
    awaitedSinceNanos = null;
    changed();
    if (rtt == PingLog.UNKNOWN) {
      return;
    }
    // Answers that a stall has held back arrive much closer together than their pings were sent.
    boolean inBurst = proven && nowNanos - answeredNanos < (nowNanos - rtt - provenNanos) / 4;
    answeredNanos = nowNanos;
    leastRttNanos = Math.min(leastRttNanos, rtt);
    if (!proven || nowNanos - rtt - provenNanos > 0) {
      provenNanos = nowNanos - rtt;
      proven = true;
    }
    if (isMeasured() || !isSlow(rtt) || nowNanos - joinedNanos >= START_NANOS) {
      rtts.add(rtt, inBurst);
    }
  }

  private static boolean isSlow(long rttNanos) {
    return LinkQuality.of(rttNanos, 0).compareTo(LinkQuality.GOOD) > 0;
  }

  /** Returns whether it answered a ping that was sent less than {@code withinNanos} ago. */
  boolean isProven(long nowNanos, long withinNanos) {
    return proven && nowNanos - provenNanos < withinNanos;
  }

  /** Returns whether any round-trip time was measured. */
  boolean isMeasured() {
    return !rtts.isEmpty();
  }

  /** Returns the median of the last {@code most} round-trip times; -1 if there is none. */
  long medianNanos(int most) {
    return rtts.medianNanos(most);
  }

  /** Returns the shortest round trip that this process of the node has ever had. */
  long leastRttNanos() {
    return leastRttNanos;
  }

  long sincePingNanos(long nowNanos) {
    return nowNanos - pingedNanos;
  }

  double loss(long nowNanos) {
    return pings.lossOfLink(nowNanos);
  }

  boolean awaitsAnswer(long sinceNanos) {
    return pings.awaitsAnswer(sinceNanos);
  }

  void changed() {
    snapshot = null;
  }

  NodeHealth snapshot(long nowNanos) {
    NodeHealth current = snapshot;
    if (current == null) {
      current =
          new NodeHealth(
              node,
              kind,
              status,
              incarnation,
              creation,
              connected,
              via,
              joinedAtMillis,
              lastSeenMillis,
              rtts.snapshot(),
              pings.loss(nowNanos));
      snapshot = current;
    }
    return current;
  }
}
