package dev.starling.core.comms;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.WaitForAbsent;
import dev.starling.core.link.Links;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives the messages of users. Priority and link quality decide which messages are
 * sent, delayed or dropped. See {@code docs/internals/protocols/comms.md} and {@code relays.md}.
 *
 * <p>Not thread-safe.
 */
public final class CommsManager implements Protocol {

  /** In place of a lifetime: the message waits for as long as its priority allows. */
  public static final long NO_LIFETIME = QueuedMessage.NEVER;

  private final String self;
  private final CommsConfig config;
  private final Links links;
  private final MembershipView members;
  private final PeerView connected;
  private final ProtocolEffects effects;
  private final CommsPeers peers;
  private final OutcomeCounter outcomes = new OutcomeCounter();
  private final Inbound inbound;
  private final Relays relays;
  private final Outbound outbound;
  private final SendAdmission admission;
  private final TopicChannel topics;
  private final OutboxChannel outbox;
  private final RelayedIncarnations incarnations;
  private final AwaitedNames awaited;
  private final CriticalLedger ledger;
  private final MissingListeners listeners;

  /** The destinations of {@link Routes#all} when routes were last applied. */
  private Set<String> routed = Set.of();

  public CommsManager(
      String self,
      long incarnation,
      CommsConfig config,
      Links links,
      PeerView connected,
      MembershipView members,
      Monitoring monitoring,
      Problems problems,
      ProtocolEffects effects) {
    this.members = members;
    this.connected = connected;
    this.self = self;
    this.config = config;
    this.links = links;
    this.effects = effects;
    this.peers = new CommsPeers(members::isMember, connected::isLeaf, connected.slices());
    this.inbound = new Inbound(config, effects::emit);
    this.relays = new Relays(self, peers, links, connected, members, monitoring, effects);
    this.outbound = new Outbound(incarnation, peers, links, relays, connected::isGreeted);
    this.awaited = new AwaitedNames(connected);
    this.ledger = new CriticalLedger(awaited, problems);
    this.listeners = new MissingListeners(problems);
    this.admission =
        new SendAdmission(
            self, config, peers, members, awaited, inbound, relays, outbound, monitoring);
    this.topics =
        new TopicChannel(
            new Inbound(config, event -> {}), peers, links, relays, outbound, admission);
    this.incarnations =
        new RelayedIncarnations(
            relays, outbound, connected, members, this::incarnationOf, problems);
    this.outbox = new OutboxChannel(config, peers, connected, links, relays, inbound, outbound);
    for (Priority priority : Priority.values()) {
      links.pullFrom(Lane.of(priority), priority == Priority.HIGH ? outbox : outbound);
    }
  }

  /** Sets what makes writes due before a message to a node, and tells whether there are any. */
  public void keepBehind(BiPredicate<Now, String> completedWrites) {
    outbound.keepBehind(completedWrites);
  }

  /** Returns the part that carries the messages of topics. */
  public TopicChannel topics() {
    return topics;
  }

  /** Returns the part that carries the messages of the outbox. */
  public OutboxChannel outbox() {
    return outbox;
  }

  /** Sets which nodes have the role of a relay. Routes through them are preferred. */
  public void preferRelays(Predicate<String> isRelay) {
    relays.routes().prefer(isRelay);
  }

  /** Sets who is told that a node behind relays knows a higher incarnation of this one. */
  public void whenOutdated(ObjLongConsumer<Now> raiseAbove) {
    incarnations.raiseWith(raiseAbove);
  }

  /**
   * Sets which critical messages wait for a node that is no member.
   *
   * @param isKnown whether settings, discovery or stored data name a node
   */
  public void waitForAbsent(WaitForAbsent which, Predicate<String> isKnown) {
    awaited.configure(which, isKnown);
  }

  /** Returns whether critical messages wait for a node even if it is no member. */
  public boolean waitsFor(String node) {
    return awaited.contains(node);
  }

  /** Returns for how long a critical message waits. */
  public Duration criticalDeadline() {
    return config.criticalDeadline();
  }

