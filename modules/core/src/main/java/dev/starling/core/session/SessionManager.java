package dev.starling.core.session;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.Message;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.LeafRoom;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.Timed;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Connected nodes: greets them, makes them members, tells the protocols of them, and passes their
 * messages on. See {@code docs/internals/protocols/starling.md}.
 */
public final class SessionManager implements Timed, HealthListener {
  private static final int MAX_NAME_BYTES = 255;

  private static final String SILENT_TEXT =
      "it has connected, but has sent nothing for down-after, and was disconnected; "
          + ProblemCause.SILENT.advice();

  /**
   * Sequence number of the ping that is sent before a peer is a member. The monitor counts from
   * one.
   */
  static final long FIRST_PING = 0;

  private final SwarmName swarm;
  private final LinkScheduler links;
  private final Sessions sessions;
  private final OwnIncarnation incarnation;
  private final Problems problems;
  private final Admission admission;
  private final Twins twins;
  private final Refusals refusals;
  private final LeafPlaces places;
  private final RightsEdit edit;
  private final GrantProblems grantProblems;
  private final LabelExchange labels;
  private final Forgetting forgetting;
  private final NodeMonitor monitor;
  private final ProtocolList protocols;
  private final BiPredicate<Now, String> hasSaidItIsGone;
  private final long intervalNanos;
  private final long downAfterNanos;
  private final String self;
  private boolean left;

  /** False spares a swarm without restricted or refused names their timers. */
  private boolean guards;

  /** Creates the sessions of a node that starts. */
  public SessionManager(
      String self,
      HealthConfig health,
      SwarmName swarm,
      LinkScheduler links,
      Sessions sessions,
      OwnIncarnation incarnation,
      Problems problems,
      NodeMonitor monitor,
      LabelExchange labels,
      ProtocolList protocols,
      BiPredicate<Now, String> hasSaidItIsGone) {
    this.hasSaidItIsGone = hasSaidItIsGone;
    this.self = self;
    this.swarm = swarm;
    this.links = links;
    this.sessions = sessions;
    this.incarnation = incarnation;
    this.problems = problems;
    this.monitor = monitor;
    this.protocols = protocols;
    this.admission = new Admission(sessions, problems);
    this.labels = labels;
    this.places = new LeafPlaces(monitor.places());
    this.edit = new RightsEdit(sessions, links);
    this.refusals = new Refusals(self, sessions, links, problems, protocols);
    this.grantProblems = new GrantProblems(self, sessions, labels, problems);
    this.guards = keepsAnyOut();
    this.twins = new Twins(self, monitor.members(), sessions, links, problems);
    this.forgetting = new Forgetting(sessions, monitor, protocols, links);
    this.intervalNanos = health.pingInterval().toNanos();
    this.downAfterNanos = health.downAfter().toNanos();
  }

  private boolean keepsAnyOut() {
    return sessions.hasRestricted()
        || sessions.suspendsAny()
        || RightsAccess.of(sessions.rights()).refusesUnlisted();
  }

  /**
   * A connection was established. If there was an earlier one to the same node, its end was
   * reported before.
   */
  public void handleConnected(Now now, ConnectedPeer peer) {
    if (left) {
      if (peer.takesFirstMessage()) {
        // It may have lost its connection before this node left, and would list it as down.
        links.send(peer.node(), new SessionMessage.Leave());
      }
      links.disconnect(peer.node());
      return;
    }
    if (refuseName(now, peer) || twins.refuse(now, peer) || refuseIfFull(now, peer)) {
      protocols.handleEnded(now, peer.node(), Ending.REFUSED);
      return;
    }
    Session session =
        new Session(
            peer,
            sessions.rights(),
            now.nanos() + intervalNanos,
            now.nanos() - peer.handshakeNanos());
    if (sessions.ownGrants() != null || sessions.grantsOf(peer.node()) != null) {
      session.door = new Door(self, peer.node(), sessions, labels::snapshot, grantProblems);
      grantProblems.handleChanged();
      if (!peer.visible()) {
        refusals.tolerate(now, peer.node());
      }
    }
    sessions.add(session);
    links.open(now, session);
    protocols.handleConnected(now, peer);
    if (closeIfOutdated(now, session)) {
      return;
    }
    problems.solved(ProblemCause.CANDIDATE, peer.node());
    monitor.handleIncarnation(now, peer.node(), peer.creation());
    if (peer.takesFirstMessage()) {
      incarnation.sendHello(peer.node());
      links.pingBeam(peer.node(), FIRST_PING);
    }
  }

