package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.EventSink;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.node.NodeListener;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.wire.MessageCodec;

/** Reports connections, and the problems of other nodes with this one, to the core. */
public final class ConnectionReports implements NodeListener {
  /** Number of restarts after which a process of this node is shown as a problem. */
  private static final int RESTARTS_OF_A_PROBLEM = 3;

  private static final long REFUSAL_EVENT_INTERVAL_NANOS = 1_000_000_000;

  private final CoreLoop loop;
  private final ErlTransport transport;
  private final UserConnector connector;
  private final MeshCompletion mesh;
  private final boolean preferTls;
  private final EventSink events;
  private long lastRefusalNanos = System.nanoTime() - REFUSAL_EVENT_INTERVAL_NANOS;

  /**
   * @param preferTls whether a connection without TLS is a problem
   * @param events receives an event when a node was refused
   */
  public ConnectionReports(
      CoreLoop loop,
      ErlTransport transport,
      UserConnector connector,
      MeshCompletion mesh,
      boolean preferTls,
      EventSink events) {
    this.loop = loop;
    this.transport = transport;
    this.connector = connector;
    this.mesh = mesh;
    this.preferTls = preferTls;
    this.events = events;
  }

  @Override
  public void up(PeerInfo info) {
    // Use the peer's flag: the connection also counts as hidden if only this node is hidden.
    boolean published = (info.flags() & DistFlags.PUBLISHED) != 0;
    ConnectedPeer peer =
        new ConnectedPeer(
            info.node(), info.creation(), published, info.dialed(), info.handshake().toNanos());
    loop.input((core, now) -> core.sessions().handleConnected(now, peer));
    reportPlain(info.node(), preferTls && !info.encrypted());
    transport.rejoin(info.node());
    connector.handleConnected(info.node());
    mesh.connected(info);
  }

  @Override
  public void down(PeerInfo info, CloseReason reason) {
    boolean isOnPurpose =
        (reason == CloseReason.REMOTE_CLOSED || reason == CloseReason.RESET)
            && loop.isConnectedBeam(info.node())
            && loop.health().stalledFor().isZero();
    if (isOnPurpose) {
      transport.parted(info.node());
    }
    transport.disconnected(info.node());
    boolean hasExited = transport.takeExit(info.node());
    loop.input((core, now) -> core.sessions().handleDisconnected(now, info.node(), hasExited));
    connector.handleDisconnected(info.node());
    reportPlain(info.node(), false);
  }

  /** Lists the nodes that would not connect if TLS were required. */
  private void reportPlain(String peer, boolean plain) {
    if (plain) {
      String text = "connected without TLS; " + ProblemCause.PLAIN.advice();
      loop.input(
          (core, now) -> core.problems().report(now.epochMillis(), ProblemCause.PLAIN, peer, text));
    } else if (preferTls) {
      loop.input((core, now) -> core.problems().solved(ProblemCause.PLAIN, peer));
    }
  }

  @Override
  public void turnedAway(String from, ConnectFailure failure, String detail) {
    if (!failure.isTimeout() && NodeName.isValid(from)) {
      loop.input((core, now) -> core.sessions().handleTurnedAway(now, from, detail));
      long nowNanos = System.nanoTime();
      if (nowNanos - lastRefusalNanos >= REFUSAL_EVENT_INTERVAL_NANOS) {
        lastRefusalNanos = nowNanos;
        events.emit(new SwarmEvent.ConnectionRefused(System.currentTimeMillis(), from, detail));
      }
    }
  }

  @Override
  public void messageLost(String from, String process) {
    if (process.equals(MessageCodec.NAME) || process.equals(ErlTransport.COMMS)) {
      loop.input(
          (core, now) -> core.sessions().handleRefused(now, from, false, StarlingServer.LOST));
    }
  }

  @Override
  public void restarted(String process, String reason) {
    loop.input((core, now) ->
        core.problems()
            .occurred(
                now,
                ProblemCause.PROCESS_ERLANG,
                process,
                RESTARTS_OF_A_PROBLEM,
                "this process ends again and again and is restarted, last by "
                    + reason
                    + "; "
                    + ProblemCause.PROCESS_ERLANG.advice()));
  }
}
