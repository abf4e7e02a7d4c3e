package dev.starling.core.lifecycle;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.dial.Connector;
import dev.starling.core.message.CommsMessage.Neighbor;
import dev.starling.core.message.JoinMessage;
import dev.starling.core.message.MemberRecord.Seniority;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.session.Session;
import dev.starling.core.session.Sessions;
import dev.starling.core.topology.Participation;
import dev.starling.core.topology.TopologyManager;
import dev.starling.core.view.PartialView;
import dev.starling.core.view.ViewConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks one peer for the members when this node starts, and lists them on its word. Their own
 * answers, relays or records must keep them healthy afterwards.
 */
public final class Introductions implements PeerListener {
  /** An answer within this time shows a link that relays at once. */
  private static final long QUICK_NANOS = 100_000_000;

  /** An answer within this time shows a network that takes all handshakes at once. */
  private static final long WIDE_NANOS = 200_000_000;

  /** A slow link is measured for 5 s before it relays anything, and lists of links take longer. */
  private static final long SLOW_GRACE_NANOS = 15_000_000_000L;

  /** About how many round trips a dial and the first messages take. */
  private static final int DIAL_TRIPS = 6;

  private final String self;
  private final Sessions sessions;
  private final NodeMonitor monitor;
  private final Connector connector;
  private final PartialView view;
  private final TopologyManager topology;
  private final CommsManager comms;
  private final ProtocolEffects effects;

  /** A member that had ended when it was named goes down within this time. */
  private final long doubtNanos;

  /** The peer whose answer is on its way; otherwise null. */
  private @Nullable String asked;

  private long askedNanos;

  /** When the answer arrived; null before. */
  private @Nullable Long answeredNanos;

  /** The members that the answer has called healthy. */
  private List<String> healthy = List.of();

  /** The number of leaves that the answer has counted. */
  private long leaves;

  /** Creates the part of a node that has asked nobody yet. */
  public Introductions(
      String self,
      Duration downAfter,
      Sessions sessions,
      NodeMonitor monitor,
      Connector connector,
      PartialView view,
      TopologyManager topology,
      CommsManager comms,
      ProtocolEffects effects) {
    this.self = self;
    this.doubtNanos = 3 * downAfter.toNanos();
    this.sessions = sessions;
    this.monitor = monitor;
    this.connector = connector;
    this.view = view;
    this.topology = topology;
    this.comms = comms;
    this.effects = effects;
  }

  /** Asks a peer that served when it connected, unless one has been asked. */
  void askServingPeer(Now now) {
    ask(now, topology.participation(now)::wasServing);
  }

  /**
   * Asks any peer, unless one has been asked. Its state may be behind its data. Nodes that form a
   * large swarm together have their records for that.
   */
  void askAnyPeer(Now now) {
    Participation own = topology.participation(now);
    askServingPeer(now);
    ask(now, node -> !sessions.isLeaf(node) && (!view.isActive() || own.stageOf(node) == null));
  }

  private void ask(Now now, Predicate<String> isSuitable) {
    if (asked != null || answeredNanos != null) {
      return;
    }
    for (Session session : sessions.unrestricted()) {
      String node = session.node();
      if (session.isGreeted()
          && isSuitable.test(node)
          && sessions.protocolOf(node) >= JoinMessage.SINCE_PROTOCOL
          && session.mayVouch()) {
        asked = node;
        askedNanos = now.nanos();
        effects.send(node, new JoinMessage.Ask());
        return;
      }
    }
  }

  /** Returns the peer whose answer is on its way; otherwise null. */
  @Nullable String asked() {
    return asked;
  }

  /** Returns the members that the answer has called healthy; none before the answer. */
  List<String> healthy() {
    return healthy;
  }

  /** Returns whether rosters have brought fewer leaves so far than the answer has counted. */
  boolean lacksLeaves() {
    return answeredNanos != null && monitor.places().healthyLeaves() < leaves;
  }

  /** Returns how long a dial takes on a path like that of the answer; 0 without an answer. */
  long dialNanos() {
    return answeredNanos == null ? 0 : DIAL_TRIPS * (answeredNanos - askedNanos);
  }