  /** Returns the part that knows the unconfirmed and the lost critical messages. */
  public CriticalLedger ledger() {
    return ledger;
  }

  /** From now on, this node connects to most members only when it has messages for them. */
  public void setDistantMembers(DistantMembers distant) {
    relays.setDistant(distant);
  }

  /** A peer has named members when this node started. It is their first relay. */
  public void handleIntroduced(Now now, String peer, List<CommsMessage.Neighbor> members) {
    relays.routes().assumeLinks(peer, members);
    relays.changed(now);
  }

  /** Returns the route to a node through others; null if there is none. */
  public @Nullable Route routeTo(String node) {
    return relays.routeTo(node);
  }

  /**
   * Replaces some of the routes to leaves, or of those of this leaf.
   *
   * @param routes by destination; those of the {@code nodes} that it lacks have no route any more
   */
  public void setRosterRoutes(Now now, List<String> nodes, Map<String, Route> routes) {
    boolean changed = false;
    for (String node : nodes) {
      changed |= relays.setRosterRoute(node, routes.get(node));
    }
    if (changed) {
      handleRoutesChanged(now);
    }
    if (peers.hasManyLeaves()) {
      routes.keySet().forEach(peers::member);
      nodes.forEach(node -> choosePath(now, node));
    }
    incarnations.remindOutdated(now, nodes);
  }

  /** A node has turned out to be a leaf, or to be none. */
  public void handleLeafChanged(String node) {
    peers.handleLeafChanged(node);
  }

  /** Sets whether a node may close its connection at any moment. Messages to it wait meanwhile. */
  public void setClosing(Now now, String node, boolean closing) {
    CommsPeer peer = peers.get(node);
    if (peer != null && peer.connected) {
      peer.closing = closing;
      outbound.pump(now, peer);
    }
  }

  /** Returns whether no message of a user waits for a node. A ping may wait in the connection. */
  public boolean isIdle(String node) {
    CommsPeer peer = peers.get(node);
    return (peer == null || peer.isIdle()) && links.isIdle(node);
  }

  /**
   * Sends a value to a node.
   *
   * @param lifetimeNanos a message that is not critical is dropped if it cannot leave in that time
   * @param last called once with the final outcome, possibly within this call
   * @return the first outcome
   */
  public SendOutcome send(
      Now now, String node, Value body, Priority priority, long lifetimeNanos, Completion last) {
    Completion counted =
        outcomes.count(priority, priority == Priority.CRITICAL ? ledger.track(node, last) : last);
    return admission.send(now, node, body, priority, lifetimeNanos, counted);
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    awaited.handleMet(greeting.node());
    handleConnected(
        now,
        greeting.node(),
        PeerKind.STARLING,
        greeting.hello().incarnation(),
        greeting.peer().creation());
  }

  @Override
  public void handleBeamNode(Now now, ConnectedPeer peer) {
    handleConnected(now, peer.node(), PeerKind.BEAM, 0, peer.creation());
  }

  /**
   * A connected node became a member. Called again when it sends its kind.
   *
   * @param peerIncarnation the incarnation of a Starling node; 0 for others
   */
  public void handleConnected(
      Now now, String node, PeerKind kind, long peerIncarnation, long creation) {
    CommsPeer peer = peers.add(node);
    peer.forgotten = false;
    boolean fresh = !peer.connected;
    if (fresh) {
      peer.connected = true;
      peer.dialing = false;
      peer.via = null;
      peer.gauge.connected();
      peer.reachable();
      emitQuality(now, peer, LinkQuality.DISCONNECTED);
    }
    peer.setKind(kind);
    if (kind == PeerKind.STARLING) {
      storeIncarnation(peer, peerIncarnation, creation);
    }
    if (fresh && kind == PeerKind.STARLING) {
      peer.pathChanged();
    }
    relays.handleConnected(now, node);
    outbound.pump(now, peer);
  }

