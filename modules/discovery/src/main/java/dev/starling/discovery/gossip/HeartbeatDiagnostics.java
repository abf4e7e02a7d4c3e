package dev.starling.discovery.gossip;

import dev.starling.erldist.connection.NodeName;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Explains why heartbeats of other nodes are not usable, once for each sender and cause. Since
 * anyone on the network can forge senders, only the first {@value #MAX_REPORTS} explanations are
 * reported.
 */
final class HeartbeatDiagnostics {
  static final int MAX_REPORTS = 32;

  private static final String NOT_DISTRIBUTED = "nonode@nohost";
  private static final String SAME_KIND = "; set --authenticated-gossip on all nodes or on none";

  private final Set<String> reported = new HashSet<>();
  private long lastNanos;

  /** Returns whether unusable heartbeats still arrive, so that the reports are still valid. */
  boolean wereReceivedRecently(long nowNanos) {
    return !reported.isEmpty() && nowNanos - lastNanos < SightingFilter.VALIDITY.toNanos();
  }

  /** Forgets which explanations were reported. */
  void forget() {
    reported.clear();
  }

  /** Returns {@code cause} the first time, and null after that. */
  private @Nullable String once(@Nullable String cause) {
    lastNanos = System.nanoTime();
    return cause != null && reported.size() < MAX_REPORTS && reported.add(cause) ? cause : null;
  }

  /**
   * Explains a datagram that could not be decoded.
   *
   * @param hasSecret whether this node has a gossip secret
   * @return null if this was reported before, or the datagram does not look like a heartbeat
   */
  @Nullable String unreadable(InetAddress sender, byte[] datagram, boolean hasSecret) {
    String start = "heartbeats from " + sender.getHostAddress();
    String end = "; set the same --gossip-secret on all nodes";
    if (AuthenticatedHeartbeats.hasForm(datagram)) {
      return once(start + " are ignored: they are authenticated" + SAME_KIND);
    }
    if (hasSecret && Heartbeat.decode(datagram) != null) {
      return once(start + " are ignored: it uses no gossip secret, and this node does" + end);
    }
    if (Heartbeat.hasPrefix(datagram) || !SealedHeartbeat.hasValidLength(datagram)) {
      return null;
    }
    return once(
        start
            + " cannot be read: it uses "
            + (hasSecret ? "another gossip secret" : "a gossip secret, and this node does not")
            + end);
  }

  /** Explains a datagram that authenticated gossip refuses. Returns null if it needs no report. */
  @Nullable String notAuthentic(InetAddress sender, byte[] datagram) {
    String start = "heartbeats from " + sender.getHostAddress();
    if (AuthenticatedHeartbeats.hasForm(datagram)) {
      return once(
          start
              + " cannot be read: it uses another key; set the same --gossip-secret on all nodes,"
              + " or none and the same cookie");
    }
    return Heartbeat.hasPrefix(datagram) || SealedHeartbeat.hasValidLength(datagram)
        ? once(start + " are ignored: they are not authenticated" + SAME_KIND)
        : null;
  }

  /** Explains an authentic heartbeat with a wrong time. Returns null if this was reported. */
  @Nullable String otherTime(InetAddress sender) {
    return once(
        "heartbeats from %s are ignored: their time is more than %s s from this node's; synchronize the clocks"
            .formatted(sender.getHostAddress(), AuthenticatedHeartbeats.MAX_SKEW_MILLIS / 1_000));
  }

  /** Explains a heartbeat whose sender has another cookie. Returns null if this was reported. */
  @Nullable String otherCookie(InetAddress sender, String node) {
    return once(
        node
            + " at "
            + sender.getHostAddress()
            + " has another cookie; give both nodes the same --cookie-file, or two swarms different"
            + " values of --gossip-port");
  }

  /** Returns whether a node cannot be reached from this host by the name in its heartbeat. */
  static boolean isUnreachable(String node, String localNode, boolean isFromThisHost) {
    return node.equals(NOT_DISTRIBUTED)
        || (!isFromThisHost && (node.equals(localNode) || NodeName.parse(node).isLoopback()));
  }

  /**
   * Explains why a node name {@link #isUnreachable}.
   *
   * @return null if this was reported before
   */
  @Nullable String unreachable(InetAddress sender, String node, String localNode) {
    String address = sender.getHostAddress();
    if (node.equals(NOT_DISTRIBUTED)) {
      return once(
          "a BEAM node at "
              + address
              + " is not distributed, so nobody can connect to it; start it with --name or"
              + " --sname");
    }
    String hint =
        "; give it another --name, such as " + NodeName.parse(node).alive() + "@" + address;
    return once(
        node.equals(localNode)
            ? "a node at " + address + " has the name of this one, " + node + hint
            : "the node at "
                + address
                + " is called "
                + node
                + ", which leads back to this host"
                + hint);
  }
}
