package dev.starling.core.dial;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.LeafPace;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.SlownessView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Names the cure when the path to a node stops one socket after another. */
public final class PathProblems implements PeerListener {
  private static final int STALLS_OF_A_PROBLEM = 3;
  private static final String STALLS_TEXT =
      "new connections fall silent within seconds; unless the link keeps failing,"
          + " the path drops large packets: starling doctor names a size that passes; "
          + ProblemCause.STALLS.advice();

  private final long quietNanos;
  private final PeerView peers;
  private final SlownessView slowness;
  private final BooleanSupplier isCrowded;
  private final Problems problems;
  private final Map<String, Pace> paces = new HashMap<>();

  /** When each connection was established, unless it has been unanswered since. */
  private final Map<String, Long> connectedNanos = new HashMap<>();

  /** The unanswered connections, and whether each has already got a new socket. */
  private final Map<String, Boolean> unanswered = new HashMap<>();

  /** On a leaf, one for each member that it has been connected to. Other links carry ticks. */
  private final Map<String, IdleLimit> idleLimits = new HashMap<>();

  /**
   * Creates an instance without connections.
   *
   * @param quietNanos how long the monitor waits until it reports a connection as unanswered
   * @param isCrowded tells whether the channel explains a stall
   */
  public PathProblems(
      long quietNanos,
      PeerView peers,
      SlownessView slowness,
      BooleanSupplier isCrowded,
      Problems problems) {
    this.quietNanos = quietNanos;
    this.peers = peers;
    this.slowness = slowness;
    this.isCrowded = isCrowded;
    this.problems = problems;
  }

  /** Returns the silence after which the socket of a node counts as stalled. */
  long quietNanos(String node) {
    Pace pace = paces.get(node);
    return pace == null ? quietNanos : pace.unansweredAfterNanos();
  }

  @Override
  public void handleConnected(Now now, ConnectedPeer peer) {
    connectedNanos.put(peer.node(), now.nanos());
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    LeafPace pace = peers.leafPace(greeting.node());
    if (greeting.hello().leaf() != null) {
      connectedNanos.remove(greeting.node());
    } else if (pace != null) {
      idleLimits.putIfAbsent(greeting.node(), new IdleLimit(now, pace.pingInterval()));
    }
  }

  @Override
  public void handlePace(String node, @Nullable Pace pace) {
    paces.compute(node, (any, before) -> pace);
  }

  @Override
  public void handleContact(Now now, String node, Contact contact) {
    if (contact == Contact.ANSWERING) {
      unanswered.remove(node);
      return;
    }
    unanswered.putIfAbsent(node, false);
    Long sinceNanos = connectedNanos.remove(node);
    if (sinceNanos != null && !slowness.isSlow() && now.nanos() - sinceNanos < 5 * quietNanos / 2) {
      reportStall(now, node);
    }
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    IdleLimit limit = idleLimits.get(node);
    if (limit == null) {
      return;
    }
    limit.handleAnswered(now);
    if (limit.isEvident()) {
      problems.report(now.epochMillis(), ProblemCause.IDLE_LIMIT, node, limit.advice());
    } else {
      problems.solved(ProblemCause.IDLE_LIMIT, node);
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    paces.remove(node);
    connectedNanos.remove(node);
    unanswered.remove(node);
    handleSocketLost(now, node);
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeDown down && down.reason() != DownReason.TIMEOUT) {
      idleLimits.computeIfPresent(down.node(), (node, limit) -> limit.anew(now));
      problems.solved(ProblemCause.IDLE_LIMIT, down.node());
    }
  }

  @Override
  public void handleForgotten(String node) {
    idleLimits.remove(node);
    problems.solved(ProblemCause.IDLE_LIMIT, node);
  }

  void handleSocketLost(Now now, String node) {
    IdleLimit limit = idleLimits.get(node);
    if (limit != null) {
      limit.handleSocketLost(now);
    }
  }

  void handleResumed(Now now, String node) {
    handleSocketLost(now, node);
    if (Objects.equals(unanswered.replace(node, true), true)) {
      reportStall(now, node);
    }
  }

  private void reportStall(Now now, String node) {
    if (!isCrowded.getAsBoolean()) {
      problems.occurred(now, ProblemCause.STALLS, node, STALLS_OF_A_PROBLEM, STALLS_TEXT);
    }
  }
}
