package dev.starling.core;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Monitoring;
import dev.starling.core.dial.Connector;
import dev.starling.core.dial.DialReports;
import dev.starling.core.dial.PathProblems;
import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.leaf.LeafProblems;
import dev.starling.core.leaf.ProblemReporter;
import dev.starling.core.leaf.Rosters;
import dev.starling.core.lifecycle.DurableVoters;
import dev.starling.core.lifecycle.JournalStatus;
import dev.starling.core.lifecycle.LastMessages;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.lifecycle.ReadyRecord;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.Lane;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.message.Profile;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.monitor.Crowding;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.monitor.Paces;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.MemoryWarning;
import dev.starling.core.overlay.NodeMembers;
import dev.starling.core.overlay.NodeOutput;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteMajority;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Home;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Timed;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.DiscoveryStatus;
import dev.starling.core.problem.Problems;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.base.FeedServer;
import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.core.restricted.leaf.FeedClient;
import dev.starling.core.restricted.leaf.FormerStore;
import dev.starling.core.session.LinkSampler;
import dev.starling.core.session.OwnIncarnation;
import dev.starling.core.session.ProtocolList;
import dev.starling.core.session.SessionManager;
import dev.starling.core.session.Sessions;
import dev.starling.core.session.SwarmMove;
import dev.starling.core.session.SwarmName;
import dev.starling.core.time.SwarmTime;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.topology.Contacts;
import dev.starling.core.topology.TopologyManager;
import dev.starling.core.view.PartialView;
import dev.starling.crdt.Replica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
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
  private final LeafProblems leafProblems;
  private final DiscoveryStatus discovery;
  private final Connector connector;
  private final PathProblems paths;
  private final NodeMonitor monitor;
  private final Paces paces;
  private final Crowding crowding;
  private final Durability durability;
  private final SwarmTime time;
  private final TacticalOverlay overlay;
  private final CommsManager comms;
  private final TopologyManager topology;
  private final LockManager locks;
  private final Rosters rosters;
  private final LabelExchange labels;
  private final TopicManager topics;
  private final OutboxManager outbox;
  private final PartialView view;
  private final SessionManager sessions;
  private final SwarmMove move;
  private final FeedServer feeds;

  /** Null unless this node is a restricted leaf. */
  private final @Nullable FeedClient feed;

  private final JournalStatus storage;
  private final Lifecycle lifecycle;
  private final ProtocolList protocols = new ProtocolList();
  private Vote vote;

  /** See {@link FormerStore}. */
  private StateJournal.@Nullable Aside aside;

  private final Sessions peers;
  private final LinkScheduler links;
  private final LinkSampler sampler;
  private final OwnIncarnation incarnation;
  private final WriteMajority majority;
  private final Punctuality punctuality;

  /** Events of the monitor that other protocols have not processed yet. */
  private final Queue<SwarmEvent> monitorEvents = new ArrayDeque<>();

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
    String self = config.node();
    this.peers = new Sessions(self, config.rights(), config.leafPace(), transport);
    this.punctuality = new Punctuality(config.health(), problems, node -> topology().isSlow(node));
    this.links =
        new LinkScheduler(
            self,
            config.pacing(),
            transport,
            problems,
            punctuality::busyNanos,
            () -> punctuality.isSlow() && view().isActive());
    ProtocolEffects output = new Output(links, events);
    this.vote = kept.vote();
    this.discovery = new DiscoveryStatus(problems, events);
    this.monitor =
        new NodeMonitor(
            self,
            config.health(),
            random,
            peers,
            punctuality,
            this::topology,
            () -> view().isActive(),
            protocols,
            new Output(
                links,
                event -> {
                  monitorEvents.add(event);
                  events.emit(event);
                }));
    this.leafProblems = new LeafProblems(monitor.members());
    this.paces = new Paces(monitor, links, peers, problems);
    this.paths =
        new PathProblems(
            monitor.unansweredAfterNanos(), peers, punctuality, paces::isCrowded, problems);
    this.connector =
        new Connector(
            self,
            random,
            transport,
            peers,
            monitor.members(),
            punctuality,
            protocols,
            new DialReports(monitor.members(), paces::isCrowded, problems, events),
            paths);
    this.crowding = new Crowding(monitor, paces, connector.budget(), links, punctuality);
    this.durability = new Durability(journal, this::image, config.durableAcks());
    this.majority =
        new WriteMajority(
            self,
            writeQuorum(config, self),
            monitor.members(),
            peers,
            this::topology,
            now -> locks().holdsAny(now));
    this.time = new SwarmTime(peers.isLeaf());
    Replica replica = Replica.of(self, incarnation);
    boolean restricted = peers.ownGrants() != null;
    var store = restricted ? FormerStore.restore(kept, replica) : kept.store();
    this.aside = restricted ? null : FormerStore.keep(kept, replica, problems);
    this.overlay =
        new TacticalOverlay(
            // No member asks a restricted leaf for the changes that it has missed.
            restricted ? config.overlay().withRecords(0, 0) : config.overlay(),
            replica,
            Conversion.atStart(store, kept.home(), replica, restricted),
            durability,
            random,
            time,
            new NodeOutput(links, events, this::raiseIncarnation),
            new NodeMembers(
                monitor.members(),
                peers,
                () -> view().isActive(),
                now -> locks().completeness(now)),
            majority);
    FeedParts parts =
        new FeedParts(self, peers, monitor.members(), links, overlay, durability, problems);
    this.feeds =
        new FeedServer(
            parts, config.creation(), () -> !lifecycle().lacksData() && !lifecycle().isLeaving());
    this.feed =
        restricted
            ? startFeed(
                parts, config.swarm(), kept.home(), Conversion.lastName(store, self), random)
            : null;
    links.pullFrom(Lane.STATE, this::pollState);
    this.comms =
        new CommsManager(
            self,
            incarnation,
            config.comms(),
            links,
            peers,
            monitor.members(),
            Monitoring.of(monitor, connector),
            problems,
            output);
    this.topology =
        new TopologyManager(
            self,
            incarnation,
            config.rights().allows(self, Right.LEAD)
                ? config.topology()
                : config.topology().withRole(Role.OBSERVER),
            config.election(),
            config.health(),
            monitor.members(),
            peers,
            punctuality,
            new Contacts(
                discovery,
                () -> connector.isContacting() || peers.isAnyoneJoining(),
                connector::isAnyoneSilent,
                () -> view().isIncomplete()),
            new TopologyManager.Disk(
                kept.vote(), this::store, journal != null, now -> storage().isRefusing(now)),
            this::locks,
            random,
            output);
    topology.restore(config.swarm(), kept.resumable());
    comms.preferRelays(topology::isRelay);
    comms.waitForAbsent(config.waitForAbsent(), this::isKnown);
    this.rosters = new Rosters(self, peers, peers.leaves(), monitor, connector, comms, output);
    comms.whenOutdated(this::raiseIncarnation);
    this.locks =
        new LockManager(
            self,
            kept.locks(),
            durability,
            topology::mandate,
            overlay.copies(),
            () -> lifecycle().lacksData(),
            peers,
            punctuality,
            new LockManager.Connections(
                this::connectToCommander,
                (now, voter) -> view().connect(now, voter),
                node -> links.isWriting(node, Lane.MEMBERS)),
            problems,
            random::nextLong,
            output);
    this.labels =
        new LabelExchange(
            self, config.creation(), config.health(), monitor.members(), peers, output);
    this.topics =
        new TopicManager(
            comms,
            labels,
            monitor.members(),
            peers,
            () -> overlay.hasMembers() && lifecycle().knowsSwarm(),
            random::nextLong);
    this.outbox =
        new OutboxManager(
            self,
            config.comms(),
            comms.outbox(),
            peers,
            monitor.members(),
            problems,
            time,
            kept.incarnation() == 0,
            random::nextLong);

    this.sampler = new LinkSampler(monitor.members(), comms, links);
    SwarmName swarm = new SwarmName(config.swarm(), problems);
    this.move =
        new SwarmMove(
            kept.home(),
            swarm,
            incarnation,
            peers,
            monitor.members(),
            links,
            durability,
            overlay,
            outbox,
            topology,
            problems);
    overlay.holdWhile(move::isHolding);
    outbox.holdWhile(move::isHolding);
    this.incarnation =
        new OwnIncarnation(
            self,
            config.release(),
            announcedFeatures(config),
            swarm,
            incarnation,
            random,
            links,
            peers,
            durability,
            monitor.members(),
            overlay,
            comms,
            topology,
            labels);
    this.view =
        new PartialView(
            self,
            config.creation(),
            config.view(),
            config.health().maxMembers(),
            connector,
            monitor,
            overlay,
            comms,
            topology,
            random,
            this.incarnation::micros,
            punctuality,
            (now, node) -> sessions().closeUnneeded(now, node),
            output);
    this.sessions =
        new SessionManager(
            self,
            config.health(),
            swarm,
            links,
            peers,
            this.incarnation,
            problems,
            monitor,
            labels,
            protocols,
            (now, node) -> topology.participation(now).stageOf(node) == Profile.Stage.GONE);
    this.lifecycle =
        new Lifecycle(
            peers,
            connector,
            overlay,
            topology,
            locks,
            labels,
            new LastMessages(comms, topics),
            problems,
            config.election(),
            journal != null);
    this.storage = new JournalStatus(durability, this.incarnation, sessions, problems);
    listProtocols(readyRecord(config, kept.home(), journal != null));
    if (Conversion.needsSnapshot(kept.store(), overlay.staged())) {
      durability.storeEverything();
    }
  }

  /** Voters and lease stores remember their swarm themselves, but an old record must not stay. */
  private @Nullable ReadyRecord readyRecord(CoreConfig config, Home home, boolean durable) {
    boolean byAge = config.election().leases() == null && config.topology().quorum().size() == 1;
    boolean wasAlone = home.lastReady() != null && !home.lastReady().hadPartners();
    return (durable && byAge && !peers.isLeaf()) || home.lastReady() != null
        ? new ReadyRecord(
            config.swarm(),
            peers.isLeaf(),
            config.election().joinOnly() && !wasAlone,
            lifecycle,
            topology,
            move)
        : null;
  }

  private FeedClient startFeed(
      FeedParts parts, String swarm, Home home, String lastName, RandomGenerator random) {
    boolean isAtHome = swarm.isEmpty() || home.swarm().isEmpty() || swarm.equals(home.swarm());
    FeedClient client =
        new FeedClient(parts, new FeedHost(), random.nextLong(), isAtHome, lastName);
    overlay.writeThrough(client);
    peers.setOwnGrants(client.grants());
    return client;
  }

  private final class FeedHost implements FeedClient.Host {
    @Override
    public boolean isHolding() {
      return move.isHolding();
    }

    @Override
    public void decideMove(String base, boolean related) {
      move.decide(base, related);
    }

    @Override
    public void handleGrants(Grants grants) {
      peers.setOwnGrants(grants);
      protocols.handleRightsChanged();
    }

    @Override
    public void seekOtherBases(Now now) {
      connector.seekOtherBases(now);
    }

    @Override
    public List<Long> restoredSeries() {
      return outbox.restoredSeries();
    }

    @Override
    public long countPending(List<Long> series) {
      return outbox.messagesOf(series).count();
    }
  }

  private @Nullable Message pollState(Now now, String node, Lane lane, int maxBytes) {
    Message message = overlay.poll(now, node, maxBytes);
    return message == null ? feeds.poll(now, node, maxBytes) : message;
  }

  /** A strict observer counts on the voters of others, so it is no majority by itself. */
  private static Quorum writeQuorum(CoreConfig config, String self) {
    boolean observes =
        config.topology().role() == Role.OBSERVER || !config.rights().allows(self, Right.LEAD);
    return observes && config.election().needsQuorum()
        ? Quorum.ofSize(2)
        : config.topology().quorum();
  }

  /**
   * Lists the protocols in the order in which they are called. The view selects whom the connector
   * dials, the lifecycle reads locks and labels, a move holds back the overlay and the outbox,
   * topics need labels and messages, and the links send what all others have left.
   */
  private void listProtocols(@Nullable ReadyRecord ready) {
    if (peers.isLeaf()) {
      protocols.add(new ProblemReporter(problems, links::send));
    }
    if (durability.confirmsOnlyStored()) {
      protocols.add(
          new DurableVoters(
              peers,
              topology::mandate,
              (now, has) -> majority.isMajority(now, false, has),
              problems));
    }
    protocols
        .add(sessions)
        .add(monitor)
        .add(crowding, SessionMessage.Crowd.class, crowding::handleCrowd)
        .add(paces)
        .add(sampler)
        .add(view, ViewMessage.class, view::handleMessage)
        .add(rosters, RosterMessage.class, rosters::handleMessage)
        .add(connector)
        .add(connector.redials())
        .add(paths)
        .add(locks, LockMessage.class, locks::handleMessage)
        .add(labels, LabelMessage.class, labels::handleMessage)
        .add(lifecycle);
    if (ready != null) {
      protocols.add(ready);
    }
    protocols
        .add(majority)
        .add(move, OverlayMessage.class, this::handleOverlay)
        .add(overlay)
        .add(
            feed == null ? feeds : feed,
            FeedMessage.class,
            feed == null ? feeds::handleMessage : feed::handleMessage)
        .add(comms, CommsMessage.class, this::handleComms)
        .add(topics)
        .add(outbox)
        .add(topology, TopologyMessage.class, topology::handleMessage)
        .add(durability)
        .add(problems)
        .add(leafProblems, ProblemMessage.class, leafProblems::handleMessage)
        .add(links, LinkMessage.class, links::handleMessage)
        .requireAllReaders();
  }

  /** Only a node that has accepted this one as a replica sends such a message. */
  private void handleOverlay(Now now, String from, OverlayMessage message) {
    if (aside != null) {
      aside = null;
      durability.storeEverything();
    }
    move.handleMessage(now, from, message);
  }

  private void handleComms(Now now, String from, CommsMessage message) {
    if (message instanceof CommsMessage.Relayed relayed) {
      labels.handleRelayed(relayed.origin(), relayed.target());
    }
    comms.handleMessage(now, from, message);
  }

  private void connectToCommander(Now now, String node) {
    view.connect(now, node);
    if (!peers.isConnected(node) && !view.isActive()) {
      // A lease store can name a commander that discovery has not reported yet.
      connector.handleReachable(now, node);
    }
  }

  /**
   * A program may send at once after the start, before discovery has named the configured nodes.
   */
  private boolean isKnown(String node) {
    return connector.isCandidate(node)
        || connector.hasAddresses()
        || peers.isLeaf(node)
        || discovery.isSearching()
        || overlay.latestIncarnation(node).isPresent();
  }

  private void raiseIncarnation(Now now, long seen) {
    incarnation.raiseAbove(now, seen);
  }

  private static List<String> announcedFeatures(CoreConfig config) {
    List<String> all = new ArrayList<>(config.features());
    all.addAll(Feature.wireNames());
    if (!config.view().isEnabled()) {
      all.remove(Feature.VIEWS.wireName());
    }
    if (RightsAccess.of(config.rights()).isRestricted(config.node())) {
      all.remove(Feature.OVERLAY.wireName());
      all.add(Feature.RESTRICTED.wireName());
    }
    return all;
  }

  /**
   * Handles an input. This is the only way to change the state of a node.
   *
   * @param input calls methods of the protocols
   */
  public void handle(Now now, BiConsumer<SwarmCore, Now> input) {
    if (!sessions.hasLeft()) {
      punctuality.handleInput(now);
    }
    input.accept(this, now);
    if (sessions.hasLeft()) {
      return;
    }
    for (SwarmEvent event = monitorEvents.poll(); event != null; event = monitorEvents.poll()) {
      protocols.handleMemberChanged(now, event);
    }
    topology.decide(now);
    protocols.settle(now);
    memoryWarning.check(now, overlay);
  }

  /**
   * Performs everything that is due. This is an input, too: {@code handle(now,
   * SwarmCore::advance)}.
   */
  @Override
  public void advance(Now now) {
    if (!sessions.hasLeft()) {
      punctuality.handleTimer(now);
      monitor.expectManyMembers(connector.isJoiningLargeSwarm());
      protocols.advance(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return sessions.hasLeft()
        ? Long.MAX_VALUE
        : punctuality.expectTimer(now, protocols.untilNextNanos(now));
  }

  /**
   * Reads what has changed for the lists of members and links. Between the inputs of a large fleet,
   * this keeps the changes from gathering into one long step.
   */
  public void prepareSnapshots(Now now) {
    monitor.members().prepareSnapshot(now);
    comms.prepareLinks();
    links.prepareTraffic();
  }

  /** Returns the component that greets connected nodes and receives their messages. */
  public SessionManager sessions() {
    return sessions;
  }

  /** Returns the connected nodes, and the rights. */
  public PeerView peers() {
    return peers;
  }

  /** Returns the state of the discovery strategies. */
  public DiscoveryStatus discovery() {
    return discovery;
  }

  /** Returns the component that dials discovered nodes. */
  public Connector connector() {
    return connector;
  }

  /** Returns the component that knows which members are alive. */
  public NodeMonitor monitor() {
    return monitor;
  }

  /** Returns the component that selects the connections in a large swarm. */
  public PartialView view() {
    return view;
  }

  /** Returns the component that knows the leaves. */
  public Rosters rosters() {
    return rosters;
  }

  /** Returns the time of the swarm. The overlay tells it the clocks of members. */
  public SwarmTime time() {
    return time;
  }

  /** Returns the shared state. */
  public TacticalOverlay overlay() {
    return overlay;
  }

  /** Returns the number of keys that wait for a base; empty unless this is a restricted leaf. */
  public OptionalLong unsentWrites() {
    return feed == null ? OptionalLong.empty() : OptionalLong.of(feed.unsentWrites());
  }

  /** Returns the component that sends and receives messages of users. */
  public CommsManager comms() {
    return comms;
  }

  /** Returns the component that decides what each connection carries next. */
  public LinkScheduler links() {
    return links;
  }

  /** Returns the commander and the roles. */
  public TopologyManager topology() {
    return topology;
  }

  /** Returns the named locks. */
  public LockManager locks() {
    return locks;
  }

  /** Returns the component that publishes and receives the messages of topics. */
  public TopicManager topics() {
    return topics;
  }

  /** Returns the component that sends and receives stored messages. */
  public OutboxManager outbox() {
    return outbox;
  }

  /** Returns the labels of this process and of the members. */
  public LabelExchange labels() {
    return labels;
  }

  /** Returns the component that decides when this node is ready, and when it may end. */
  public Lifecycle lifecycle() {
    return lifecycle;
  }

  /** Returns the state of the journal. */
  public JournalStatus storage() {
    return storage;
  }

  /** Returns the lasting problems of this node. */
  public Problems problems() {
    return problems;
  }

  /** Returns the problems that leaves have reported to this node. */
  public LeafProblems leafProblems() {
    return leafProblems;
  }

  /**
   * Returns the incarnation of this process. It rises if other members know a higher one of this
   * node.
   */
  public long incarnation() {
    return incarnation.micros();
  }

  /** Returns the complete state that the journal contains. */
  private StateJournal.Image image() {
    return new StateJournal.Image(
        incarnation.micros(), vote, overlay.staged(), locks.image(), move.home(), aside);
  }

  /**
   * Stores a vote. It is sent only after that, so no candidate counts on a vote that could be lost.
   */
  private void store(Now now, Vote next) {
    vote = next;
    durability.store(
        now,
        new StateJournal.Voted(next),
        new Durability.Callback() {
          @Override
          public void stored(Now then) {
            topology.handleVoteStored(then, next);
          }

          @Override
          public void refused(Now then, String why) {
            topology.handleVoteNotStored(then, next);
          }
        });
  }
}
