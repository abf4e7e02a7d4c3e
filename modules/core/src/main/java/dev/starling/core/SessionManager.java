package dev.starling.core;

import dev.starling.core.Sessions.Session;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.Profile;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.monitor.Connector;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.port.Transport;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.topology.TopologyManager;
import dev.starling.core.view.PartialView;
import dev.starling.core.view.Protocols;
import java.util.Set;

/**
 * Connected nodes: greets them, makes them members, connects them to the protocols that their hello
 * lists, and passes their messages on. See {@code docs/protocols/starling.md}.
 */
public final class SessionManager implements Timed {
  /**
   * Sequence number of the ping that is sent before a peer is a member. The monitor counts from
   * one.
   */
  private static final long FIRST_PING = 0;

  private final SwarmName swarm;
  private final Transport transport;
  private final Sessions sessions;
  private final OwnIncarnation incarnation;
  private final LinkSampler links;
  private final Problems problems;
  private final Admission admission;
  private final Twins twins;
  private final Connector connector;
  private final NodeMonitor monitor;
  private final TacticalOverlay overlay;
  private final CommsManager comms;
  private final TopologyManager topology;
  private final LockManager locks;
  private final LabelExchange labels;
  private final TopicManager topics;
  private final PartialView view;
  private final long intervalNanos;
  private final String self;
  private Set<Right> ownRights;
  private boolean left;

  SessionManager(
      CoreConfig config,
      SwarmName swarm,
      Transport transport,
      Sessions sessions,
      OwnIncarnation incarnation,
      LinkSampler links,
      Problems problems,
      Protocols protocols,
      PartialView view) {
    this.swarm = swarm;
    this.view = view;
    this.transport = transport;
    this.sessions = sessions;
    this.incarnation = incarnation;
    this.links = links;
    this.problems = problems;
    this.admission = new Admission(config.rights(), problems);
    this.ownRights = config.rights().of(config.node());
    this.self = config.node();
    this.connector = protocols.connector();
    this.monitor = protocols.monitor();
    this.overlay = protocols.overlay();
    this.comms = protocols.comms();
    this.twins = new Twins(self, monitor.members(), sessions, transport, problems);
    this.topology = protocols.topology();
    this.locks = protocols.locks();
    this.labels = protocols.labels();
    this.topics = protocols.topics();
    this.intervalNanos = config.health().pingInterval().toNanos();
  }

  /**
   * A connection was established. If there was an earlier one to the same node, its end was
   * reported before.
   */
  public void handleConnected(Now now, ConnectedPeer peer) {
    if (left) {
      if (peer.takesFirstMessage()) {
        // It may have lost its connection before this node left, and would list it as down.
        transport.send(peer.node(), new SessionMessage.Leave());
      }
      transport.disconnect(peer.node());
      return;
    }
    if (twins.refuse(now, peer)) {
      connector.handleConnected(now, peer.node());
      connector.handleGivenUp(now, peer.node());
      return;
    }
    Session session =
        new Session(
            peer,
            rights().of(peer.node()),
            now.nanos() + intervalNanos,
            now.nanos() - peer.handshakeNanos());
    sessions.add(session);
    connector.handleConnected(now, peer.node());
    if (closeIfOutdated(now, session)) {
      return;
    }
    problems.solved(Problem.Kind.CANDIDATE, peer.node());
    monitor.handleIncarnation(now, peer.node(), peer.creation());
    if (peer.takesFirstMessage()) {
      incarnation.sendHello(peer.node());
      transport.pingBeam(peer.node(), FIRST_PING);
    }
  }

  /** A connection ended that this node did not close. */
  public void handleDisconnected(Now now, String node) {
    twins.handleDisconnected(node);
    if (topology.participation(now).stageOf(node) == Profile.Stage.GONE) {
      handleLeft(now, node);
    } else if (sessions.remove(node)) {
      disconnectProtocols(now, node);
      monitor.handleDisconnected(now, node);
      connector.handleDisconnected(now, node);
    }
  }

