package dev.starling.core.view;

import dev.starling.core.comms.DistantMembers;
import dev.starling.core.comms.Route;
import dev.starling.core.dial.DialSelection;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.NameHash;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.overlay.ForwardingTree;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.SlownessView;
import dev.starling.core.port.Timed;
import dev.starling.core.topology.TopologyManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state of a {@link PartialView} from the moment in which the swarm has become large. */
final class ActiveView implements Timed, DistantMembers {
  private static final long TICK_NANOS = 1_000_000_000;

  /**
   * Until the swarm stops growing, a new node dials only its successors on this many rings. More
   * rings would waste connections, because nodes that are discovered later replace most neighbors.
   * A single ring could leave the swarm partitioned.
   */
  private static final int FIRST_RINGS = 2;

  /** How often the monitor notes that members with a path were seen. */
  private static final long SEEN_NANOS = 30_000_000_000L;

  private final ViewConfig config;
  private final MemberTable table;
  private final Connections connections;
  private final Demand demand;
  private final NodeMonitor monitor;
  private final TacticalOverlay overlay;
  private final TopologyManager topology;
  private final LongSupplier ownIncarnation;
  private final SlownessView slowness;
  private final ProtocolEffects effects;
  private final DialSelection dials;
  private final OwnRecord own;
  private final UpdateThrottle throttle;
  private final RecordExchange exchange;
  private final MemberReports reports;
  private final StrangerDials strangers;
  private final Growth discovered = new Growth();
  private final Growth joined = new Growth();

  /** Whether an update is pending. It runs when the rate limit allows it. */
  private boolean outdated = true;

  /** Whether the next tick must run an update to check timeouts. */
  private boolean waiting;

  private boolean large = true;
  private boolean incomplete;
  private long changesOfUntried;
  private MemberRecord.@Nullable Seniority seniority;

  private long nextTickNanos;
  private long seenNanos;
  private boolean growing = true;

  /** The same without waiting for slow neighbors, since relays must not pause for that long. */
  private boolean growingHere = true;

  private boolean hasStoppedGrowing;

  /** The number of nodes on the rings when neighbors were first selected; 0 before that. */
  private int firstSize;

  ActiveView(
      Now now,
      ViewConfig config,
      MemberTable table,
      Connections connections,
      Demand demand,
      DialSelection dials,
      NodeMonitor monitor,
      TacticalOverlay overlay,
      TopologyManager topology,
      MemberReports reports,
      LongSupplier ownIncarnation,
      SlownessView slowness,
      ProtocolEffects effects) {
    this.config = config;
    this.table = table;
    this.connections = connections;
    this.demand = demand;
    this.monitor = monitor;
    this.overlay = overlay;
    this.topology = topology;
    this.ownIncarnation = ownIncarnation;
    this.slowness = slowness;
    this.effects = effects;
    this.dials = dials;
    this.own = new OwnRecord(table.self());
    this.exchange = new RecordExchange(now, table, effects);
    this.reports = reports;
    this.throttle = new UpdateThrottle(now);
    this.nextTickNanos = now.nanos();
    this.seenNanos = now.nanos();
    this.strangers = new StrangerDials(dials);
  }

  @Override
  public boolean isGrowing() {
    return growingHere;
  }

  /** Returns whether this node knows of other nodes whose records it still expects. */
  boolean isIncomplete() {
    return incomplete;
  }

  /** Sends an empty offer, which starts this protocol on the other node, too. */
  void handleConnected(String node) {
    effects.send(node, new ViewMessage.Offer(LongList.EMPTY, LongList.EMPTY));
    strangers.slowDown();
    changed(node);
  }

  /** Schedules an update after a node has connected, disconnected or gone down. */
  void changed(String node) {
    outdated = true;
    Member member = table.get(node);
    if (member != null) {
      member.reported = false;
    }
  }

  /**
   * A path that the monitor has refused is offered again anyway, so a readmission needs nothing.
   */
  void handleRightsChanged() {
    table.others().stream()
        .map(Member::node)
        .filter(monitor.indirect()::ignores)
        .forEach(this::changed);
  }

