package dev.starling.core;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.atomic.AtomicManager;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.DurableAcks;
import dev.starling.core.dial.Connector;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.leaf.LeafProblems;
import dev.starling.core.leaf.ProblemReporter;
import dev.starling.core.leaf.Rosters;
import dev.starling.core.lifecycle.DurableVoters;
import dev.starling.core.lifecycle.JournalStatus;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.lifecycle.ReadyRecord;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.JoinMessage;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.overlay.MemoryWarning;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Home;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Timed;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.DiscoveryStatus;
import dev.starling.core.problem.Problems;
import dev.starling.core.register.Register;
import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.core.session.ProtocolList;
import dev.starling.core.session.SessionManager;
import dev.starling.core.slice.Slices;
import dev.starling.core.time.SwarmTime;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.topology.TopologyManager;
import dev.starling.core.view.PartialView;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node of the swarm as one state machine, composed of one state machine per protocol. Production
 * and the simulator run the same class.
 *
 * <p><b>Order of calls.</b> Everything that happens to a node is an input: a message, a connection,
 * an answer of the disk, a timer, and also what a user writes or sends. Each input enters through
 * {@link #handle}, which does four things:
 *
 * <ol>
 *   <li>It runs the input, which calls a method of the protocol that it concerns, such as {@code
 *       core.overlay().put(…)} or {@code core.sessions().handleMessage(…)}. Protocols act at once
 *       through the interfaces of {@code core.port}.
 *   <li>It reports changes of members to each protocol.
 *   <li>It lets the election decide, once for all of these changes.
 *   <li>It lets each protocol {@linkplain Protocol#settle settle}.
 * </ol>
 *
 * <p>After one or more inputs, {@link #untilNextNanos} says when {@link #advance} is the next
 * input.
 *
 * <p>Outside of an input, only methods that read may be called. Not thread-safe: all calls are made
 * on one event loop.
 */
public final class SwarmCore implements Timed {
  private final Problems problems = new Problems();
  private final MemoryWarning memoryWarning = new MemoryWarning(problems);
  private final ProtocolList protocols = new ProtocolList();
  private final NetworkLayer network;
  private final DataLayer data;
  private final CoordinationLayer coordination;
  private final DeliveryLayer delivery;
  private final MembershipLayer membership;

  /**
   * Creates a node with the state that an earlier process has stored.
   *
   * @param incarnation of this process, in microseconds; higher than those of all earlier processes
   *     of this node, and already stored in the journal
   * @param kept the state from the journal
   * @param journal null if nothing is stored
   */
  public SwarmCore(
      CoreConfig config,
      long incarnation,
      StateJournal.Image kept,
      @Nullable StateJournal journal,
      RandomGenerator random,
      Transport transport,
      EventSink events) {
    this(config, Slices.DEFAULT, incarnation, kept, journal, random, transport, events);
  }

  /** The same for a simulation that chooses the size of steps. */
  public SwarmCore(
      CoreConfig config,
      Slices slices,
      long incarnation,
      StateJournal.Image kept,
      @Nullable StateJournal journal,
      RandomGenerator random,
      Transport transport,
      EventSink events) {
    CoreStart start =
        new CoreStart(
            config,
            slices,
            incarnation,
            kept,
            journal,
            random,
            transport,
            events,
            problems,
            protocols);
    LaterProtocols later = new LaterProtocols(this);
    // Protocols draw random numbers when they are created, so another order changes what a seed
    // does.
    this.network = new NetworkLayer(start, later);
    this.data = new DataLayer(start, network, later);
    this.coordination = new CoordinationLayer(start, network, data, later);
    this.delivery = new DeliveryLayer(start, network, data, coordination, later);
    this.membership = new MembershipLayer(start, network, data, coordination, delivery, later);
    listProtocols(
        readyRecord(config, kept.home(), journal != null),
        config.overlay().durableAcks() == DurableAcks.DEMANDED);
    if (Conversion.needsSnapshot(kept.store(), data.overlay.staged())) {
      data.durability.storeEverything();
    }
  }

  /** Voters and lease stores remember their swarm themselves, but an old record must not stay. */
  private @Nullable ReadyRecord readyRecord(CoreConfig config, Home home, boolean durable) {
    boolean byAge = config.topology().leases() == null && config.topology().quorum().size() == 1;
    boolean wasAlone = home.lastReady() != null && !home.lastReady().hadPartners();
    return (durable && byAge && !network.peers.isLeaf()) || home.lastReady() != null
        ? new ReadyRecord(
            config.swarm(),
            network.peers.isLeaf(),
            config.topology().joinOnly() && !wasAlone,
            membership.lifecycle,
            coordination.topology,
            membership.move)
        : null;
  }

  /**
   * Lists the protocols in the order in which they are called. The view selects whom the connector
   * dials, the lifecycle reads locks and labels, a move holds back the overlay and the outbox,
   * topics need labels and messages, and the links send what all others have left. Any of them may
   * begin a sync, which the storage then watches.
   */
  private void listProtocols(@Nullable ReadyRecord ready, boolean demandsDisks) {
    if (network.peers.isLeaf()) {
      protocols.add(new ProblemReporter(problems, network.links::send));
    }
    if (demandsDisks) {
      protocols.add(
          new DurableVoters(
              network.peers,
              coordination.topology::mandate,
              (now, has) -> data.majority.isMajority(now, false, has),
              problems));
    }
    protocols
        .add(membership.sessions)
        .add(network.monitor)
        .add(network.crowding, SessionMessage.Crowd.class, network.crowding::handleCrowd)
        .add(network.paces)
        .add(delivery.sampler)
        .add(membership.view, ViewMessage.class, membership.view::handleMessage)
        .add(coordination.rosters, RosterMessage.class, coordination.rosters::handleMessage)
        .add(network.connector)
        .add(network.connector.redials())
        .add(network.paths)
        .add(coordination.locks, LockMessage.class, coordination.locks::handleMessage)
        .add(coordination.atomics, AtomicMessage.class, coordination.atomics::handleMessage)
        .add(delivery.labels, LabelMessage.class, delivery.labels::handleMessage)
        .add(membership.introductions, JoinMessage.class, membership.introductions::handleMessage)
        .add(membership.lifecycle);
    if (ready != null) {
      protocols.add(ready);
    }
    protocols
        .add(data.majority)
        .add(membership.move, OverlayMessage.class, this::handleOverlay)
        .add(data.overlay)
        .add(
            data.feed == null ? data.feeds : data.feed,
            FeedMessage.class,
            data.feed == null ? data.feeds::handleMessage : data.feed::handleMessage);
    if (delivery.register != null) {
      protocols.add(delivery.register);
    }
    protocols
        .add(coordination.comms, CommsMessage.class, this::handleComms)
        .add(delivery.topics)
        .add(delivery.outbox)
        .add(coordination.topology, TopologyMessage.class, coordination.topology::handleMessage)
        .add(data.durability)
        .add(problems)
        .add(network.leafProblems, ProblemMessage.class, network.leafProblems::handleMessage)
        .add(network.links, LinkMessage.class, network.links::handleMessage)
        .add(membership.storage)
        .requireAllReaders();
  }

  /** Only a node that has accepted this one as a replica sends such a message. */
  private void handleOverlay(Now now, String from, OverlayMessage message) {
    if (data.aside != null) {
      data.aside = null;
      data.durability.storeEverything();
    }
    if (message instanceof OverlayMessage.StateRequest request && request.urgent()) {
      // An earlier leader must hear of this one before it gets another confirmation.
      coordination.topology.mandate(now).announceTerm(now);
    }
    membership.move.handleMessage(now, from, message);
  }

  private void handleComms(Now now, String from, CommsMessage message) {
    if (message instanceof CommsMessage.Relayed relayed) {
      delivery.labels.handleRelayed(relayed.origin(), relayed.target());
    }
    coordination.comms.handleMessage(now, from, message);
  }

  /**
   * Handles an input. This is the only way to change the state of a node.
   *
   * @param input calls methods of the protocols
   */
  public void handle(Now now, BiConsumer<SwarmCore, Now> input) {
    if (!membership.sessions.hasLeft()) {
      network.punctuality.handleInput(now);
    }
    input.accept(this, now);
    if (membership.sessions.hasLeft()) {
      return;
    }
    for (SwarmEvent event = network.monitorEvents.poll();
        event != null;
        event = network.monitorEvents.poll()) {
      protocols.handleMemberChanged(now, event);
    }
    coordination.topology.decide(now);
    protocols.settle(now);
    memoryWarning.check(now, data.overlay);
  }

  /** Messages have waited that long inside this node, while its timers ran. */
  public void handleInputWaited(Now now, long nanos) {
    network.punctuality.handleInputWaited(now, nanos);
  }

  /**
   * Performs everything that is due. This is an input, too: {@code handle(now,
   * SwarmCore::advance)}.
   */
  @Override
  public void advance(Now now) {
    if (!membership.sessions.hasLeft()) {
      network.punctuality.handleTimer(now);
      network.monitor.expectManyMembers(network.connector.isJoiningLargeSwarm());
      protocols.advance(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return membership.sessions.hasLeft()
        ? Long.MAX_VALUE
        : network.punctuality.expectTimer(now, protocols.untilNextNanos(now));
  }

  /**
   * Reads what has changed for the lists of members and links. Between the inputs of a large fleet,
   * this keeps the changes from gathering into one long step.
   */
  public void prepareSnapshots(Now now) {
    network.monitor.members().prepareSnapshot(now);
    coordination.comms.prepareLinks();
    network.links.prepareTraffic();
  }

  /** Returns the component that greets connected nodes and receives their messages. */
  public SessionManager sessions() {
    return membership.sessions;
  }

  /** Returns the connected nodes, and the rights. */
  public PeerView peers() {
    return network.peers;
  }

  /** Returns the state of the discovery strategies. */
  public DiscoveryStatus discovery() {
    return network.discovery;
  }

  /** Returns the component that dials discovered nodes. */
  public Connector connector() {
    return network.connector;
  }

  /** Returns the component that knows which members are alive. */
  public NodeMonitor monitor() {
    return network.monitor;
  }

  /** Returns the component that selects the connections in a large swarm. */
  public PartialView view() {
    return membership.view;
  }

  /** Returns the component that knows the leaves. */
  public Rosters rosters() {
    return coordination.rosters;
  }

  /** Returns the register of leaves; null unless this node keeps one. */
  public @Nullable Register register() {
    return delivery.register;
  }

  /** Returns the time of the swarm. The overlay tells it the clocks of members. */
  public SwarmTime time() {
    return data.time;
  }

  /** Returns the shared state. */
  public TacticalOverlay overlay() {
    return data.overlay;
  }

  /** Returns the number of keys that wait for a base; empty unless this is a restricted leaf. */
  public OptionalLong unsentWrites() {
    return data.feed == null ? OptionalLong.empty() : OptionalLong.of(data.feed.unsentWrites());
  }

  /** Returns the component that sends and receives messages of users. */
  public CommsManager comms() {
    return coordination.comms;
  }

  /** Returns the component that decides what each connection carries next. */
  public LinkScheduler links() {
    return network.links;
  }

  /** Returns the commander and the roles. */
  public TopologyManager topology() {
    return coordination.topology;
  }

  /** Returns the named locks. */
  public LockManager locks() {
    return coordination.locks;
  }

  /** Returns the atomic calls of maps. */
  public AtomicManager atomics() {
    return coordination.atomics;
  }

  /** Returns the component that publishes and receives the messages of topics. */
  public TopicManager topics() {
    return delivery.topics;
  }

  /** Returns the component that sends and receives stored messages. */
  public OutboxManager outbox() {
    return delivery.outbox;
  }

  /** Returns the labels of this process and of the members. */
  public LabelExchange labels() {
    return delivery.labels;
  }

  /** Returns the component that decides when this node is ready, and when it may end. */
  public Lifecycle lifecycle() {
    return membership.lifecycle;
  }

  /** Returns the state of the journal. */
  public JournalStatus storage() {
    return membership.storage;
  }

  /** Returns the lasting problems of this node. */
  public Problems problems() {
    return problems;
  }

  /** Returns the problems that leaves have reported to this node. */
  public LeafProblems leafProblems() {
    return network.leafProblems;
  }

  /**
   * Returns the incarnation of this process. It rises if other members know a higher one of this
   * node.
   */
  public long incarnation() {
    return membership.incarnation.micros();
  }

  MembershipLayer membership() {
    return membership;
  }

  /** Returns the complete state that the journal contains. */
  StateJournal.Image image() {
    return new StateJournal.Image(
        membership.incarnation.micros(),
        coordination.vote(),
        data.overlay.staged(),
        coordination.locks.image(),
        membership.move.home(),
        data.aside,
        data.overlay.unconfirmed());
  }
}
