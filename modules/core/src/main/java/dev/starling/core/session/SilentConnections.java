package dev.starling.core.session;

import dev.starling.core.api.Problem;
import dev.starling.core.monitor.Upkeep;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.SlownessView;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Dials again beside each connection that does not answer, until it answers or ends. TCP doubles
 * its pause after each loss, so it resumes long after an outage has ended, and never after a change
 * of address. The transport decides whether a new socket would help, and resumes the connection on
 * it.
 *
 * <p>At most {@value #MAX_DIALS} of these dials run at once, and the nodes take turns. A slow node
 * waits before each, because its answers are late rather than lost, and dials add to its load.
 */
public final class SilentConnections implements Protocol {
  static final int MAX_DIALS = 8;

  /** Limits the rate of dials that fail at once. */
  static final long PAUSE_NANOS = 500_000_000L;

  private static final Problems.Cause STALLS = new Problems.Cause(Problem.Kind.PEER, "stalls");
  private static final int STALLS_OF_A_PROBLEM = 3;
  private static final String STALLS_TEXT =
      "new connections fall silent within seconds; unless the link keeps failing, the path drops"
          + " large packets: starling doctor names a size that passes; lower the MTU"
          + " of the network interface on both hosts to that size";

  private final Transport transport;
  private final Problems problems;
  private final long quietNanos;
  private final SlownessView slowness;

  /** When each connection was established, unless it has been unanswered since. */
  private final Map<String, Long> connectedNanos = new HashMap<>();

  private final Map<String, Pace> paces = new HashMap<>();
  private final Set<String> unanswered = new HashSet<>();
  private final Set<String> dialing = new HashSet<>();

  /** The unanswered nodes whose connection has already got a new socket. */
  private final Set<String> resumed = new HashSet<>();

  /** When the nodes that are unanswered and not being dialed are due, in the order of turns. */
  private final Map<String, Long> dueNanos = new LinkedHashMap<>();

  /**
   * Creates an instance without connections.
   *
   * @param quietNanos how long the monitor waits until it reports a connection as unanswered
   */
  public SilentConnections(
      long quietNanos, SlownessView slowness, Transport transport, Problems problems) {
    this.slowness = slowness;
    this.transport = transport;
    this.problems = problems;
    this.quietNanos = quietNanos;
  }

  @Override
  public void handleConnected(Now now, ConnectedPeer peer) {
    connectedNanos.put(peer.node(), now.nanos());
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (greeting.hello().leaf() != null) {
      transport.leaveDialsTo(greeting.node());
      connectedNanos.remove(greeting.node());
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    paces.remove(node);
    connectedNanos.remove(node);
    handleAnswering(node);
  }

  @Override
  public void handlePace(String node, @Nullable Pace pace) {
    paces.compute(node, (any, before) -> pace);
  }

  @Override
  public void handleContact(Now now, String node, Contact contact) {
    if (contact == Contact.ANSWERING) {
      handleAnswering(node);
    } else {
      handleUnanswered(now, node);
    }
  }

  /** The pings on the connection to a node get no answers. */
  private void handleUnanswered(Now now, String node) {
    if (unanswered.add(node) && !dialing.contains(node)) {
      dueNanos.put(node, now.nanos() + slowness.patienceNanos());
    }
    Long sinceNanos = connectedNanos.remove(node);
    if (sinceNanos != null && !slowness.isSlow() && now.nanos() - sinceNanos < 5 * quietNanos / 2) {
      reportStall(now, node);
    }
  }

  /** A node answers on its connection again. */
  private void handleAnswering(String node) {
    unanswered.remove(node);
    resumed.remove(node);
    dueNanos.remove(node);
  }

  /** A call of {@link Transport#redial} has ended, with a new socket or without. */
  public void handleRedialed(Now now, String node, boolean succeeded) {
    if (dialing.remove(node) && unanswered.contains(node)) {
      dueNanos.put(node, now.nanos() + PAUSE_NANOS + slowness.patienceNanos());
      if (succeeded && !resumed.add(node)) {
        reportStall(now, node);
      }
    }
  }

  private void reportStall(Now now, String node) {
    if (!Upkeep.isCrowded(problems)) {
      problems.occurred(now, STALLS, node, STALLS_OF_A_PROBLEM, STALLS_TEXT);
    }
  }

  @Override
  public void advance(Now now) {
    while (untilNextNanos(now) <= 0) {
      String node = dueNanos.keySet().iterator().next();
      dueNanos.remove(node);
      dialing.add(node);
      Pace pace = paces.get(node);
      transport.redial(node, pace == null ? quietNanos : pace.unansweredAfterNanos());
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return dueNanos.isEmpty() || dialing.size() >= MAX_DIALS
        ? Long.MAX_VALUE
        : dueNanos.values().iterator().next() - now.nanos();
  }
}