  /** A dial started by {@link Transport#dial} failed. */
  public void handleDialFailed(Now now, String node, DialFailure failure, String detail) {
    long dialedNanos = connector.selection().dialedNanos(now, node);
    connector.handleDialFailed(now, node, failure, detail);
    if (sessions.contains(node) || failure == DialFailure.SUPERSEDED) {
      return;
    }
    view.handleDialFailed(node);
    if (monitor.members().hasJoinedAfter(node, dialedNanos)) {
      return; // The failure may concern an earlier process of that node.
    }
    if (failure.confirmsDeath()) {
      DownReason reason =
          failure == DialFailure.NAME_GONE ? DownReason.NAME_GONE : DownReason.REFUSED;
      monitor.handleConfirmedDown(now, node, reason);
    } else {
      monitor.handleUnreachable(now, node);
    }
  }

  /**
   * This node rejected a connection from another one. Anybody can connect under any node name, so
   * this does not affect a member with that name.
   *
   * @param text the cause, and how to fix it, in one line
   */
  public void handleTurnedAway(Now now, String node, String text) {
    if (!sessions.contains(node) && !problems.has(Problem.Kind.PEER, node)) {
      problems.occurred(now, Problem.Kind.CANDIDATE, node, 1, text);
    }
  }

  /** A plain BEAM node answered {@link Transport#pingBeam}. */
  public void handleBeamAnswer(Now now, String node, long sequence) {
    Session session = sessions.get(node);
    if (session != null && session.peer.visible() && !closeIfOutdated(now, session)) {
      join(now, session, now.nanos());
      if (!session.takesComms) {
        // A Starling node would have sent a hello before. Treat this one as a plain BEAM node.
        connectComms(now, session, 0);
      }
    }
    handleAnswer(now, node, sequence);
    comms.handleAnswered(node, sequence);
  }

  /** A Starling node sent a message. */
  public void handleMessage(Now now, String from, Message message) {
    Session session = sessions.get(from);
    if (session == null || closeIfOutdated(now, session)) {
      return;
    }
    if (admission.admits(now, session, message)) {
      message.routeTo(new Router(now, session));
    } else if (message instanceof OverlayMessage.Changes changes) {
      overlay.handleRefused(from, changes);
    }
  }

  /**
   * The rights of members have changed. Starling nodes with other rights than before are
   * disconnected, and connect again: the protocols consider rights when a member connects.
   */
  public void handleRights(Rights changed) {
    admission.changeRights(changed);
    ownRights = changed.of(self);
    topics.handleAudienceChanged();
    for (Session session : sessions.all()) {
      Set<Right> before = session.rights;
      session.rights = changed.of(session.node());
      if (session.kind == PeerKind.STARLING && !session.rights.equals(before)) {
        transport.disconnect(session.node());
      }
    }
  }

  Rights rights() {
    return admission.rights();
  }

  /** Returns the rights of this node itself. */
  public Set<Right> ownRights() {
    return ownRights;
  }

  /** This node refused a request or a message of a BEAM node, which lacks the right for it. */
  public void handleNotAllowed(Now now, String from, Right right) {
    admission.refuse(now, from, right);
  }

  /** Returns how often a node was refused what it has no right to. */
  public long refusals() {
    return admission.refusals();
  }

  /** Passes one message to its protocol. */
  private final class Router implements Message.Protocols {
    private final Now now;
    private final Session session;

    Router(Now now, Session session) {
      this.now = now;
      this.session = session;
    }

    @Override
    public void handle(SessionMessage message) {
      message.passTo(new Received(now, session));
    }

    @Override
    public void handle(OverlayMessage message) {
      overlay.handleMessage(now, session.node(), message);
    }

    @Override
    public void handle(CommsMessage message) {
      comms.handleMessage(now, session.node(), message);
    }

    @Override
    public void handle(TopologyMessage message) {
      topology.handleMessage(now, session.node(), message);
    }

    @Override
    public void handle(ViewMessage message) {
      view.handleMessage(now, session.node(), message);
    }

    @Override
    public void handle(LabelMessage message) {
      labels.handleMessage(now, session.node(), message);
    }

    @Override
    public void handle(LockMessage message) {
      locks.handleMessage(now, session.node(), message);
    }
  }

  /** Handles one message of the session itself. */
  private final class Received implements SessionMessage.Handler {
    private final Now now;
    private final Session session;
    private final String from;

    Received(Now now, Session session) {
      this.now = now;
      this.session = session;
      this.from = session.node();
    }

    @Override
    public void handle(SessionMessage.Hello hello) {
      handleHello(now, session, hello);
    }