  /**
   * Stores the incarnation. A lower one than the known is ignored: the process has ended, or is
   * about to choose a higher one.
   */
  private void storeIncarnation(CommsPeer peer, long peerIncarnation, long creation) {
    if (peerIncarnation < peer.incarnation) {
      return;
    }
    if (peerIncarnation == peer.incarnation && peer.creation != 0 && peer.creation != creation) {
      // Another process with the same incarnation. Messages of a process with a higher one may have
      // arrived through relays before.
      peer.critical.restart();
      peer.topical.restart();
      inbound.forget(peer.node);
      topics.inbound().forget(peer.node);
    }
    peer.setProcess(peerIncarnation, creation);
  }

  /** A connection ended. */
  @Override
  public void handleDisconnected(Now now, String node) {
    CommsPeer peer = peers.get(node);
    if (peer == null || !peer.connected) {
      return;
    }
    LinkQuality before = peer.quality();
    peer.connected = false;
    peer.unanswered = false;
    peer.silent = false;
    peer.gauge.disconnected();
    peer.plain.sendAgain();
    if (peer.via == null && peer.closing && !peer.isIdle()) {
      peer.awaitDial(now.elapsedNanos());
    } else if (peer.via == null) {
      peer.unreachable(now.elapsedNanos(), config.highPriorityWait().toNanos());
    }
    peer.closing = false;
    emitQuality(now, peer, before);
    relays.handleDisconnected(now, node);
    outbound.handleDisconnected(node);
    outbound.wake(peer);
    outbox.handleDisconnected(node);
    if (peers.hasManyLeaves() && connected.isLeaf(node)) {
      choosePath(now, peer);
    }
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.StatusChange change) {
      handleReachabilityChanged(now, change.node());
    } else if (event instanceof SwarmEvent.NodeUp up && members.isMember(up.node())) {
      awaited.handleMet(up.node());
    }
  }

  /** While the pings on a connection get no answers, a relay takes over, if there is one. */
  @Override
  public void handleContact(Now now, String node, Contact contact) {
    boolean answering = contact == Contact.ANSWERING;
    CommsPeer peer = peers.get(node);
    if (peer != null && peer.connected) {
      LinkQuality before = peer.quality();
      peer.unanswered = !answering;
      peer.silent = contact == Contact.SILENT;
      handleQuality(now, peer, before);
      choosePath(now, peer);
      if (answering) {
        relays.gained(now, node);
      } else {
        relays.lost(now, node);
      }
    }
  }

  @Override
  public void handleReachabilityChanged(Now now, String node) {
    CommsPeer peer = peers.get(node);
    if (peer == null || !peer.connected) {
      return;
    }
    if (members.hasAnsweredRecently(now, node)) {
      relays.gained(now, node);
    } else if (peer.gauge.isMeasured()) {
      // Others were informed of a link only after it was measured.
      relays.lost(now, node);
    }
  }

  /**
   * A node was removed from the list of members, or needs no connection. Messages for it expire, or
   * are sent if it returns in time.
   */
  @Override
  public void handleForgotten(String node) {
    awaited.handleForgotten(node);
    CommsPeer peer = peers.get(node);
    if (peer != null && !peer.connected) {
      peer.row.changed();
      peer.forgotten = true;
      outbound.releaseIfIdle(peer);
    }
  }

  @Override
  public void handleRightsChanged() {
    if (connected.ownGrants() == null) {
      return;
    }
    for (CommsPeer peer : outbound.busy()) {
      if (!connected.maySendTo(peer.node)) {
        peer.dropForbidden();
        peer.row.changed();
      }
    }
  }

  /** The incarnation of this node has changed. */
  public void handleIncarnationChanged(Now now, long higher) {
    outbound.handleIncarnationChanged(now, higher);
  }

  /**
   * A new measurement of a connection, made at each ping.
   *
   * @param rttNanos median of the last round-trip times; negative if unknown
   * @param loss share of lost pings, 0 to 1
   */
  public void handleSample(Now now, String node, long rttNanos, double loss) {
    CommsPeer peer = peers.get(node);
    if (peer == null || !peer.connected || peer.unanswered || rttNanos < 0) {
      return;
    }
    LinkQuality before = peer.quality();
    boolean first = !peer.gauge.isMeasured();
    relays.handleDirect(node);
    peer.rttNanos = rttNanos;
    peer.loss = loss;
    peer.gauge.sample(LinkQuality.of(rttNanos, loss));
    peer.row.changed();
    if (first) {
      relays.gained(now, node);
    }
    handleQuality(now, peer, before);
  }

  private void handleQuality(Now now, CommsPeer peer, LinkQuality before) {
    emitQuality(now, peer, before);
    if (peer.quality() != before) {
      peer.dropLower(Reason.LINK_POOR);
    }
  }

  /**
   * Returns the highest incarnation known of a node, including those known from its messages only;
   * 0 if none is known.
   */
  public long incarnationOf(String node) {
    CommsPeer peer = peers.get(node);
    long session = Math.max(inbound.sessionOf(node), topics.inbound().sessionOf(node));
    return Math.max(peer == null ? 0 : peer.incarnation, session);
  }

  /** Returns whether the link was measured since it was connected. */
  public boolean isMeasured(String node) {
    CommsPeer peer = peers.get(node);
    return peer != null && peer.gauge.isMeasured();
  }

  private void emitQuality(Now now, CommsPeer peer, LinkQuality before) {
    peer.row.changed();
    if (peer.quality() != before) {
      effects.emit(
          new SwarmEvent.LinkChanged(now.epochMillis(), peer.node, before, peer.quality()));
    }
  }

  /** A plain BEAM node is about to be pinged. */
  @Override
  public void handlePinging(String node, PeerKind kind, long sequence) {
    CommsPeer peer = kind == PeerKind.BEAM ? peers.get(node) : null;
    if (peer != null && peer.connected && !links.isWriting(node, Lane.CRITICAL)) {
      peer.plain.pinged(sequence, check -> links.checkListener(node, check));
    }
  }

  /** A plain BEAM node has answered that ping. */
  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    CommsPeer peer = kind == PeerKind.BEAM ? peers.get(node) : null;
    if (peer != null) {
      peer.row.changed();
      peer.left(peer.plain.answered(sequence));
      outbound.pump(now, peer);
    }
  }

  /** A check of {@link Links#checkListener} has found no process. */
  public void handleNoListener(Now now, String node, long check) {
    CommsPeer peer = peers.get(node);
    if (peer != null) {
      peer.plain.handleFailed(check);
      listeners.update(now, peer);
    }
  }

  /** A message of a connected Starling node. */
  public void handleMessage(Now now, String from, CommsMessage message) {
    if (!admission.isClosed() && peers.get(from) != null) {
      if (message instanceof CommsMessage.Relayable) {
        relays.handleDirect(from);
      }
      receive(now, from, from, message);
    }
  }

  /**
   * Handles one message that is addressed to this node.
   *
   * @param from the original sender
   * @param lastHop the neighbor that delivered the message
   */
  private void receive(Now now, String from, String lastHop, CommsMessage message) {
    String via = lastHop.equals(from) ? null : lastHop;
    switch (message) {
      case CommsMessage.Ordinary ordinary ->
          inbound.handle(now, from, via, ordinary.priority(), ordinary.body());
      case CommsMessage.Dated dated -> {
        CommsMessage.Relayable content = relays.dating().receive(now, lastHop, dated);
        if (content != null) {
          receive(now, from, lastHop, content);
        }
      }
      case CommsMessage.Critical critical ->
          answer(
              from,
              lastHop,
              inbound.handleCritical(now, from, via, critical, outbound.incarnation()));
      case CommsMessage.CriticalProbe probe ->
          answer(from, lastHop, inbound.handleProbe(from, probe, outbound.incarnation()));
      case CommsMessage.CriticalAck ack -> handleAck(now, from, ack);
      case CommsMessage.LinksDigest digest -> relays.handleDigest(now, from, digest);
      case CommsMessage.LinksPull pull -> relays.handlePull(now, from, pull);
      case CommsMessage.Links links -> relays.handleLinks(now, from, links);
      case CommsMessage.Relayed relayed -> handleRelayed(now, from, relayed);
      case CommsMessage.Topical topical -> topics.handle(now, from, via, topical);
      case CommsMessage.TopicSync sync -> topics.handleSync(now, from, sync);
      case StoredMessage stored -> outbox.handle(now, from, lastHop, stored);
    }
  }

  private void answer(String sender, String lastHop, CommsMessage.@Nullable CriticalAck ack) {
    if (ack != null) {
      relays.answer(sender, outbound.incarnation(), ack, lastHop);
    }
  }

  private void handleAck(Now now, String from, CommsMessage.CriticalAck ack) {
    CommsPeer peer = peers.get(from);
    if (peer != null) {
      peer.row.changed();
      peer.handleAck(now.elapsedNanos(), peer.critical, ack);
      outbound.pump(now, peer);
    }
  }

  private void handleRelayed(Now now, String from, CommsMessage.Relayed message) {
    if (message.payload() instanceof CommsMessage.Dated dated) {
      CommsMessage.Relayed undated = relays.dating().receive(now, from, message, dated);
      if (undated != null) {
        handleRelayed(now, from, undated);
      }
      return;
    }
    CommsMessage.Relayable content = relays.handleRelayed(now, from, message);
    if (content != null) {
      incarnations.handleRelayed(now, from, message);
      receive(now, message.origin(), from, content);
    }
  }

  /** Returns whether a BEAM node has no process that takes its messages. */
  public boolean lacksListener(String node) {
    CommsPeer peer = peers.get(node);
    return peer != null && peer.plain.isHeld();
  }

  /** Same as a message of this node to itself, in the name of the BEAM node that asks for it. */
  public SendOutcome receiveFrom(
      Now now, String from, Value body, Priority priority, Completion last) {
    Completion tracked = priority == Priority.CRITICAL ? ledger.track(self, last) : last;
    return admission.receiveFrom(now, from, body, priority, outcomes.count(priority, tracked));
  }

  /** Returns the received critical messages that are not handled yet, the oldest first. */
  public List<SwarmEvent.MessageReceived> unhandled() {
    return inbound.waiting();
  }

  /** A plain BEAM node has sent a message. */
  public void handlePlain(Now now, String from, Value body) {
    if (!admission.isClosed()) {
      inbound.handle(now, from, null, null, body);
    }
  }

  /**
   * All listeners have handled these messages.
   *
   * @param numbers {@code MessageReceived.number} of each; messages that are not critical are
   *     ignored
   */
  public void handleHandled(List<Long> numbers) {
    acknowledge(numbers, false);
  }

  /** Same as {@link #handleHandled} for messages on which a handler has thrown an exception. */
  public void handleFailed(List<Long> numbers) {
    acknowledge(numbers, true);
  }

  private void acknowledge(List<Long> numbers, boolean failed) {
    if (!admission.isClosed()) {
      inbound
          .handled(numbers, failed)
          .forEach((from, ack) ->
              relays.answer(from, outbound.incarnation(), ack, relays.lastHop(from)));
    }
  }

  /**
   * No listener has handled these critical messages. They are dropped, and never acknowledged to
   * their senders.
   *
   * @param numbers {@code MessageReceived.number} of each
   */
  public void handleUnhandled(List<Long> numbers) {
    inbound.unhandled(numbers);
  }

  /** This node leaves. All undelivered messages are dropped. */
  @Override
  public void handleLeave(Now now) {
    topics.acknowledge();
    admission.close();
    outbound.close();
    inbound.close();
  }

  @Override
  public void advance(Now now) {
    topics.acknowledge();
    if (relays.advance(now)) {
      handleRoutesChanged(now);
      incarnations.remindOutdated(now, List.of());
    }
    listeners.advance(now);
    for (CommsPeer peer : outbound.due(now)) {
      int queued = peer.queuedMessages();
      if (peer.untilDialEndsNanos(now.elapsedNanos()) <= 0) {
        peer.dialing = false;
        peer.unreachable(now.elapsedNanos(), config.highPriorityWait().toNanos());
        handleRoutesChanged(now);
        choosePath(now, peer);
      }
      peer.advance(now.elapsedNanos());
      if (peer.queuedMessages() != queued) {
        peer.row.changed();
      }
      outbound.pump(now, peer);
      outbound.handleVisited(now, peer);
    }
  }

  @Override
  public void settle(Now now) {
    ledger.report(now);
  }

  /** Applies changed routes to peers without a working connection. */
  public void handleRoutesChanged(Now now) {
    Set<String> before = routed;
    routed = relays.routes().all().keySet();
    // Create peers for members that were never connected.
    routed.forEach(peers::member);
    if (peers.hasManyLeaves()) {
      // Lists lead to no leaves, and rosters name the routes that they
      // change.
      before.forEach(node -> choosePath(now, node));
      routed.forEach(node -> choosePath(now, node));
      peers.withoutFleet().forEach(peer -> choosePath(now, peer));
      return;
    }
    relays.rosterRoutes().keySet().forEach(peers::member);
    for (CommsPeer peer : peers.all()) {
      choosePath(now, peer);
    }
  }

  private void choosePath(Now now, String node) {
    CommsPeer peer = peers.get(node);
    if (peer != null) {
      choosePath(now, peer);
    }
  }

  private void choosePath(Now now, CommsPeer peer) {
    Route route = peer.wantsRelay() ? relays.routeTo(peer.node) : null;
    String via = route == null ? null : route.via();
    if (route != null && route.incarnation() > peer.incarnation) {
      peer.setProcess(route.incarnation(), route.creation());
    }
    if (Objects.equals(via, peer.via)) {
      return;
    }
    LinkQuality before = peer.quality();
    peer.via = via;
    outbound.wake(peer);
    handleQuality(now, peer, before);
    if (via == null && !peer.connected) {
      peer.unreachable(now.elapsedNanos(), config.highPriorityWait().toNanos());
    } else {
      peer.kind = PeerKind.STARLING;
      peer.reachable();
      peer.pathChanged();
      outbound.pump(now, peer);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return topics.owesAcks()
        ? 0
        : Math.min(relays.untilNextNanos(now), outbound.untilNextNanos(now));
  }

  /** Returns whether a message to a node could leave now, or after a dial that is under way. */
  public boolean hasPathTo(String node) {
    CommsPeer peer = peers.get(node);
    return node.equals(self) || (peer != null && (peer.isReachable() || peer.dialing));
  }

  /** Returns the quality of the link to a node. */
  public LinkQuality quality(String node) {
    CommsPeer peer = peers.get(node);
    return node.equals(self)
        ? LinkQuality.EXCELLENT
        : peer == null ? LinkQuality.DISCONNECTED : peer.quality();
  }

  /** Returns all links, sorted by node name. Immutable. */
  public List<Link> links() {
    return peers.links();
  }

  /**
   * Reads changed links ahead of the next call of {@link #links}, if enough of them have gathered.
   */
  public void prepareLinks() {
    if (peers.areLinksBehind()) {
      peers.links();
    }
  }

  /** Returns the numbers of messages by priority. Immutable. */
  public Map<Priority, MessageCounts> counts() {
    return outcomes.counts();
  }

  /** Returns how many messages this node should have relayed and dropped instead. */
  public long relayDrops() {
    return relays.drops();
  }

  /** Returns how many sent messages above the priority low ended by their chosen lifetime. */
  public long outlivedMessages() {
    return peers.outlivedMessages();
  }

  /**
   * Returns how many own, relayed and received messages were dropped because their time had passed.
   */
  public long expiredMessages() {
    return peers.expiredMessages() + relays.expired();
  }
}
