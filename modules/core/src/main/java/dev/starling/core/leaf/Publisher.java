package dev.starling.core.leaf;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterEntry.State;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.MemberGap;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes the four rosters of a node that is no leaf. */
final class Publisher {
  /** Each change costs a packet to each leaf, and all of them may share one radio channel. */
  private static final MemberGap TO_LEAVES = new MemberGap(0, 200_000_000, 5_000_000_000L);

  private static final long BURST_NANOS = 5_000_000_000L;
  private static final long HELLO_NANOS = 1_000_000_000;

  private record OwnLeaf(long creation, LeafPace pace) {}

  private final String self;
  private final PeerView peers;

  private final Membership membership;
  private final Predicate<String> answers;

  /** Whether two processes of a name are listed as healthy. */
  private final Predicate<String> hasPair;

  /** Learns the name of each leaf for which {@link #isBaseOf} has become true. */
  private final Consumer<String> adopted;

  /** The nodes whose entries in {@link #own} may be outdated, and those in {@link #members}. */
  private final Set<String> outdatedOwn = new TreeSet<>();

  private final Set<String> outdatedMembers = new TreeSet<>();

  /** Whether the last slice has left some of these. */
  private boolean continuesOwn;

  private boolean continuesMembers;

  /** All members, for the leaves of this node. */
  private final SentRoster members;

  /** The members that are no leaves, for the restricted leaves of this node. */
  private final SentRoster ordinary;

  /** The leaves of this node, for its other neighbors. */
  private final SentRoster own;

  /** The leaves of other bases, for the neighbors that follow this node. */
  private final SentRoster foreign;

  /** The neighbors that get {@link #own} as soon as this node knows any leaf. */
  private final Set<String> uninformed = new LinkedHashSet<>();

  /** The leaves that have connected to this node, and have not been down since. */
  private final Map<String, OwnLeaf> ownLeaves = new HashMap<>();

  private @Nullable Long allowedNanos;

  /** When a member has connected with a new process, whose hello is due; otherwise null. */
  private @Nullable Long restartNanos;

  Publisher(
      String self,
      PeerView peers,
      Membership membership,
      Predicate<String> answers,
      Predicate<String> hasPair,
      Consumer<String> adopted,
      ProtocolEffects effects) {
    this.membership = membership;
    this.adopted = adopted;
    this.self = self;
    this.peers = peers;
    this.answers = answers;
    this.hasPair = hasPair;
    this.members = new SentRoster(effects, peers.slices());
    this.ordinary = new SentRoster(effects, peers.slices());
    this.own = new SentRoster(effects, peers.slices());
    this.foreign = new SentRoster(effects, peers.slices());
  }

  void addReader(String node) {
    if (peers.grantsOf(node) != null) {
      ordinary.addReader(node);
    } else if (peers.isLeaf(node)) {
      members.addReader(node);
    } else {
      uninformed.add(node);
    }
  }

  void addFollower(String node) {
    foreign.addPatientReader(node);
  }

  void handleDisconnected(String node) {
    uninformed.remove(node);
    List.of(members, ordinary, own, foreign).forEach(roster -> roster.removeReader(node));
  }

  void handleDown(Now now, String node, DownReason reason) {
    if (reason == DownReason.NEW_INCARNATION && restartNanos == null) {
      restartNanos = now.nanos();
    }
    ownLeaves.remove(node);
    List.of(members, ordinary, own, foreign).forEach(roster -> roster.handleDown(node, reason));
  }

  /** Returns whether this node is a base of that process, and so judges it by its own timers. */
  boolean isBaseOf(String node, long creation) {
    OwnLeaf leaf = ownLeaves.get(node);
    return leaf != null && leaf.creation() == creation;
  }

  /** Returns the entry of a leaf of this node that answers; otherwise null. */
  @Nullable RosterEntry healthyEntry(Now now, String node) {
    NodeHealth member =
        ownLeaves.containsKey(node) && answers.test(node) ? membership.health(now, node) : null;
    return member != null
            && member.status() == NodeStatus.HEALTHY
            && hasEntry(member)
            && isBaseOf(node, member.creation())
        ? entry(member, self, State.HEALTHY)
        : null;
  }

  /** The entries of a node may have changed. */
  void touch(String node) {
    outdatedOwn.add(node);
    outdatedMembers.add(node);
  }

  /** The pace of a leaf may have changed. */
  void touchOwn(String node) {
    outdatedOwn.add(node);
  }

  /** Returns whether {@link #publish} has slices left. */
  boolean isBusy() {
    return continuesOwn
        || continuesMembers
        || members.isBusy()
        || ordinary.isBusy()
        || own.isBusy()
        || foreign.isBusy();
  }