    @Override
    public void handle(SessionMessage.Ping ping) {
      transport.send(from, new SessionMessage.Pong(ping.sequence()));
    }

    @Override
    public void handle(SessionMessage.Pong pong) {
      handleAnswer(now, from, pong.sequence());
    }

    @Override
    public void handle(SessionMessage.Probe probe) {
      monitor.handleProbe(now, from, probe.target());
    }

    @Override
    public void handle(SessionMessage.Probed probed) {
      monitor.handleProbed(now, from, probed.target());
      comms.handleReachabilityChanged(now, probed.target());
    }

    @Override
    public void handle(SessionMessage.Started started) {
      twins.handleIncarnation(session, started.incarnation());
    }

    @Override
    public void handle(SessionMessage.Twin twin) {
      // A node that may not write must not be able to stop the writes of this one.
      if (session.rights.contains(Right.WRITE)) {
        twins.handleRefused(now, from);
      }
      close(now, from);
    }

    @Override
    public void handle(SessionMessage.Leave leave) {
      topology.handleLeft(now, from);
      transport.disconnect(from);
      handleLeft(now, from);
    }
  }

  private void handleLeft(Now now, String node) {
    sessions.remove(node);
    disconnectProtocols(now, node);
    monitor.handleLeft(now, node);
    connector.handleLeft(now, node);
  }

  private void handleHello(Now now, Session session, SessionMessage.Hello hello) {
    String node = session.node();
    if (session.kind != PeerKind.STARLING && !session.peer.takesFirstMessage()) {
      incarnation.sendHello(node);
    }
    if (swarm.refuses(now, node, hello.swarm())) {
      close(now, node);
      // An earlier member may have had this name and address.
      monitor.handleLeft(now, node);
      return;
    }
    session.kind = PeerKind.STARLING;
    if (swarm.adopt(hello.swarm())) {
      incarnation.sendHellos();
    }
    session.features = Feature.named(hello.features());
    join(now, session, now.nanos());
    monitor.handleIdentified(node, PeerKind.STARLING, hello.incarnation());
    twins.handleGreeted(node);
    if (!session.supports(Feature.TWINS)) {
      twins.handleIncarnation(session, hello.incarnation());
    }
    incarnation.sendStart(session);
    if (session.member && session.supports(Feature.LABELS)) {
      labels.handleConnected(now, node, session.rights.contains(Right.SEND), hello.labels());
    }
    if (!session.sharesOverlay && session.supports(Feature.OVERLAY)) {
      session.sharesOverlay = true;
      overlay.handleConnected(now, node);
    }
    session.takesComms |= session.supports(Feature.COMMS);
    connectComms(now, session, hello.incarnation());
    if (!session.sharesTopology && session.member && session.supports(Feature.TOPOLOGY)) {
      session.sharesTopology = true;
      topology.handleConnected(now, node);
    }
    if (session.member && session.supports(Feature.LOCKS)) {
      locks.handleConnected(now, node);
    }
    if (session.member
        && session.supports(Feature.VIEWS)
        && PartialView.mayTakePart(session.rights)) {
      view.handleConnected(now, node, session.peer.creation());
    }
    long seen = hello.seen().orElse(incarnation.micros());
    if (seen > incarnation.micros() && session.rights.contains(Right.WRITE)) {
      incarnation.raiseAbove(now, seen);
    }
  }

  private void handleAnswer(Now now, String node, long sequence) {
    connector.handleAnswered(now, node);
    boolean wasReachable = monitor.members().isReachable(node);
    monitor.handleAnswered(now, node, sequence);
    if (!wasReachable) {
      comms.handleReachabilityChanged(now, node);
    }
    if (sequence != FIRST_PING) {
      links.handleAnswered(now, node);
    }
  }

  /**
   * Closes the connection if a different process of the same node joined after the handshake began.
   * Only a new handshake shows which process is alive. Incarnations cannot show it, because the
   * clock of that node may have been set back.
   *
   * @return whether the connection was closed
   */
  private boolean closeIfOutdated(Now now, Session session) {
    String node = session.node();
    if (session.member
        || !monitor
            .members()
            .hasOtherProcessJoinedAfter(
                node, session.peer.creation(), session.handshakeStartNanos)) {
      return false;
    }
    close(now, node);
    return true;
  }

