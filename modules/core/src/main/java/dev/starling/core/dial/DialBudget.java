package dev.starling.core.dial;

import dev.starling.core.monitor.ChannelListener;
import dev.starling.core.port.Now;
import dev.starling.core.port.SlownessView;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a dial may begin. It limits how many are under way, and on a crowded channel it
 * leaves a random gap before each.
 *
 * <p>A handshake with its greetings takes a radio for about a second, and one that times out has
 * taken that in vain. So the dials of a fleet can keep up a jam for ever. As in Ethernet, each node
 * doubles its gap until the jam ends. Nodes that know that they share a channel take turns even
 * before a jam, or all would dial a newcomer at the same moment.
 */
final class DialBudget implements ChannelListener {
  /** How much depends on a dial, which decides what it waits for. */
  enum Need {
    URGENT(false, 0),
    /** This node hears nothing, so it cannot tell a jam from an outage. */
    CUT_OFF(false, 1),
    /** Likewise, but the dial to a configured host will show the end of an outage. */
    BESIDE_HOST(false, 40),
    /** A configured host. */
    HOST(true, 0),
    /** No relay may lead to the node. */
    PATH(true, 1),
    /** The connection only adds to the mesh. */
    MESH(true, 40);

    private final boolean waitsInJam;

    /** For how many nodes it leaves room on a shared channel, at most. */
    private final int turns;

    Need(boolean waitsInJam, int turns) {
      this.waitsInJam = waitsInJam;
      this.turns = turns;
    }
  }

  /** Dials that resume do not count, so that those to dead hosts cannot block them. */
  static final int MAX_DIALS = 32;

  /** Handshakes that share too little processor time all end late, and then time out together. */
  private static final int MAX_LAGGING_DIALS = 2;

  private static final double FIRST_GAP_NANOS = 4e9;
  private static final double LONGEST_GAP_NANOS = 120e9;
  private static final double LEAST_GAP_NANOS = 1e9;

  /** Signs of a jam within this time count as one. */
  private static final long SIGN_NANOS = 5_000_000_000L;

  /** Without further signs, the gap of a jam halves in this time. */
  private static final double HALF_LIFE_NANOS = 30e9;

  /** All nodes of a shared channel together begin about one further connection in this time. */
  private static final double TURN_NANOS = 3e9;

  /** Fewer nodes than this can all dial at once. */
  private static final int NODES_OF_A_CROWD = 4;

  /** A dial that waits asks this often, since the gap may have shrunk. */
  private static final long LOOK_NANOS = 2_000_000_000L;

  private record Gap(long sinceNanos, double shareOfMean) {}

  private record Jam(long signNanos, double gapNanos) {}

  private record Stall(String node, long nanos) {}

  private final RandomGenerator random;
  private final SlownessView slowness;
  private final IntSupplier knownNodes;
  private final Map<Reason, Integer> running = new EnumMap<>(Reason.class);
  private int connecting;
  private boolean stretched;
  private boolean shared;
  private @Nullable Gap gap;
  private @Nullable Jam jam;
  private @Nullable Stall lastStall;

  /** The node whose dial has used the last turn; null if it has given the turn back. */
  private @Nullable String hadTurn = "";

  DialBudget(RandomGenerator random, SlownessView slowness, IntSupplier knownNodes) {
    this.random = random;
    this.slowness = slowness;
    this.knownNodes = knownNodes;
  }

  /** Returns whether one more dial for that reason may be under way. */
  boolean hasRoom(Reason reason) {
    int most = reason.maxDials;
    if (reason != Reason.REQUESTED
        && reason != Reason.SENTINEL
        && isCrowd()
        && (stretched || shared)) {
      most = 1;
    } else if ((reason == Reason.STRANGER || reason == Reason.BASE) && slowness.isLagging()) {
      most = MAX_LAGGING_DIALS;
    }
    return running.getOrDefault(reason, 0) < most && (reason.resumes() || connecting < MAX_DIALS);
  }

  /** Adds a dial that begins, or with -1 removes one that has ended. */
  void count(Reason reason, int dials) {
    running.merge(reason, dials, Integer::sum);
    connecting += reason.resumes() ? 0 : dials;
  }

  /** Returns 0 if a dial may begin, which uses up the gap. Otherwise returns when to ask again. */
  long admit(Now now, String node, Need need) {
    int turns = shared && isCrowd() ? Math.min(need.turns, knownNodes.getAsInt()) : 0;
    double meanNanos =
        Math.max(need.waitsInJam ? jamGapNanos(now) : 0, hadTurn == null ? 0 : turns * TURN_NANOS);
    if (meanNanos > 0) {
      if (gap == null) {
        gap = new Gap(now.nanos(), random.nextDouble(2));
      }
      long leftNanos = (long) (gap.shareOfMean() * meanNanos) - (now.nanos() - gap.sinceNanos());
      if (leftNanos > 0) {
        return Math.min(leftNanos, LOOK_NANOS);
      }
      gap = null;
    }
    if (turns > 0) {
      hadTurn = node;
    }
    return 0;
  }

  /** A dial has met nobody. That costs the channel little, so the next one needs no turn. */
  void giveTurnBack(String node) {
    if (node.equals(hadTurn)) {
      hadTurn = null;
    }
  }

  /** A handshake has timed out. If it is always with the same node, that one may be suspended. */
  void handleStalled(Now now, String node) {
    if (slowness.isLagging()) {
      return;
    }
    if (lastStall != null
        && !lastStall.node().equals(node)
        && now.nanos() - lastStall.nanos() < 2 * HALF_LIFE_NANOS) {
      handleJam(now);
    }
    lastStall = new Stall(node, now.nanos());
  }

  @Override
  public void handleJam(Now now) {
    if (jam == null || now.nanos() - jam.signNanos() >= SIGN_NANOS) {
      double nanos = Math.max(2 * jamGapNanos(now), FIRST_GAP_NANOS);
      jam = new Jam(now.nanos(), Math.min(nanos, LONGEST_GAP_NANOS));
      gap = new Gap(now.nanos(), random.nextDouble(2));
    }
  }

  @Override
  public void handleRoom() {
    lastStall = null;
    jam = null;
  }

  @Override
  public void handleLinks(boolean stretched, boolean shared) {
    this.stretched = stretched;
    this.shared = shared;
  }

  @Override
  public boolean isBackingOff(Now now) {
    return jamGapNanos(now) > 0;
  }

  private boolean isCrowd() {
    return knownNodes.getAsInt() >= NODES_OF_A_CROWD;
  }

  private double jamGapNanos(Now now) {
    double nanos =
        jam == null
            ? 0
            : jam.gapNanos()
                * StrictMath.pow(0.5, (now.nanos() - jam.signNanos()) / HALF_LIFE_NANOS);
    return nanos < LEAST_GAP_NANOS ? 0 : nanos;
  }
}