  /** Sets what bounds the connections of leaves, beside the list of members. */
  public void limitLeaves(LeafRoom room) {
    places.limit(room);
  }

  /**
   * A restricted name shows a leaf before its hello. Without a greeting, it sends nothing in vain.
   */
  private boolean refuseIfFull(Now now, ConnectedPeer peer) {
    boolean isLeaf = peer.takesFirstMessage() && sessions.grantsOf(peer.node()) != null;
    String reason = isLeaf ? places.take(peer.node()) : null;
    if (reason != null) {
      refusals.refuse(now, peer.node(), reason);
    }
    return reason != null;
  }

  private boolean refuseName(Now now, ConnectedPeer peer) {
    refusals.cancel(peer.node());
    boolean refused = RightsAccess.of(sessions.rights()).refuses(peer.node());
    if (refused && peer.takesFirstMessage()) {
      refusals.refuse(now, peer.node(), refusals.reasonAgainstName(peer.node()));
    } else if (refused) {
      refusals.tolerate(now, peer.node());
    } else {
      problems.solved(ProblemCause.SUSPENDED, peer.node());
    }
    return refused;
  }

  /**
   * Refuses a peer if the rights or its age demand it, and returns whether it did. A BEAM node has
   * no hello.
   */
  private boolean refuse(Now now, String node, SessionMessage.@Nullable Hello hello) {
    if (hello != null && ProtocolNumber.isTooOld(hello)) {
      refusals.refuseAsTooOld(now, node, hello.release());
    } else {
      String reason = refusals.reason(node, hello);
      if (reason == null && hello != null && hello.leaf() != null && !sessions.isLeaf()) {
        reason = places.take(node);
      }
      if (reason == null) {
        return false;
      }
      refusals.refuse(now, node, reason);
    }
    guards = true;
    if (sessions.isConnected(node)) {
      endRefused(now, node);
    }
    return true;
  }

  /** The node may have been a member already, but is dialed again only after a pause. */
  private void endRefused(Now now, String node) {
    monitor.handleEnded(now, node, Ending.BROKEN);
    end(now, node, Ending.CLOSED);
  }

  /** A restricted or unlisted name has sent a signal of Erlang that the door has dropped. */
  public void handleForbiddenSignal(Now now, String from) {
    Session session = sessions.get(from);
    if (session != null && session.isGreeted()) {
      grantProblems.dropped(from, "a request or signal to an Erlang process");
    } else if (session != null || refusals.isTolerated(from)) {
      refuse(now, from, null);
    }
  }

  /** A connection ended that this node did not close. */
  public void handleDisconnected(Now now, String node) {
    handleDisconnected(now, node, false);
  }

  /**
   * The same for a connection on which the peer may have announced that its JVM ends. Only that
   * tells a leaf that stops in order from one that crashes, since its stage does not count.
   */
  public void handleDisconnected(Now now, String node, boolean hasExited) {
    twins.handleDisconnected(node);
    refusals.handleDisconnected(now, node);
    if ((hasExited && sessions.isConnected(node)) || hasSaidItIsGone.test(now, node)) {
      end(now, node, Ending.LEFT);
    } else if (sessions.isConnected(node)) {
      end(now, node, Ending.BROKEN);
    }
  }

  /**
   * This node rejected a connection from another one. Anybody can connect under any node name, so
   * this does not affect a member with that name.
   *
   * @param text the cause, and how to fix it, in one line
   */
  public void handleTurnedAway(Now now, String node, String text) {
    if (!sessions.isConnected(node) && !problems.has(ProblemCause.PEER, node)) {
      problems.occurred(now, ProblemCause.CANDIDATE, node, 1, text);
    }
  }

