package dev.starling.core.session;

import dev.starling.core.grant.RightsAccess;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.Feature;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which peers are kept out, tells them why, and closes their connections. */
public final class Refusals implements Timed {

  /** Part of the protocol, like {@link LeafPlaces#FULL}. */
  static final String SUSPENSION = "that name is suspended: ";

  // Each reason is read at both ends, after "A refuses B: ".
  private static final String BY_NAME =
      SUSPENSION + "a line of its rights says \"refuse\"; remove that line to admit the node again";
  private static final String UNLISTED =
      "its rights say or imply \"unlisted refuse\", and have no line for that name; add one if the node belongs to the swarm";
  private static final String NO_RESTRICTED_LEAF =
      "its rights restrict that name, but the node is no restricted leaf; start that node as a leaf, and with rights that restrict it";
  private static final String NOT_RESTRICTED =
      "that node is a restricted leaf, but the rights of the base do not restrict it; add a line with \"restricted\" and its grants there";
  private static final String OLD_RELEASE =
      "its release (%s) is too old for this one; " + ProblemCause.TOO_OLD.advice();
  private static final String NO_BASE = "a restricted leaf needs a Starling node as its base";

  /** Closing at once could reset the connection before the reason is read. */
  private static final long CLOSE_NANOS = 1_000_000_000;

  /** Refused leaves must not hold the connections and files that other nodes need. */
  private static final int MAX_TOLD = 256;

  /** A doctor tests the path as a hidden node without a hello. */
  private static final long PATH_TEST_NANOS = 120 * CLOSE_NANOS;

  private final String self;
  private final PeerView peers;
  private final LinkScheduler links;
  private final Problems problems;
  private final PeerListener protocols;

  /** When to close the connections of those that were told why, earliest first. */
  private final Map<String, Long> told = new LinkedHashMap<>();

  /** The same for hidden nodes with a restricted or unlisted name that have sent no hello. */
  private final Map<String, Long> tolerated = new LinkedHashMap<>();

  Refusals(
      String self, PeerView peers, LinkScheduler links, Problems problems, PeerListener protocols) {
    this.protocols = protocols;
    this.self = self;
    this.peers = peers;
    this.links = links;
    this.problems = problems;
  }

  /**
   * Returns why a peer is refused; null if it is not.
   *
   * @param hello null for a BEAM node
   */
  @Nullable String reason(String node, SessionMessage.@Nullable Hello hello) {
    boolean isRestrictedLeaf =
        hello != null && hello.leaf() != null && has(hello, Feature.RESTRICTED);
    if (RightsAccess.of(peers.rights()).refuses(node)) {
      return reasonAgainstName(node);
    } else if (isRestrictedLeaf != (peers.grantsOf(node) != null)) {
      return isRestrictedLeaf ? NOT_RESTRICTED : NO_RESTRICTED_LEAF;
    }
    return peers.ownGrants() != null && hello == null ? NO_BASE : null;
  }

  /** Returns the reason for a name that the rights refuse. */
  String reasonAgainstName(String node) {
    return peers.isSuspended(node) ? BY_NAME : UNLISTED;
  }

  private static boolean has(SessionMessage.Hello hello, Feature feature) {
    return hello.features().contains(feature.wireName());
  }

  /** Anybody can take such a name, so it gives no access. */
  static boolean isDoctor(String node) {
    return node.startsWith("doctor-");
  }

  void tolerate(Now now, String node) {
    tolerated.put(node, now.nanos() + PATH_TEST_NANOS);
  }

  boolean isTolerated(String node) {
    return tolerated.containsKey(node);
  }

  void refuse(Now now, String node, String reason) {
    boolean wasTolerated = tolerated.remove(node) != null;
    if (reason.startsWith(LeafPlaces.FULL)) {
      problems.occurred(
          now, ProblemCause.NO_ROOM, "leaves", 1, self + " refuses further leaves: " + reason);
    } else if (!wasTolerated || !isDoctor(node)) {
      ProblemCause cause =
          reason.startsWith(SUSPENSION) ? ProblemCause.SUSPENDED : ProblemCause.REFUSED;
      problems.occurred(now, cause, node, 1, self + " refuses " + node + ": " + reason);
    }
    protocols.handleIncompatible(node, "the rights of this node do not admit it");
    tell(now, node, reason);
  }

  void refuseAsTooOld(Now now, String node, String release) {
    String reason = OLD_RELEASE.formatted(release);
    tolerated.remove(node);
    problems.occurred(
        now, ProblemCause.TOO_OLD, node, 1, self + " refuses " + node + ": " + reason);
    protocols.handleIncompatible(node, "its release is too old");
    tell(now, node, reason);
  }

  private void tell(Now now, String node, String reason) {
    links.send(node, new SessionMessage.Refused(reason));
    told.putIfAbsent(node, now.nanos() + CLOSE_NANOS);
    if (told.size() > MAX_TOLD) {
      closeFirst(now, told);
    }
  }

  void handleRefusedBy(Now now, String node, String reason) {
    ProblemCause cause =
        reason.startsWith(LeafPlaces.FULL) ? ProblemCause.NO_ROOM : ProblemCause.REFUSED;
    problems.occurred(now, cause, node, 1, node + " refuses " + self + ": " + reason);
    protocols.handleIncompatible(node, "its rights do not admit this node");
  }

  /** A dial that was made while the refused connection lingered has had no result until now. */
  void handleDisconnected(Now now, String node) {
    boolean lingered = told.containsKey(node) || tolerated.containsKey(node);
    cancel(node);
    if (lingered && !peers.isConnected(node)) {
      protocols.handleEnded(now, node, Ending.REFUSED);
    }
  }

  /** The connection to a node is a new one, or may stay. */
  void cancel(String node) {
    told.remove(node);
    tolerated.remove(node);
  }

  @Override
  public void advance(Now now) {
    closeDue(now, told);
    closeDue(now, tolerated);
  }

  private void closeDue(Now now, Map<String, Long> ends) {
    while (untilFirstNanos(now, ends) <= 0) {
      closeFirst(now, ends);
    }
  }

  private void closeFirst(Now now, Map<String, Long> ends) {
    String node = ends.keySet().iterator().next();
    handleDisconnected(now, node);
    links.disconnect(node);
  }

  @Override
  public long untilNextNanos(Now now) {
    return Math.min(untilFirstNanos(now, told), untilFirstNanos(now, tolerated));
  }

  private static long untilFirstNanos(Now now, Map<String, Long> ends) {
    return ends.isEmpty() ? Long.MAX_VALUE : ends.values().iterator().next() - now.nanos();
  }
}