  /**
   * Makes a peer a member.
   *
   * @param silentSinceNanos when it last showed that it is alive
   */
  private void join(Now now, Session session, long silentSinceNanos) {
    if (session.member) {
      return;
    }
    if (monitor.handleConnected(now, session.peer, session.kind, silentSinceNanos)) {
      sessions.joined(session);
      connector.handleJoined(session.node());
    } else {
      String text =
          "the list of members is full, so "
              + session.node()
              + " was refused and may follow another commander; divide the nodes into several swarms";
      problems.occurred(now, Problem.Kind.PEER, "members", 1, text);
      close(now, session.node());
    }
  }

  /**
   * Connects a member to the component for messages. A peer without that feature counts as a plain
   * BEAM node.
   */
  private void connectComms(Now now, Session session, long peerIncarnation) {
    if (session.member) {
      ConnectedPeer peer = session.peer;
      PeerKind kind = session.takesComms ? PeerKind.STARLING : PeerKind.BEAM;
      comms.handleConnected(now, peer.node(), kind, peerIncarnation, peer.creation());
    }
  }

  private void disconnectProtocols(Now now, String node) {
    overlay.handleDisconnected(now, node);
    comms.handleDisconnected(now, node);
    topology.handleDisconnected(now, node);
    locks.handleDisconnected(now, node);
    labels.handleDisconnected(node);
    view.handleDisconnected(node);
  }

  /** Closes a connection. The node is dialed again after a pause. */
  void close(Now now, String node) {
    sessions.remove(node);
    disconnectProtocols(now, node);
    connector.handleGivenUp(now, node);
    transport.disconnect(node);
  }

  /**
   * This node refused a message of a peer, or single writes in it. That is reported as a problem
   * until nothing from that peer was refused for a while.
   *
   * @param lostState whether a whole message with shared state was refused. It will not be sent
   *     again, so this node requests the peer's complete state
   * @param text what was refused, why, and how to fix it, in one line
   */
  public void handleRefused(Now now, String from, boolean lostState, String text) {
    problems.occurred(now, Problem.Kind.STATE, from, 1, text);
    Session session = sessions.get(from);
    if (lostState && session != null && session.rights.contains(Right.WRITE)) {
      overlay.handleLost(now, from);
    }
  }

  /**
   * Announces to all peers that this node leaves, after sending them all remaining changes. From
   * now on this node does not dial, and closes new connections.
   */
  public void handleLeave(Now now) {
    left = true;
    topology.handleLeave(now);
    connector.handleLeave();
    overlay.handleLeave(now);
    topics.handleLeave(now);
    comms.handleLeave();
    view.handleLeave();
    for (Session session : sessions.all()) {
      // A peer that is not a member yet may be a Starling node whose hello has not arrived. BEAM
      // nodes ignore the message.
      if (session.kind == PeerKind.STARLING || !session.member) {
        transport.send(session.node(), new SessionMessage.Leave());
      }
    }
  }

  /** Returns whether a connected node has not become a member yet. */
  public boolean isJoining() {
    return sessions.firstPending() != null;
  }

  /**
   * Returns whether the members refuse this process, because an older one runs under the same name.
   * It keeps dialing them, and is admitted once the other process is down.
   */
  public boolean isRefusedTwin() {
    return twins.isRefused();
  }

  Twins twins() {
    return twins;
  }

  /**
   * Returns whether a Starling node has yet to close its connection after {@link #handleLeave}. If
   * this node closed first, unread data would reset the connection, and the other node might never
   * read that this one has left.
   */
  public boolean awaitsFarewell() {
    return sessions.all().stream()
        .anyMatch(
            session ->
                (!session.member && session.peer.takesFirstMessage())
                    || (session.kind == PeerKind.STARLING
                        && monitor.members().isReachable(session.node())));
  }

  /** Returns whether this node has left the swarm. */
  boolean hasLeft() {
    return left;
  }

  /** Makes visible peers members that have not shown their kind in time. */
  @Override
  public void advance(Now now) {
    Session first = sessions.firstPending();
    while (first != null && now.nanos() - first.joinNanos >= 0) {
      if (!closeIfOutdated(now, first)) {
        join(now, first, now.nanos() - intervalNanos);
      }
      first = sessions.firstPending();
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    Session first = sessions.firstPending();
    return first == null ? Long.MAX_VALUE : first.joinNanos - now.nanos();
  }
}