  private boolean isQuick() {
    return dialNanos() < DIAL_TRIPS * QUICK_NANOS;
  }

  /** This node has met an older swarm, whose members it has yet to ask for. */
  void forgetAnswer() {
    answeredNanos = null;
    healthy = List.of();
  }

  /** A message of a connected member. */
  public void handleMessage(Now now, String from, JoinMessage message) {
    switch (message) {
      case JoinMessage.Ask _ -> answer(now, from);
      case JoinMessage.Members answer -> {
        if (from.equals(asked)) {
          leaves = answer.leaves();
          handleAnswer(now, from, answer.members());
        }
      }
    }
  }

  private void answer(Now now, String to) {
    Participation own = topology.participation(now);
    List<JoinMessage.Member> members =
        monitor.members().withoutLeaves(now).stream()
            .filter(each -> !each.node().equals(to) && !own.isLeaving(each.node()) && runs(each))
            .limit(JoinMessage.MAX_MEMBERS)
            .map(this::describe)
            .toList();
    effects.send(to, new JoinMessage.Members(members, monitor.places().healthyLeaves()));
  }

  /** A suspect that is only hearsay is left out, or one start after another could pass it on. */
  private boolean runs(NodeHealth member) {
    return member.status() == NodeStatus.HEALTHY
        || (member.status() == NodeStatus.SUSPECT && !topology.isHearsay(member.node()));
  }

  private JoinMessage.Member describe(NodeHealth member) {
    Seniority seniority = topology.seniorityOf(member.node());
    return new JoinMessage.Member(
        member.node(),
        member.creation(),
        member.kind() == PeerKind.BEAM ? 0 : member.incarnation().orElse(0),
        member.status() == NodeStatus.SUSPECT,
        seniority == null ? 0 : seniority.birth(),
        seniority == null ? Role.OBSERVER : seniority.role());
  }

  private void handleAnswer(Now now, String from, List<JoinMessage.Member> members) {
    asked = null;
    answeredNanos = now.nanos();
    healthy =
        members.stream().filter(each -> !each.suspect()).map(JoinMessage.Member::node).toList();
    long graceNanos = isQuick() ? 0 : SLOW_GRACE_NANOS;
    List<String> others = new ArrayList<>();
    List<Neighbor> relayed = new ArrayList<>();
    for (JoinMessage.Member member : members) {
      String node = member.node();
      if (node.equals(self) || sessions.isConnected(node)) {
        continue;
      }
      // No other node can reach a BEAM node for this one, so only its own answer lists it.
      if (!member.isBeam() && monitor.indirect().handleIntroduced(now, member, from, graceNanos)) {
        topology.handleIntroduced(member);
        if (!member.suspect()) {
          relayed.add(new Neighbor(node, member.incarnation(), member.creation(), 0, null));
        }
      }
      others.add(node);
    }
    if (view.isActive()) {
      return;
    }
    if (members.size() < ViewConfig.DEFAULT.maxFullMesh()) {
      comms.handleIntroduced(now, from, relayed);
      dial(now, others);
    } else {
      others.forEach(node -> connector.handleReachable(now, node));
    }
  }

  /** Many handshakes at once would jam a radio before this node knows that it must take turns. */
  private void dial(Now now, List<String> nodes) {
    int added = 0;
    for (String node : nodes) {
      boolean isPlanned = connector.isCandidate(node);
      connector.handleReachable(now, node);
      if (dialNanos() < DIAL_TRIPS * WIDE_NANOS) {
        connector.selection().delayFirstDial(now, node, 0);
      } else if (!isPlanned) {
        connector.selection().delayFirstDial(now, node, added++ / 2 * dialNanos());
      }
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    if (node.equals(asked)) {
      asked = null;
    }
  }

  /** A process that this node has never met must not count as missing. This one may replace it. */
  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeDown down
        && topology.isHearsay(down.node())
        && answeredNanos != null
        && now.nanos() - answeredNanos < doubtNanos) {
      monitor.forgetDown(now, down.node());
    }
  }
}