  void handleMessage(Now now, String from, ViewMessage message) {
    switch (message) {
      case ViewMessage.Digest digest -> exchange.handleDigest(from, digest);
      case ViewMessage.Offer offer -> exchange.handleOffer(from, offer);
      case ViewMessage.Request request -> exchange.handleRequest(from, request);
      case ViewMessage.Records records ->
          records.records().forEach(record -> handleRecord(now, record));
      case ViewMessage.Close _ -> connections.handleClose(now, from);
      case ViewMessage.Keep _ -> connections.handleKeep(now, from);
    }
  }

  private void handleRecord(Now now, MemberRecord record) {
    if (record.node().equals(table.self().node())) {
      own.handleVersion(record.version());
      outdated = true;
    } else if (table.put(now, record)) {
      outdated = true;
      if (record.term() > 0) {
        // Nodes without a commander wait for this record.
        throttle.allowNow(now);
      }
    }
  }

  void handleLeave() {
    own.handleLeave();
    exchange.handleLeave();
  }

  @Override
  public boolean contains(String node) {
    return table.get(node) != null;
  }

  @Override
  public @Nullable Route routeTo(String node) {
    Member member = table.get(node);
    if (member == null || member.firstHop == null || member.firstHop == member) {
      return null;
    }
    return new Route(
        node,
        member.record.incarnation(),
        member.record.creation(),
        member.firstHop.node(),
        member.distance,
        0,
        member.sinceNanos);
  }

  @Override
  public @Nullable String hopTo(String node, String avoided, String alsoAvoided) {
    Member hop = table.firstHop(node, List.of(avoided, alsoAvoided));
    return hop == null ? null : hop.node();
  }