  /** A plain BEAM node answered {@link Transport#pingBeam}. */
  public void handleBeamAnswer(Now now, String node, long sequence) {
    if (links.handleAnswer(now, node, sequence)) {
      return;
    }
    Session session = sessions.get(node);
    if (session != null
        && session.door != null
        && !session.isGreeted()
        && refuse(now, node, null)) {
      return;
    }
    if (session != null && session.peer.visible() && !closeIfOutdated(now, session)) {
      join(now, session, now.nanos());
      if (session.member && !session.isGreeted()) {
        // A Starling node would have sent a hello before. Treat this one as a plain BEAM node.
        protocols.handleBeamNode(now, session.peer);
      }
    }
    handleAnswer(now, node, PeerKind.BEAM, sequence);
  }

  /** A Starling node sent a message. */
  public void handleMessage(Now now, String from, Message message) {
    links.tapReceived(from, message);
    Session session = sessions.get(from);
    if (session == null && refusals.isTolerated(from)) {
      refusals.refuse(now, from, refusals.reasonAgainstName(from));
    }
    if (session == null || closeIfOutdated(now, session)) {
      return;
    }
    if (message instanceof CommsMessage.Relayed relayed
        && (sessions.isSuspended(relayed.origin()) || sessions.isSuspended(relayed.target()))) {
      return; // The relay lacks the line. Without an answer, the origin keeps what it must deliver.
    }
    Message admitted = admission.admitted(now, session, message);
    if (admitted == null) {
      if (session.door == null) {
        protocols.handleRefused(from, message);
      }
    } else if (admitted instanceof SessionMessage own) {
      receive(now, session, own);
    } else {
      protocols.handleMessage(now, from, admitted);
    }
  }

  /**
   * The rights of members have changed. Starling nodes with other rights than before are
   * disconnected, and connect again: the protocols consider rights when a member connects. New
   * grants apply to open connections.
   */
  public void handleRights(Rights changed) {
    edit.abandon();
    sessions.changeRights(changed);
    guards |= keepsAnyOut();
    grantProblems.handleChanged();
    protocols.handleRightsChanged();
    edit.begin();
  }

  /** This node refused a request or a message of a BEAM node, which lacks the right for it. */
  public void handleNotAllowed(Now now, String from, Right right) {
    admission.refuse(now, from, right);
  }

  /** Returns how often a node was refused what it has no right to. */
  public long refusals() {
    return admission.refusals() + grantProblems.drops();
  }

  /** Handles one message of the session itself. */
  private void receive(Now now, Session session, SessionMessage message) {
    String from = session.node();
    switch (message) {
      case SessionMessage.Hello hello -> handleHello(now, session, hello);
      case SessionMessage.Ping ping -> {
        links.send(from, new SessionMessage.Pong(ping.sequence()));
        monitor
            .handlePinged(now, from, ping.rttMicros())
            .ifPresent(sequence -> handleAnswer(now, from, PeerKind.STARLING, sequence));
      }
      case SessionMessage.Crowd crowd -> protocols.handleMessage(now, from, crowd);
      case SessionMessage.Pong pong -> {
        if (!links.handleAnswer(now, from, pong.sequence())) {
          handleAnswer(now, from, PeerKind.STARLING, pong.sequence());
        }
      }
      case SessionMessage.Probe probe -> monitor.handleProbe(now, from, probe.target());
      case SessionMessage.Probed probed -> {
        monitor.handleProbed(now, from, probed.target());
        protocols.handleReachabilityChanged(now, probed.target());
      }
      case SessionMessage.Started started -> {
        problems.solved(ProblemCause.REFUSED, from); // It has accepted the hello of this node.
        if (sessions.isLeaf()) {
          problems.solved(ProblemCause.NO_ROOM, from);
        }
        sessions.setToldToWait(false);
        twins.handleIncarnation(session, started.incarnation());
      }
      case SessionMessage.Refused refused -> {
        refusals.handleRefusedBy(now, from, refused.reason());
        sessions.setToldToWait(
            refused.reason().startsWith(Refusals.SUSPENSION)
                || (sessions.isLeaf() && refused.reason().startsWith(LeafPlaces.FULL)));
        endRefused(now, from);
        links.disconnect(from);
      }
      case SessionMessage.Twin _ -> {
        // A node that may not write must not be able to stop the writes of this one.
        if (session.rights.contains(Right.WRITE)) {
          twins.handleRefused(now, from);
        }
        close(now, from);
      }
      case SessionMessage.Forget forget -> forgetting.handleForgotten(now, forget.target());
      case SessionMessage.Leave _ -> {
        protocols.handleFarewell(now, from);
        links.disconnect(from);
        end(now, from, Ending.LEFT);
      }
    }
  }

