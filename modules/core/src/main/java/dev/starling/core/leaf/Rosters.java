package dev.starling.core.leaf;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Route;
import dev.starling.core.dial.Connector;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterEntry.State;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.monitor.ListedHealth;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.MemberGap;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.Problems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rosters of the neighbors to the members and routes of this node, and has its own
 * published. In a swarm without leaves it does nothing. Not thread-safe.
 */
public final class Rosters implements Protocol {
  private static final MemberGap ROUNDS = new MemberGap(5_000_000, 200_000, 825_000_000);
  private static final long BURST_NANOS = 100_000_000;

  /** Paths change without an event. A leaf has none but its own links, and looks less often. */
  private static final long LOOK_NANOS = 1_000_000_000;

  private static final long LEAF_LOOK_NANOS = 5 * LOOK_NANOS;

  private final PeerView peers;
  private final KnownLeaves leaves;
  private final NodeMonitor monitor;
  private final Connector connector;
  private final CommsManager comms;
  private final ProtocolEffects effects;
  private final ReceivedRosters received;
  private final Publisher publisher;
  private final Visits visits;
  private final DistantTwins twins;
  private final SuspendedLeaves suspended;
  private final Set<String> followed = new HashSet<>();

  /** The creation of each member that has said in its hello that it is no leaf. */
  private final Map<String, Long> ordinary = new HashMap<>();

  /** The members whose health the rosters decide. */
  private final Set<String> reported = new HashSet<>();

  /** When the next round is due; null until a leaf is known to exist. */
  private @Nullable Long dueNanos;

  private long allowedNanos;

  /** Whether slices are left of a round, or of sending. */
  private boolean isBusy;

  /** What a round in the current input has found; null if there was none. */
  private @Nullable List<Report> unpublished;

  /** The nodes that it has visited. */
  private final List<String> visited = new ArrayList<>();

  /** Creates the rosters of a node that starts. */
  public Rosters(
      String self,
      PeerView peers,
      KnownLeaves leaves,
      NodeMonitor monitor,
      Connector connector,
      CommsManager comms,
      Problems problems,
      ProtocolEffects effects) {
    this.peers = peers;
    this.leaves = leaves;
    this.monitor = monitor;
    this.connector = connector;
    this.comms = comms;
    this.effects = effects;
    this.twins = new DistantTwins(problems);
    this.received = new ReceivedRosters(self, this::answers, comms::routeTo);

    this.visits = new Visits(received.nodes(), peers.slices());
    this.suspended = new SuspendedLeaves(peers, visits, problems);
    this.publisher =
        new Publisher(
            self, peers, monitor.members(), this::answers, twins::hasPair, visits::add, effects);
    monitor.watch(this::touch);
    leaves.watch(node -> {
      monitor.handleLeafChanged(node);
      comms.handleLeafChanged(node);
    });
  }

  /** The next round looks at a node. */
  private void touch(String node) {
    if (dueNanos != null) {
      visits.add(node);
      if (!peers.isLeaf()) {
        publisher.touch(node);
        if (!leaves.contains(node) && !peers.isConnected(node)) {
          changed(); // It may be a base, whose leaves count as soon as there is a path to it.
        }
      }
    }
  }

  @Override
  public void handleConnected(Now now, ConnectedPeer peer) {
    touch(peer.node());
  }

  /** Returns the nodes that are known to be leaves, including this one. Immutable. */
  public Set<String> leaves() {
    return leaves.names();
  }

  private boolean answers(String node) {
    return monitor.members().isReachable(node) && !monitor.members().isUnanswered(node);
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (!peers.isLeaf(greeting.node())) {
      ordinary.put(greeting.node(), greeting.peer().creation());
    }
    if (peers.isLeaf()) {
      return;
    }
    if (peers.isLeaf(greeting.node())) {
      // The roster precedes the shared data, so a leaf that is ready knows the members.
      hurry(now);
    }
    publisher.addReader(greeting.node());
    isBusy |= publisher.isBusy();
    changed();
  }