  /**
   * Sends a slice of what has changed.
   *
   * @param reports all that this node believes of the {@code visited} nodes
   */
  void publish(Now now, List<String> visited, List<Report> reports) {
    List.of(members, ordinary, own, foreign).forEach(SentRoster::advance);
    List<String> nodes = take(outdatedOwn);
    continuesOwn = !outdatedOwn.isEmpty();
    own.publish(nodes, ownEntries(live(now, nodes)));
    foreign.publish(
        visited,
        reports.stream().map(Report::entry).filter(entry -> entry.state() != State.GONE).toList());
    if (!ownLeaves.isEmpty() || !reports.isEmpty() || !foreign.nodes().isEmpty()) {
      uninformed.forEach(own::addPatientReader);
      uninformed.clear();
    }
    publishMembers(now);
  }

  private List<String> take(Set<String> outdated) {
    List<String> nodes = peers.slices().take(outdated);
    if (!membership.hasManyLeaves()) {
      nodes.addAll(outdated);
      outdated.clear();
    }
    return nodes;
  }

  private List<NodeHealth> live(Now now, List<String> nodes) {
    List<NodeHealth> live = new ArrayList<>();
    for (String node : nodes) {
      NodeHealth member = membership.health(now, node);
      if (member != null && hasEntry(member)) {
        live.add(member);
      }
    }
    return live;
  }

  private static boolean hasEntry(NodeHealth member) {
    return member.status() != NodeStatus.DOWN && member.incarnation().isPresent();
  }

  private void publishMembers(Now now) {
    if (!continuesMembers
        && restartNanos != null
        && now.nanos() - restartNanos < HELLO_NANOS
        && peers.isAnyoneJoining()) {
      return; // One entry can tell both the end and the start.
    }
    restartNanos = null;
    ordinary.publish(
        List.copyOf(ordinary.nodes()),
        peers.hasRestricted()
            ? membership.withoutLeaves(now).stream()
                .filter(member -> hasEntry(member) && peers.isOrdinary(member.node()))
                .map(member -> entry(member, "", State.HEALTHY))
                .toList()
            : List.of());
    long allowed = allowedNanos == null ? now.nanos() - BURST_NANOS : allowedNanos;
    boolean isAllowed = allowed - now.nanos() <= 0;
    if ((isAllowed || continuesMembers) && !members.isBusy()) {
      List<String> nodes = take(outdatedMembers);
      continuesMembers = !outdatedMembers.isEmpty();
      if (members.publish(
              nodes,
              live(now, nodes).stream().map(member -> entry(member, "", State.HEALTHY)).toList())
          && isAllowed) {
        allowedNanos = TO_LEAVES.nextNanos(now, allowed, BURST_NANOS, members.readers());
      }
    }
  }

  private List<RosterEntry> ownEntries(List<NodeHealth> live) {
    List<RosterEntry> entries = new ArrayList<>();
    for (NodeHealth member : live) {
      LeafPace pace = peers.leafPace(member.node());
      if (member.connected() && pace != null) {
        ownLeaves.put(member.node(), new OwnLeaf(member.creation(), pace));
        adopted.accept(member.node());
      }
      if (isBaseOf(member.node(), member.creation())) {
        entries.add(
            entry(member, self, answers.test(member.node()) ? State.HEALTHY : State.UNHEARD));
      }
    }
    return entries;
  }

  /**
   * Only {@link DistantTwins} needs to know that a crowded channel has stretched a pace. That
   * changes often, and each change would cost an entry.
   */
  private LeafPace listedPace(String node, LeafPace asked) {
    Pace used = hasPair.test(node) ? membership.pace(node) : null;
    if (used == null || used.intervalNanos() <= asked.pingInterval().toNanos()) {
      return asked;
    }
    long suspectNanos = used.intervalNanos() + used.unansweredAfterNanos();
    return new LeafPace(
            Duration.ofNanos(used.intervalNanos()),
            Duration.ofNanos(Math.min(suspectNanos, used.downAfterNanos())),
            Duration.ofNanos(used.downAfterNanos()),
            asked.syncInterval())
        .capped();
  }

  private RosterEntry entry(NodeHealth member, String base, State unlessSuspect) {
    OwnLeaf leaf = base.isEmpty() ? null : ownLeaves.get(member.node());
    return new RosterEntry(
        member.node(),
        member.creation(),
        member.incarnation().orElseThrow(),
        peers.isLeaf(member.node()),
        base,
        leaf == null ? null : listedPace(member.node(), leaf.pace()),
        member.status() == NodeStatus.SUSPECT ? State.SUSPECT : unlessSuspect,
        null);
  }
}