  private void end(Now now, String node, Ending ending) {
    sessions.remove(node);
    places.release(node);
    protocols.handleDisconnected(now, node);
    protocols.handleEnded(now, node, ending);
  }

  private void handleHello(Now now, Session session, SessionMessage.Hello hello) {
    String node = session.node();
    boolean restricted = sessions.grantsOf(node) != null;
    // Also before a refusal, or the peer would send its messages as to a BEAM node.
    if (session.kind != PeerKind.STARLING
        && !session.peer.takesFirstMessage()
        && !(restricted && Refusals.isDoctor(node))) {
      incarnation.sendHello(node);
    }
    if (refuse(now, node, hello)) {
      return;
    }
    refusals.cancel(node);
    problems.solved(ProblemCause.TOO_OLD, node);
    if (swarm.refuses(now, node, hello.swarm())) {
      protocols.handleIncompatible(node, "the swarm names differ");
      close(now, node);
      // An earlier member may have had this name and address.
      monitor.handleLeft(now, node);
      return;
    }
    if (session.isGreeted() && (session.leafPace == null) != (hello.leaf() == null)) {
      close(now, node); // The protocols decide once for each connection whether it leads to a leaf.
      return;
    }
    sessions.leaves().set(node, session.peer.creation(), hello.leaf() != null);
    if (sessions.isLeaf() && sessions.isLeaf(node)) {
      close(now, node);
      return;
    }
    session.kind = PeerKind.STARLING;
    if (!restricted && swarm.adopt(hello.swarm())) {
      incarnation.sendHellos();
    }
    boolean isFirst = !session.isGreeted();
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    features.addAll(session.features);
    features.addAll(Feature.named(hello.features()));
    if (restricted) {
      features.removeAll(Door.CLOSED_FEATURES);
    }
    session.protocol = hello.protocol();
    session.features = features;
    LeafPace pace = hello.leaf();
    session.leafPace = pace == null ? null : pace.capped();
    session.leafLink = pace != null || sessions.isLeaf();
    links.open(now, session);
    join(now, session, now.nanos());
    monitor.handleIdentified(node, PeerKind.STARLING, hello.incarnation());
    twins.handleGreeted(node);
    incarnation.sendStart(session);
    if (session.member) {
      protocols.handleGreeted(
          now,
          new Greeting(session.peer, hello, session.rights, session.mayRelay, features, isFirst));
    }
    long seen = hello.seen().orElse(incarnation.micros());
    if (seen > incarnation.micros() && session.rights.contains(Right.WRITE)) {
      incarnation.raiseAbove(now, seen);
    }
  }

