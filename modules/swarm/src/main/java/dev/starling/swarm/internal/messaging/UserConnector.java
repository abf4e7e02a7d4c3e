package dev.starling.swarm.internal.messaging;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.grant.Grants;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.node.ErlNode;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Connects to the nodes that the user names, and completes these calls. */
public final class UserConnector {
  /** Longer than a connected node takes to become a member, even if it sends nothing. */
  private static final int MAX_JOIN_SECONDS = 3;

  private final ErlNode node;
  private final CoreLoop loop;
  private final ErlTransport transport;
  private final PendingCalls calls;

  /** Calls that wait for a connection. */
  private final ConnectRequests connecting = new ConnectRequests();

  /** Calls that wait for a connected node to become a member. */
  private final ConnectRequests joining = new ConnectRequests();

  public UserConnector(ErlNode node, CoreLoop loop, ErlTransport transport, PendingCalls calls) {
    this.node = node;
    this.loop = loop;
    this.transport = transport;
    this.calls = calls;
  }

  /** Connects to a node, and waits until it can be used. */
  public CompletionStage<Void> connect(String to) {
    NodeName.parse(to);
    CompletableFuture<Void> call = calls.open();
    var unused =
        dial(to, true, calls.open(Runnable::run))
            .whenComplete((connected, failure) -> {
              if (failure != null) {
                call.completeExceptionally(failure);
              } else if (isUsable(to)) {
                call.complete(null);
              } else {
                completeWhenJoined(to, call);
              }
            });
    return call;
  }

  /**
   * Connects to a node, which may be this one, for a call. The result completes on the event loop.
   */
  public CompletableFuture<Void> reach(String to) {
    NodeName.parse(to);
    CompletableFuture<Void> connected = calls.open(Runnable::run);
    if (to.equals(node.name())) {
      connected.complete(null);
      return connected;
    }
    return dial(to, false, connected);
  }

  private CompletableFuture<Void> dial(String to, boolean asBase, CompletableFuture<Void> call) {
    boolean accepted =
        loop.input((core, now) -> {
          if (call.isDone()) {
            return;
          }
          if (!asBase && core.peers().ownGrants() != null) {
            call.completeExceptionally(new SwarmException(Grants.NO_CALLS));
            return;
          }
          core.view().pin(to);
          if (!asBase) {
            core.labels().handleSending(to);
            transport.flush(to); // A call passes the labels that wait for the end of the turn.
          }
          if (isConnected(to)) {
            call.complete(null);
          } else {
            request(core, now, to, call);
          }
          if (asBase) {
            core.connector().keepAsBase(now, to);
          }
        });
    if (!accepted) {
      calls.fail(call);
    }
    return call;
  }

  private void request(SwarmCore core, Now now, String to, CompletableFuture<Void> call) {
    transport.rejoin(to);
    if (connecting.add(to, call) && !core.connector().handleRequested(now, to)) {
      core.view().unpin(to);
      connecting.failed(
          to,
          "connect: "
              + to
              + (to.equals(node.name())
                  ? " is this node itself"
                  : " is not tried because too many connection attempts are pending; try"
                      + " again later"));
    }
  }

  private void completeWhenJoined(String other, CompletableFuture<Void> call) {
    if (joining.add(other, call)) {
      // CompletableFuture.completeOnTimeout would start a thread that never ends.
      var unused =
          node.eventLoop().schedule(() -> call.complete(null), MAX_JOIN_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * Returns whether a connected node can be used. A visible node becomes a member only a moment
   * after it has connected, and messages to it are rejected before that.
   */
  private boolean isUsable(String other) {
    return loop.nodes().stream().anyMatch(member -> member.node().equals(other))
        || node.nodes().stream()
            .anyMatch(
                peer -> peer.node().equals(other) && (peer.flags() & DistFlags.PUBLISHED) == 0);
  }

  /** Must not list the peers, because a whole fleet can lose its connections at once. */
  private boolean isConnected(String other) {
    return !other.equals(node.name()) && node.connection(other) != null;
  }

  void handleConnected(String other) {
    connecting.connected(other);
  }

  public void handleDialFailed(String other, String detail) {
    connecting.failed(other, other + ": " + detail);
  }

  public void handleJoined(String other) {
    joining.connected(other);
  }

  void handleDisconnected(String other) {
    if (!isConnected(other)) {
      loop.input((core, now) -> joining.failed(other, "connect: " + other + why(core, other)));
    }
  }

  private static String why(SwarmCore core, String other) {
    return core.problems().all().stream()
        .filter(problem ->
            (problem.kind() == Problem.Kind.SWARM
                    || problem.code().equals(ProblemCause.REFUSED.code()))
                && problem.about().equals(other))
        .map(problem -> ": " + problem.text())
        .findAny()
        .orElse(" has closed the connection again");
  }
}