  /** A message of a connected member. */
  public void handleMessage(Now now, String from, RosterMessage message) {
    if (peers.isLeaf(from) || !peers.isGreeted(from)) {
      return;
    }
    if (message instanceof RosterMessage.Changes changes) {
      received.handleChanges(
          now, from, changes.entries().stream().filter(this::isForThisNode).toList());
      changes.entries().forEach(entry -> visits.add(entry.node()));
      hurry(now);
    } else if (!peers.isLeaf()) {
      publisher.addFollower(from);
      isBusy |= publisher.isBusy();
    }
  }

  private boolean isForThisNode(RosterEntry entry) {
    return peers.isLeaf() ? entry.base().isEmpty() : entry.leaf() && !entry.base().isEmpty();
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    received.handleDisconnected(node);
    publisher.handleDisconnected(node);
    followed.remove(node);
    touch(node);
    changed();
  }

  @Override
  public void handleForgotten(String node) {
    ordinary.remove(node);
  }

  @Override
  public void handleRightsChanged() {
    if (dueNanos != null && suspended.mayHaveChanged()) {
      visits.addAll();
      changed();
    }
  }

  @Override
  public void handleContact(Now now, String node, Contact contact) {
    changed();
  }

  @Override
  public void handleReachabilityChanged(Now now, String node) {
    changed();
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (dueNanos == null) {
      return;
    }
    changed();
    if (event instanceof SwarmEvent.StatusChange change) {
      NodeHealth member = monitor.members().health(now, change.node());
      if (member != null) {
        leaves.handleProcess(member.node(), member.creation());
      }
    } else if (event instanceof SwarmEvent.NodeUp up && peers.isLeaf()) {
      connector.handleHeard(now, up.node()); // It may be a base that is back.
    } else if (event instanceof SwarmEvent.NodeDown down && !peers.isLeaf()) {
      publisher.handleDown(now, down.node(), down.reason());
      touch(down.node());
    }
  }

  private void changed() {
    if (dueNanos != null) {
      dueNanos = allowedNanos;
    }
  }