  private void handleAnswer(Now now, String node, PeerKind kind, long sequence) {
    boolean wasReachable = monitor.members().isReachable(node);
    monitor.handleAnswered(now, node, sequence);
    if (!wasReachable) {
      protocols.handleReachabilityChanged(now, node);
    }
    protocols.handleAnswered(now, node, kind, sequence);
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
      protocols.handleJoined(session.node());
      problems.solved(ProblemCause.SILENT, session.node());
    } else {
      String text =
          "the list of members is full, so "
              + session.node()
              + " was refused and may follow another commander; "
              + ProblemCause.PEER_MEMBERS.advice();
      problems.occurred(now, ProblemCause.PEER_MEMBERS, "members", 1, text);
      close(now, session.node());
    }
  }

  @Override
  public void handlePace(String node, @Nullable Pace pace) {
    sessions.setPace(node, pace);
  }

  @Override
  public void handleGivenUp(Now now, String node) {
    close(now, node);
  }

  /** Closes a connection that neither side needs. */
  public void closeUnneeded(Now now, String node) {
    handleDisconnected(now, node);
    links.disconnect(node);
  }

  /** Closes a connection. The node is dialed again after a pause. */
  private void close(Now now, String node) {
    end(now, node, Ending.CLOSED);
    links.disconnect(node);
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
    problems.occurred(now, ProblemCause.STATE_NODE, from, 1, text);
    Session session = sessions.get(from);
    if (lostState && session != null && session.rights.contains(Right.WRITE)) {
      protocols.handleLost(now, from);
    }
  }

  /**
   * Announces to all peers that this node leaves, after sending them all remaining changes. From
   * now on this node does not dial, and closes new connections.
   */
  public void handleLeave(Now now) {
    left = true;
    protocols.handleLeave(now);
    for (Session session : sessions.all()) {
      // A peer that is not a member yet may be a Starling node whose hello has not arrived. BEAM
      // nodes ignore the message.
      if (session.kind == PeerKind.STARLING || !session.member) {
        links.send(session.node(), new SessionMessage.Leave());
      }
    }
  }

  /** Tells the protocols that the JVM ends, unless this node has left. */
  public void handleJvmExit(Now now) {
    if (!left) {
      protocols.handleExit(now);
    }
  }

  /** Returns the name of the swarm, configured or adopted; empty if it has none. */
  public String swarmName() {
    return swarm.get();
  }

  /**
   * An operator gives up a member that is down.
   *
   * @throws IllegalArgumentException if no node can have that name
   * @throws IllegalStateException if it is not down, or this node lacks the right
   */
  public void forget(Now now, String node) {
    if (node.isEmpty() || node.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "the name of a node has 1 to " + MAX_NAME_BYTES + " bytes");
    }
    if (node.equals(self)) {
      throw new IllegalStateException(node + " is this node");
    }
    if (!sessions.ownRights().contains(Right.LEAD)) {
      throw new IllegalStateException("this node lacks the right lead");
    }
    forgetting.forget(now, node);
  }

  @Override
  public void handleForgotten(String node) {
    twins.handleForgotten(node);
    sessions.handleForgotten(node);
  }

  /**
   * Returns whether a Starling node has yet to close its connection after {@link #handleLeave}. If
   * this node closed first, unread data would reset the connection, and the other node might never
   * read that this one has left.
   */
  public boolean awaitsFarewell() {
    return sessions.all().stream()
        .anyMatch(session ->
            (!session.member && session.peer.takesFirstMessage())
                || (session.kind == PeerKind.STARLING
                    && monitor.members().isReachable(session.node())));
  }

  /** Returns whether this node has left the swarm. */
  public boolean hasLeft() {
    return left;
  }

  /**
   * Handles visible peers that have been silent since the handshake. Silence does not show the kind
   * of a node, so only a process that was a member before becomes one now. With a restricted name,
   * it must have been a leaf.
   */
  @Override
  public void advance(Now now) {
    Session first = sessions.firstPending();
    while (first != null && now.nanos() - first.joinNanos >= 0) {
      if (monitor.members().hasProcess(first.node(), first.peer.creation())
          && (sessions.grantsOf(first.node()) == null || sessions.isLeaf(first.node()))) {
        join(now, first, now.nanos() - intervalNanos);
      } else if (!closeIfOutdated(now, first)) {
        first.joinNanos = now.nanos() + downAfterNanos;
        sessions.becameOverdue(first);
      }
      first = sessions.firstPending();
    }
    first = sessions.firstOverdue();
    while (first != null && now.nanos() - first.joinNanos >= 0) {
      problems.occurred(now, ProblemCause.SILENT, first.node(), 1, SILENT_TEXT);
      close(now, first.node());
      first = sessions.firstOverdue();
    }
    twins.advance(now);
    if (guards) {
      edit.advance(now);
      refusals.advance(now);
      grantProblems.advance(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    long until = twins.untilNextNanos(now);
    if (guards) {
      until = Math.min(until, edit.untilNextNanos(now));
      until =
          Math.min(
              until, Math.min(refusals.untilNextNanos(now), grantProblems.untilNextNanos(now)));
    }
    return Math.min(
        until,
        Math.min(
            untilDueNanos(now, sessions.firstPending()),
            untilDueNanos(now, sessions.firstOverdue())));
  }

  private static long untilDueNanos(Now now, @Nullable Session session) {
    return session == null ? Long.MAX_VALUE : session.joinNanos - now.nanos();
  }
}
