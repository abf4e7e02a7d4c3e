package dev.starling.core.overlay;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Voters;
import dev.starling.core.message.Feature;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.ElectionView;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides which nodes are a majority for a write, see {@code Ack.MAJORITY}.
 *
 * <p>Without voters, the list of members is not the size of the swarm: it also has the instances
 * that crashed and were replaced. The size is the most members that were healthy at one time. A
 * partition does not lower it, and neither does a replacement raise it.
 */
public final class WriteMajority implements PeerListener, Majority {
  private final String self;
  private final Quorum quorum;
  private final Membership members;
  private final PeerView peers;
  private final Supplier<ElectionView> election;
  private final Predicate<Now> holdsLease;

  /** The healthy Starling members that have the right to write, and are no leaves. */
  private final Set<String> healthy = new HashSet<>();

  /** The same, including those that are suspect or down. */
  private final Set<String> listed = new HashSet<>();

  /** The size of the swarm without this node. */
  private int others;

  /** Whether a member that is no leaf has had {@code durableAcks}. */
  private boolean hasMetDurable;

  /**
   * Creates the rule of a node.
   *
   * @param holdsLease whether this node holds a lock or a shard
   */
  public WriteMajority(
      String self,
      Quorum quorum,
      Membership members,
      PeerView peers,
      Supplier<ElectionView> election,
      Predicate<Now> holdsLease) {
    this.self = self;
    this.quorum = quorum;
    this.members = members;
    this.peers = peers;
    this.election = election;
    this.holdsLease = holdsLease;
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.StatusChange change) {
      handleMember(now, change.node());
    } else if (event instanceof SwarmEvent.NodeDown down && down.reason() == DownReason.LEFT) {
      others -= listed.remove(down.node()) ? 1 : 0;
    } else if (event instanceof SwarmEvent.NodeForgotten forgotten) {
      listed.remove(forgotten.node());
    }
    others = Math.max(healthy.size(), Math.min(others, listed.size()));
  }

  @Override
  public void memberConnected(Now now, String node) {
    hasMetDurable |= peers.supports(node, Feature.DURABLE_ACKS) && !peers.isLeaf(node);
    handleMember(now, node);
  }

  /** The status, the kind or the rights of a member may have changed. */
  private void handleMember(Now now, String node) {
    NodeHealth member = members.health(now, node);
    healthy.remove(node);
    if (member == null) {
      return;
    }
    if (member.kind() != PeerKind.STARLING
        || peers.isLeaf(node)
        || !peers.rights().allows(node, Right.WRITE)) {
      listed.remove(node);
      return;
    }
    listed.add(node);
    if (member.status() == NodeStatus.HEALTHY) {
      healthy.add(node);
      others = Math.max(others, healthy.size());
    }
  }

  /**
   * {@inheritDoc}
   *
   * <p>A new process under the name of a voter counts as that voter, so that writes go on after a
   * lost majority. Not so for a holder: the real voters may run behind a partition, and choose the
   * next. If that process has got a seat of its own, the name has two seats, and counts once.
   */
  @Override
  public boolean isMajority(Now now, boolean withSelf, Predicate<String> has) {
    ElectionView elected = election.get();
    List<String> voters = voters(elected);
    if (voters.isEmpty()
        && elected.needsVoters(node -> node.equals(self) ? withSelf : has.test(node))) {
      return false; // The voters may be running behind a partition.
    }
    if (voters.isEmpty() && peers.isLeaf()) {
      // No holder asks a leaf for its data, and a leaf is never a swarm by itself.
      int least = holdsLease.test(now) ? others / 2 + 1 : 1;
      return count(listed, has) >= least && isReached(voters, withSelf, has);
    }
    Voters states = elected.voters();
    return isReached(voters, withSelf, has)
        && (isReached(voters, withSelf, node -> has.test(node) && !isMissing(states, node))
            || !(elected.leads() || holdsLease.test(now)));
  }

  private List<String> voters(ElectionView elected) {
    List<String> voters = elected.voterNames();
    // An observer may have no quorum, and a majority of the members need not have a voter or a
    // disk.
    return voters.isEmpty() && (hasMetDurable || elected.needsVoters(any -> true))
        ? elected.announcedVoterNames()
        : voters;
  }

  @Override
  public boolean counts(String member) {
    List<String> voters = voters(election.get());
    return voters.isEmpty() || voters.contains(member);
  }

  @Override
  public boolean isEveryMember(Now now, Predicate<String> has) {
    return members.withoutLeaves(now).stream()
        .allMatch(member ->
            member.kind() != PeerKind.STARLING
                || member.status() == NodeStatus.DOWN
                || peers.isLeaf(member.node())
                || has.test(member.node()));
  }

  private static boolean isMissing(Voters states, String node) {
    boolean seated = false;
    for (Voters.Voter seat : states.seats()) {
      if (seat.node().equals(node)) {
        if (seat.state() != Voters.Voter.State.MISSING) {
          return false;
        }
        seated = true;
      }
    }
    return seated;
  }

  private boolean isReached(List<String> voters, boolean withSelf, Predicate<String> has) {
    if (voters.isEmpty()) {
      return (withSelf ? 1 : 0) + count(listed, has)
          >= Math.max(quorum.size(), (others + 1) / 2 + 1);
    }
    int copies = 0;
    for (int seat = 0; seat < voters.size(); seat++) {
      String node = voters.get(seat);
      copies +=
          voters.indexOf(node) == seat && (node.equals(self) ? withSelf : has.test(node)) ? 1 : 0;
    }
    return 2 * copies > voters.size();
  }

  private static int count(Collection<String> nodes, Predicate<String> condition) {
    int count = 0;
    for (String node : nodes) {
      count += condition.test(node) ? 1 : 0;
    }
    return count;
  }
}
