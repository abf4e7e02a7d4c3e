package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.message.Profile;
import dev.starling.core.port.Now;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks and performs the requests of an operator, against the state of the last decision. */
public final class VoterAdmin {
  private final Electorate electorate;
  private final Election election;
  private final ElectionStatus status;
  private final @Nullable Commander commander;

  VoterAdmin(
      Electorate electorate,
      Election election,
      ElectionStatus status,
      @Nullable Commander commander) {
    this.electorate = electorate;
    this.election = election;
    this.status = status;
    this.commander = commander;
  }

  /**
   * Asks the commander to keep another number of voters.
   *
   * @param outcome receives null once this node knows the number, or why the request has failed
   * @throws IllegalArgumentException if the number is out of range
   * @throws IllegalStateException if the swarm has no voters, or no majority of them
   */
  public void resize(Now now, int wanted, Consumer<@Nullable String> outcome) {
    if (wanted < 1 || wanted > Quorum.MAX_SEATS) {
      throw new IllegalArgumentException(
          "voters: " + wanted + " is not usable; accepted: 1 to " + Quorum.MAX_SEATS);
    }
    QuorumElection seated = seated();
    if (electorate.voters() == null || (commander == null && status.lacksMajority())) {
      throw new IllegalStateException("only a commander changes the voters: " + why());
    }
    seated.resize(now, wanted, outcome);
  }

  /**
   * Makes this node the only voter of a new set.
   *
   * @throws IllegalStateException if the swarm does not need that, or this node may not command
   */
  public void reset(Now now) {
    QuorumElection seated = seated();
    if (commander != null) {
      throw new IllegalStateException(
          commander.node() + " commands, and replaces missing voters by itself; nothing was reset");
    }
    if (electorate.voters() != null && !status.lacksMajority()) {
      throw new IllegalStateException(
          "a majority of the voters can be reached, and elects by itself; nothing was reset");
    }
    if (!electorate.selfVotes() || electorate.isLeaving()) {
      throw new IllegalStateException(
          "this node is an observer or is leaving; reset the voters on another one");
    }
    seated.reset(now);
  }

  private QuorumElection seated() {
    if (electorate.mode != Profile.Mode.SEATS) {
      throw new IllegalStateException(
          "this node has no voters, since it is configured with "
              + electorate.profile().setting()
              + "; start all nodes with --voters, or Quorum.majorityOf, of 2 or more");
    }
    return (QuorumElection) election;
  }

  /**
   * Throws an {@link IllegalStateException} if an assignment could not have its effect.
   *
   * @param peer the state of that node; null for this node itself
   */
  void checkPromotion(String node, @Nullable PeerState peer, Role role) {
    if (role == Role.COMMANDER) {
      if (commander == null && status.lacksMajority()) {
        throw new IllegalStateException(node + " cannot be elected: " + why());
      }
      if (peer == null
          ? electorate.isLeaving()
          : peer.isLeaving() || !electorate.peers.isLive(peer)) {
        throw new IllegalStateException(node + " cannot command: it is down or leaving");
      }
      if (peer != null && electorate.voters() != null && !electorate.electsAlike(peer)) {
        throw new IllegalStateException(node + " cannot command: it is not configured with voters");
      }
    } else if (role == Role.WINGMATE && commander != null && commander.node().equals(node)) {
      boolean replaceable =
          (peer != null && electorate.selfVotes())
              || electorate.peers.live().stream()
                  .anyMatch(p -> !p.equals(peer) && electorate.isVoter(p) && !p.isLeaving());
      if (!replaceable) {
        throw new IllegalStateException(
            node + " stays the commander: no other node could take over");
      }
    }
  }

  private String why() {
    String why = status.voters().whyNoCommander();
    return why.isEmpty() ? "the commander is a node without voters" : why;
  }
}