  /** Runs a round now, or as soon as the rate allows. */
  private void hurry(Now now) {
    if (dueNanos == null) {
      allowedNanos = now.nanos() - BURST_NANOS;
      dueNanos = allowedNanos;
      monitor.members().names().forEach(this::touch);
    }
    dueNanos = allowedNanos;
    if (!isBusy) {
      advance(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return dueNanos == null ? Long.MAX_VALUE : isBusy ? 0 : Math.max(0, dueNanos - now.nanos());
  }

  @Override
  public void advance(Now now) {
    if (dueNanos == null || untilNextNanos(now) > 0) {
      return;
    }
    if (dueNanos - now.nanos() <= 0 && !visits.isBusy()) {
      visits.beginRound(now);
      visitSlice(now);
      if (!peers.isLeaf()) {
        follow(monitor.members().withoutLeaves(now));
      }
      allowedNanos = ROUNDS.nextNanos(now, allowedNanos, BURST_NANOS, monitor.members().size());
      dueNanos = now.nanos() + (peers.isLeaf() ? LEAF_LOOK_NANOS : LOOK_NANOS);
    } else {
      visitSlice(now);
    }
    isBusy = visits.isBusy();
  }

  private void visitSlice(Now now) {
    if (received.updatePaths()) {
      visits.addAll();
    }
    List<String> nodes = visits.nextSlice();
    List<Report> reports = received.takeReports(nodes);
    suspended.removeFrom(now, nodes, reports);
    List<String> doubted = new ArrayList<>();
    reports.removeIf(report ->
        !peers.isLeaf()
            && isAboutOrdinaryMember(now, report.entry())
            && doubted.add(report.entry().node()));
    apply(now, nodes, reports);
    doubted.forEach(node -> visits.addLater(now, node, 0));
    if (!peers.isLeaf()) {
      findTwins(now, nodes, reports);
      if (unpublished != null) {
        unpublished.stream()
            .filter(each -> !nodes.contains(each.entry().node()))
            .forEach(reports::add);
      }
      visited.addAll(nodes);
      unpublished = reports;
    }
  }

  private void findTwins(Now now, List<String> nodes, List<Report> reports) {
    Map<String, List<RosterEntry>> healthy = new HashMap<>();
    for (Report report : reports) {
      if (report.entry().state() == State.HEALTHY) {
        healthy
            .computeIfAbsent(report.entry().node(), none -> new ArrayList<>(2))
            .add(report.entry());
      }
    }
    for (String node : nodes) {
      List<RosterEntry> entries = healthy.getOrDefault(node, List.of());
      RosterEntry own = entries.isEmpty() ? null : publisher.healthyEntry(now, node);
      if (own != null) {
        entries.add(own);
      }
      if (twins.update(now, node, entries)) {
        visits.addLater(now, node, 0);
        publisher.touchOwn(node);
      }
    }
  }

  /** Only now has the publisher been told why members have gone down in this input. */
  @Override
  public void settle(Now now) {
    if (unpublished != null) {
      publisher.publish(now, visited, unpublished);
      visited.clear();
      isBusy |= publisher.isBusy();
      unpublished = null;
    }
  }

  /** A hello or a path in a partial view proves that a process is no leaf. */
  private boolean isAboutOrdinaryMember(Now now, RosterEntry entry) {
    String node = entry.node();
    NodeHealth member = leaves.contains(node) ? null : monitor.members().health(now, node);
    if (member == null) {
      return false;
    }

    return entry.state() == State.GONE
        || Objects.equals(ordinary.get(node), entry.creation())
        || (member.status() == NodeStatus.HEALTHY && connector.selection().isUnneeded(node));
  }

  private void apply(Now now, List<String> nodes, List<Report> reports) {
    Map<String, Report> best = new LinkedHashMap<>();
    reports.forEach(report ->
        best.merge(report.entry().node(), report, BinaryOperator.minBy(Report.BEST_FIRST)));
    List<String> before = new ArrayList<>();
    for (String node : nodes) {
      if (reported.remove(node)) {
        before.add(node);
      }
    }
    Map<String, Route> routes = new LinkedHashMap<>();
    best.forEach((node, report) -> {
      if (report.entry().state() != State.GONE && list(now, report)) {
        reported.add(node);
      }
      if (report.entry().state() == State.HEALTHY
          && monitor.members().hasProcess(node, report.entry().creation())) {
        routes.put(node, report.route());
      }
    });
    before.stream()
        .filter(node -> !reported.contains(node))
        .forEach(node -> monitor.indirect().handlePathLost(now, node));
    reports.forEach(report -> endIfDown(now, report.entry()));
    comms.setRosterRoutes(now, nodes, routes);
  }

  /** Lets a report decide the health of its node. Returns false if this node knows better. */
  private boolean list(Now now, Report report) {
    RosterEntry entry = report.entry();
    boolean judgesItself =
        peers.isLeaf()
            ? peers.isConnected(entry.node())
            : entry.state() != State.HEALTHY && publisher.isBaseOf(entry.node(), entry.creation());
    if (judgesItself) {
      return false;
    }
    ListedHealth listed = monitor.indirect().listed();
    if (!listed.handleEntry(
        now, entry, report.via(), report.receivedNanos(), report.listedNanos())) {
      // The news that contradict it lose their weight with time, and a full list may get room.
      visits.addLater(now, entry.node(), 0);
      return false;
    }
    if (entry.state() == State.HEALTHY) {
      visits.addLater(now, entry.node(), listed.untilRenewalNanos(now, entry.node()));
    }
    if (!peers.isConnected(entry.node())) {
      leaves.set(entry.node(), entry.creation(), entry.leaf());
      connector.dropIfLeaf(now, entry.node());
    }
    return true;
  }

  private void endIfDown(Now now, RosterEntry entry) {
    String node = entry.node();
    DownReason reason = entry.reason();
    if (reason == null
        || peers.isConnected(node)
        || !monitor.members().hasProcess(node, entry.creation())) {
      return;
    }
    if (reason == DownReason.LEFT) {
      monitor.handleLeft(now, node);
      connector.handleLeft(now, node);
    } else if (!reported.contains(node) && !publisher.isBaseOf(node, entry.creation())) {
      monitor.handleConfirmedDown(now, node, reason);
    }
  }

  /** Any member behind a relay may be a base. */
  private void follow(List<NodeHealth> listed) {
    for (NodeHealth member : listed) {
      String node = member.node();
      Route route = leaves.contains(node) || answers(node) ? null : comms.routeTo(node);
      if (route != null && received.has(route.via()) && followed.add(route.via())) {
        effects.send(route.via(), new RosterMessage.Follow());
      }
    }
  }
}