  @Override
  public void connect(Now now, String node) {
    Member member = demand.handleMessage(now, node) ? table.get(node) : null;
    if (member != null && member.unneeded) {
      member.unneeded = false;
      dials.handleNeeded(now, node);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    long untilTick = nextTickNanos - now.nanos();
    return Math.min(untilTick, isOutdated(now) ? untilUpdateNanos(now) : own.untilDueNanos(now));
  }

  private long untilUpdateNanos(Now now) {
    return own.hasOtherTerm(topology.seniority())
        ? 0
        : throttle.untilAllowedNanos(now, connections.hasLostLink());
  }

  private boolean isOutdated(Now now) {
    return outdated
        || own.untilDueNanos(now) <= 0
        || changesOfUntried != dials.changesOfUntried()
        || !Objects.equals(seniority, topology.seniority())
        || demand.includesAll() != needsAll()
        || connections.hasNewLink(now);
  }

  private boolean needsAll() {
    return (!large && !growing) || needsAllMembers();
  }

  /** Only the commander collects confirmations. The others adopt what it has retired. */
  private boolean needsAllMembers() {
    return demand.wantsAll()
        || overlay.awaitsManyAcks()
        || topology.votes()
        || (overlay.awaitsConfirmations() && topology.leads());
  }

  @Override
  public void advance(Now now) {
    if (now.nanos() - nextTickNanos >= 0) {
      tick(now);
    }
    // The monitor wakes this node when a link has been silent for too long.
    outdated = outdated || connections.hasObsoleteLink(now);
    if (isOutdated(now) && untilUpdateNanos(now) <= 0) {
      update(now);
    }
  }

  private void tick(Now now) {
    nextTickNanos = now.nanos() + TICK_NANOS;
    outdated |=
        demand.expire(now)
            || waiting
            || ownIncarnation.getAsLong() != table.self().record.incarnation();
    exchange.repair(now, slowness.patienceNanos());
    if (!growing) {
      strangers.dialOverdue(now);
    }
    connections.closeUnneeded(now);
    if (now.nanos() - seenNanos >= SEEN_NANOS) {
      seenNanos = now.nanos();
      monitor.indirect().handlePathsConfirmed(now);
    }
  }

  private void update(Now now) {
    table.removeLost(now);
    Rings rings = selectNeighbors(now);
    updatePaths(now);
    if (own.isPublished()) {
      exchange.update(connections.linked());
    }
    long patienceNanos = connections.patienceNanos();
    boolean reported = reports.update(now, table.others(), patienceNanos);

    int size = table.reachable().size();
    int lost = table.others().size() + 1 - size;
    long quietNanos = Math.min(discovered.update(now, rings.size()), joined.update(now, size));
    growing = quietNanos < Growth.QUIET_NANOS + patienceNanos;
    growingHere = quietNanos < Growth.QUIET_NANOS + slowness.patienceNanos();
    hasStoppedGrowing |= !growing;
    incomplete = growing && (rings.size() > size || lost > 0 || table.lacksRecords());
    waiting = growing || !demand.neighbors().equals(rings.neighbors()) || !reported || lost > 0;
    overlay.setTree(config.isLarge(size) ? tree(size) : null);
    throttle.handleUpdate(now, size, growing, slowness.patienceNanos());
  }

  /** Publishes the links of this node, and follows them to the other members. */
  private void updatePaths(Now now) {
    boolean linkFailed = connections.selectLinks(now, table);
    LongList neighbors = connections.neighbors();
    LongList bridges = connections.bridges();
    seniority = topology.seniority();

    // Delays the first record until it is complete, because each version goes to every member.
    boolean complete = seniority != null && neighbors.size() == demand.neighbors().size();
    boolean urgent = own.isPublished() ? linkFailed : complete;
    own.update(
        now,
        ownIncarnation.getAsLong(),
        seniority,
        neighbors,
        bridges,
        urgent,
        slowness.patienceNanos());
    // The rings change if members are lost or found.
    outdated = table.findPaths(now, neighbors, bridges, connections.doubted());
  }

  private ForwardingTree tree(int size) {
    return new ForwardingTree(table::treeNeighbors, Set.copyOf(connections.nodes()), size);
  }

  /**
   * Builds the rings. They include discovered nodes, so neighbors stay the same when these join.
   */
  private Rings rings(List<String> expected) {
    Rings rings = new Rings(table.self().id, config.rings());
    for (Member member : table.others()) {
      if (!member.lost) {
        rings.add(member.node(), member.id);
      }
    }
    for (String node : expected) {
      long id = NameHash.of(node);
      if (table.get(id) == null) {
        rings.add(node, id);
      }
    }
    return rings;
  }

  /** Returns whether there are neighbors, and none of them has failed. */
  private boolean areAllAlive(Set<String> neighbors, List<String> expected) {
    for (String node : neighbors) {
      Member member = table.get(node);
      if (member == null ? !expected.contains(node) : member.lost) {
        return false;
      }
    }
    return !neighbors.isEmpty();
  }

  /**
   * Selects the neighbors, and dials those that are not members yet. While the swarm grows, they
   * are replaced only if one fails.
   */
  private Rings selectNeighbors(Now now) {
    changesOfUntried = dials.changesOfUntried();
    List<String> untried = dials.untriedStrangers();
    Set<String> neighbors = demand.neighbors();
    List<String> expected = new ArrayList<>(untried);
    expected.addAll(connections.nodes());
    if (growing) {
      expected.addAll(dials.joiningStrangers());
    }
    Rings rings = rings(expected);
    large = config.isLarge(rings.size());
    // Lists of hosts and DNS report all nodes at once, unlike gossip.
    boolean foundAllAtOnce = rings.size() == firstSize;
    if (!growing || foundAllAtOnce) {
      neighbors = rings.neighbors();
    } else if (!areAllAlive(neighbors, expected)) {
      neighbors = hasStoppedGrowing ? rings.neighbors() : rings.successors(FIRST_RINGS);
    }
    firstSize = firstSize == 0 ? rings.size() : firstSize;
    demand.update(neighbors, needsAll());
    for (String node : untried) {
      if (demand.isNeighbor(node)) {
        dials.dialNeighbor(now, node);
      } else if (demand.includes(node)) {
        dials.dialDeferred(node);
      }
    }
    return rings;
  }
}
