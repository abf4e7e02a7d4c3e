package dev.starling.core;

import dev.starling.core.Sessions.Session;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Route;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.monitor.Connector;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.StoreMemory;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Timed;
import dev.starling.core.port.Transport;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.topology.TopologyManager;
import dev.starling.core.view.PartialView;
import dev.starling.core.view.Protocols;
import dev.starling.crdt.Replica;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node of the swarm as one state machine, composed of one state machine per protocol. Production
 * and the simulator run the same class.
 *
 * <p><b>Order of calls.</b> Everything that happens to a node is an input: a message, a connection,
 * an answer of the disk, a timer, and also what a user writes or sends. Each input enters through
 * {@link #handle}, which does three things:
 *
 * <ol>
 *   <li>It runs the input, which calls a method of the protocol that it concerns, such as {@code
 *       core.overlay().put(…)} or {@code core.sessions().handleMessage(…)}. Protocols act at once
 *       through the interfaces of {@code core.port}.
 *   <li>It reports changes of members to the protocols that follow them.
 *   <li>It lets the election decide, once for all of these changes.
 * </ol>
 *
 * <p>After one or more inputs, {@link #untilNextNanos} says when {@link #advance} is the next
 * input.
 *
 * <p>Outside of an input, only methods that read may be called. Not thread-safe: all calls are made
 * on one event loop.
 */
public final class SwarmCore implements Timed {
  private final Transport transport;
  private final EventSink events;
  private final Problems problems = new Problems();
  private final MemoryWarning memoryWarning = new MemoryWarning(problems);
  private final DiscoveryStatus discovery;
  private final Connector connector;
  private final NodeMonitor monitor;
  private final Durability durability;
  private final TacticalOverlay overlay;
  private final CommsManager comms;
  private final TopologyManager topology;
  private final LockManager locks;
  private final LabelExchange labels;
  private final TopicManager topics;
  private final PartialView view;
  private final LinkSampler links;
  private final Sessions peers = new Sessions();
  private final OwnIncarnation incarnation;
  private final SessionManager sessions;
  private final JournalStatus storage;
  private final Lifecycle lifecycle;
  private final WriteMajority majority;

  /**
   * Everything with timers, in the order in which it advances. Only the topology, the locks and the
   * labels are missing, which {@link #handle} advances after each input.
   */
  private final List<Timed> timed;

  /** Events of the monitor that other protocols have not processed yet. */
  private final Queue<SwarmEvent> monitorEvents = new ArrayDeque<>();

  private Vote vote;
  private boolean connectsToAll;

  /**
   * Creates a node that stores nothing on disk.
   *
   * @param incarnation incarnation of this process, microseconds; higher than those of all earlier
   *     processes of this node
   */
  public SwarmCore(
      CoreConfig config,
      long incarnation,
      RandomGenerator random,
      Transport transport,
      EventSink events) {
    this(config, incarnation, StateJournal.Image.EMPTY, null, random, transport, events);
  }

  /**
   * Creates a node with the state that an earlier process has stored.
   *
   * @param incarnation as above; already stored in the journal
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
    this.transport = transport;
    this.events = events;
    this.vote = kept.vote();
    this.discovery = new DiscoveryStatus(problems, events);
    this.monitor = new NodeMonitor(self, config.health(), random, new MonitorEffects());
    this.connector = new Connector(self, random, new ConnectorEffects(transport, events, problems));
    this.durability = new Durability(journal, this::image);
    this.majority = new WriteMajority(self, config.topology().quorum(), monitor.members());
    this.overlay =
        new TacticalOverlay(
            config.overlay(),
            Replica.of(self, incarnation),
            kept.store(),
            durability,
            random,
            new OverlayEffects());
    this.comms = new CommsManager(self, incarnation, config.comms(), transport, new CommsEffects());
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
            kept.vote(),
            this::store,
            journal != null,
            random,
            new Effects());
    comms.preferRelays(topology::isRelay);
    this.locks =
        new LockManager(
            self, kept.locks(), durability, topology::mandate, random::nextLong, new LockEffects());
    topology.keep(locks);
    this.labels =
        new LabelExchange(
            self, config.creation(), config.health(), monitor.members(), new Effects());
    this.topics =
        new TopicManager(
            comms.topics(), labels, monitor.members(), new TopicPeers(), random::nextLong);

    this.links = new LinkSampler(monitor.members(), comms);
    Protocols protocols =
        new Protocols(connector, monitor, overlay, comms, topology, locks, labels, topics);
    SwarmName swarm = new SwarmName(config.swarm(), problems);
    this.incarnation =
        new OwnIncarnation(
            config, swarm, incarnation, random, transport, peers, durability, protocols);
    this.view =
        new PartialView(
            self,
            config.creation(),
            config.view(),
            config.health().maxMembers(),
            protocols,
            random,
            new ViewEffects());
    topology.waitWhile(
        () -> connector.isContacting() || peers.firstPending() != null, view::isIncomplete);
    this.sessions =
        new SessionManager(
            config, swarm, transport, peers, this.incarnation, links, problems, protocols, view);
    topology.restrictLeaders(node -> sessions.rights().allows(node, Right.LEAD));
    topology.searchWhile(
        () -> discovery.isSearching() || connector.isContacting() || sessions.isJoining(),
        () -> discovery.isFailing() || connector.isAnyoneSilent());
    this.lifecycle =
        new Lifecycle(peers, sessions, protocols, problems, config.election(), journal != null);
    this.storage = new JournalStatus(durability, this.incarnation, sessions, problems);
    this.timed =
        List.of(
            sessions,
            sessions.twins(),
            monitor,
            links,
            view,
            connector,
            overlay,
            comms,
            topics,
            durability,
            problems);
  }

  /**
   * Handles an input. This is the only way to change the state of a node.
   *
   * @param input calls methods of the protocols
   */
  public void handle(Now now, BiConsumer<SwarmCore, Now> input) {
    input.accept(this, now);
    if (sessions.hasLeft()) {
      return;
    }
    for (SwarmEvent event = monitorEvents.poll(); event != null; event = monitorEvents.poll()) {
      topology.handleEvent(now, event);
      labels.handleEvent(event);
      topics.handleEvent(now, event);
      majority.handleEvent(now, event, sessions.rights());
      if (event instanceof SwarmEvent.StatusChange change) {
        comms.handleReachabilityChanged(now, change.node());
      } else if (event instanceof SwarmEvent.NodeDown down) {
        view.handleChanged(down.node());
      }
    }
    topology.participation(now).setRefused(now, sessions.isRefusedTwin());
    topology.advance(now);
    locks.update(now);
    labels.update(now);
    lifecycle.update(now);
    overlay.settle(now);
    StoreMemory memory = overlay.memory();
    memoryWarning.update(now, memory);
    memoryWarning.updateWriters(now, overlay.staged().vector().size(), memory.limits());
  }

  /**
   * Performs everything that is due. This is an input, too: {@code handle(now,
   * SwarmCore::advance)}.
   */
  @Override
  public void advance(Now now) {
    if (!sessions.hasLeft()) {
      monitor.expectManyMembers(connector.isJoiningLargeSwarm());
      timed.forEach(each -> each.advance(now));
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (sessions.hasLeft()) {
      return Long.MAX_VALUE;
    }
    long until = Math.min(topology.untilNextNanos(now), locks.untilNextNanos(now));
    until = Math.min(until, labels.untilNextNanos(now));
    for (Timed each : timed) {
      until = Math.min(until, each.untilNextNanos(now));
    }
    return until;
  }

  /** Returns the component that greets connected nodes and receives their messages. */
  public SessionManager sessions() {
    return sessions;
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

  /** From now on this node connects to all members, however many there are. */
  public void connectToAll() {
    connectsToAll = true;
  }

  /** Returns the shared state. */
  public TacticalOverlay overlay() {
    return overlay;
  }

  /** Returns the component that sends and receives messages of users. */
  public CommsManager comms() {
    return comms;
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

  /**
   * Returns the incarnation of this process. It rises if other members know a higher one of this
   * node.
   */
  public long incarnation() {
    return incarnation.micros();
  }

  /** Returns the complete state that the journal contains. */
  private StateJournal.Image image() {
    return new StateJournal.Image(incarnation.micros(), vote, overlay.staged(), locks.image());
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

  /** Sends messages and reports events for all protocols. */
  private class Effects implements ProtocolEffects {
    @Override
    public void send(String node, Message message) {
      Session session = peers.get(node);
      if (session == null || session.understands(message)) {
        transport.send(node, session == null ? message : session.shortened(message));
      }
    }

    @Override
    public void emit(SwarmEvent event) {
      events.emit(event);
    }
  }

  private final class MonitorEffects extends Effects implements NodeMonitor.Effects {
    @Override
    public void ping(String node, PeerKind kind, long sequence) {
      links.handlePinged(node);
      if (kind == PeerKind.STARLING) {
        transport.send(node, new SessionMessage.Ping(sequence));
      } else {
        comms.handlePinged(node, sequence);
        transport.pingBeam(node, sequence);
      }
    }

    @Override
    public long silentNanos(String node) {
      return transport.silentNanos(node);
    }

    @Override
    public void disconnect(Now now, String node) {
      sessions.close(now, node);
    }

    @Override
    public void forgotten(String node) {
      connector.handleForgotten(node);
      comms.handleForgotten(node);
      sessions.twins().handleForgotten(node);
    }

    @Override
    public void emit(SwarmEvent event) {
      monitorEvents.add(event);
      events.emit(event);
    }
  }

  private final class OverlayEffects extends Effects implements TacticalOverlay.Effects {
    @Override
    public boolean areMembersComplete(Now now) {
      return !sessions.isRefusedTwin()
          && monitor.members().snapshot(now).stream()
              .allMatch(
                  member ->
                      member.kind() != PeerKind.STARLING
                          || peers.supports(member.node(), Feature.OVERLAY));
    }

    @Override
    public boolean isMajority(Now now, Predicate<String> has) {
      return majority.isReached(topology.voterNames(), has);
    }

    @Override
    public boolean isEveryMember(Now now, Predicate<String> has) {
      return monitor.members().snapshot(now).stream()
          .allMatch(
              member ->
                  member.kind() != PeerKind.STARLING
                      || member.status() == NodeStatus.DOWN
                      || has.test(member.node()));
    }

    @Override
    public void memberConnected(Now now, String node) {
      majority.handleMember(now, node, sessions.rights());
    }

    @Override
    public boolean isListed(String node) {
      return monitor.members().isMember(node);
    }

    @Override
    public boolean mayInherit(String node) {
      return peers.supports(node, Feature.WILLS)
          && mayWrite(node)
          && monitor.members().isReachable(node);
    }

    @Override
    public boolean mayWriteItself() {
      return sessions.ownRights().contains(Right.WRITE);
    }

    @Override
    public @Nullable String writeRefusal() {
      return sessions.isRefusedTwin() ? sessions.twins().refusal() : null;
    }

    @Override
    public boolean isMemberDown(Now now) {
      return monitor.members().snapshot(now).stream()
          .anyMatch(
              member -> member.kind() == PeerKind.STARLING && member.status() == NodeStatus.DOWN);
    }

    @Override
    public boolean readsSummaries(String node) {
      return peers.supports(node, Feature.SUMMARIES);
    }

    @Override
    public boolean mayWrite(String node) {
      Session session = peers.get(node);
      return session != null && session.rights.contains(Right.WRITE);
    }

    @Override
    public OptionalLong incarnationOf(String node) {
      return peers.contains(node) || (view.isActive() && monitor.members().isLive(node))
          ? monitor.members().incarnation(node)
          : OptionalLong.empty();
    }

    @Override
    public void higherIncarnationSeen(Now now, long seen) {
      incarnation.raiseAbove(now, seen);
    }
  }

  private final class LockEffects extends Effects implements LockManager.Effects {
    @Override
    public boolean mayLock() {
      return sessions.ownRights().contains(Right.WRITE);
    }

    @Override
    public void reportShards(Now now, String group, @Nullable String problem) {
      if (problem == null) {
        problems.solved(Problem.Kind.SHARDS, group);
      } else {
        problems.report(now.epochMillis(), Problem.Kind.SHARDS, group, problem);
      }
    }

    @Override
    public boolean lacksLocks(String node) {
      return peers.supports(node, Feature.TOPOLOGY) && !peers.supports(node, Feature.LOCKS);
    }

    @Override
    public void connect(Now now, String node) {
      view.connect(now, node);
      if (!peers.contains(node) && !view.isActive()) {
        // A lease store can name a commander that discovery has not reported yet.
        connector.handleReachable(now, node);
      }
    }
  }

  private final class TopicPeers implements TopicManager.Peers {
    @Override
    public boolean supports(String node, Feature feature) {
      return peers.supports(node, feature);
    }

    @Override
    public boolean maySubscribe(String node) {
      return sessions.rights().allows(node, Right.SEND);
    }
  }

  private final class ViewEffects extends Effects implements PartialView.Effects {
    @Override
    public void disconnect(Now now, String node) {
      sessions.handleDisconnected(now, node);
      transport.disconnect(node);
    }

    @Override
    public long incarnation() {
      return incarnation.micros();
    }

    /** Only the commander collects confirmations. The others adopt what it has retired. */
    @Override
    public boolean needsAllMembers() {
      return connectsToAll
          || overlay.awaitsManyAcks()
          || topology.votes()
          || (overlay.awaitsConfirmations() && topology.commands());
    }
  }

  private final class CommsEffects extends Effects implements CommsManager.Effects {
    @Override
    public boolean isKnown(String node) {
      return monitor.members().isMember(node);
    }

    @Override
    public boolean readsBatches(String node) {
      return peers.supports(node, Feature.BATCHES);
    }

    @Override
    public boolean hasAnsweredRecently(Now now, String node) {
      return monitor.members().hasAnsweredRecently(now, node);
    }

    @Override
    public void measureAgain(String node) {
      monitor.measureAgain(node);
    }

    @Override
    public boolean isJoiningLargeSwarm() {
      return connector.isJoiningLargeSwarm();
    }

    @Override
    public void reachableVia(Now now, Route route) {
      connector.handleReachable(now, route.node());
      monitor
          .indirect()
          .handleRelayed(
              now,
              route.node(),
              route.creation(),
              route.incarnation(),
              route.via(),
              route.sinceNanos());
    }

    @Override
    public void emit(SwarmEvent event) {
      if (event instanceof SwarmEvent.LinkChanged change) {
        overlay.handleLinkSpeed(change.node(), change.to().compareTo(LinkQuality.DEGRADED) >= 0);
      }
      events.emit(event);
    }
  }
}
