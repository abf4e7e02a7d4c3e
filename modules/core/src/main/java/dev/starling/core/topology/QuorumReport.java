package dev.starling.core.topology;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Voters;
import dev.starling.core.dial.Refusal;
import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteRule;
import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the voters that this node can reach, and explains what it and the swarm wait for. */
final class QuorumReport {
  /** A vacancy that lasts for this many leases is a problem, even with enough voters. */
  private static final int LASTING_LEASES = 3;

  private final Electorate electorate;
  private final Contacts contacts;
  private final SilentNodes silent;
  private final VoteRecovery recovery;
  private final Vacancy vacancy;

  /** Whether this node has won or followed a term since its start. */
  private boolean hasKnownCommander;

  /** Whether this node has been able to vote or to take over a vote since its start. */
  private boolean able;

  /** Whether this node has had a commander and reached a majority at once since its start. */
  private boolean hadMajority;

  private String lastDenial = "";
  private @Nullable String refusal;

  QuorumReport(
      Electorate electorate,
      Contacts contacts,
      SilentNodes silent,
      VoteRecovery recovery,
      Vacancy vacancy) {
    this.electorate = electorate;
    this.contacts = contacts;
    this.silent = silent;
    this.recovery = recovery;
    this.vacancy = vacancy;
  }

  /**
   * This node commands, or has a request of a commander.
   *
   * @param counted whether the commander needs nothing more from this node
   */
  void handleCommander(boolean counted) {
    hasKnownCommander = true;
    able |= counted && !recovery.isRunning();
    lastDenial = "";
  }

  void handleDenied(String node, VoteRule rule) {
    lastDenial = "; " + node + " has denied its vote, because " + rule.text();
  }

  ElectionStatus status(Now now, boolean commanded) {
    VoterSet set = electorate.voters();
    Quorum quorum =
        set == null ? electorate.config.quorum() : new Quorum(set.majority(), set.seats().size());
    List<Voters.Voter> seats = set == null ? List.of() : seats(set);
    int present =
        set == null ? electorate.openVoters(electorate.peers.reachable()) : present(seats);
    // Nodes that wait for silent ones are ready like a single one, or the next might never start.
    boolean met = present >= quorum.size() && (commanded || silent.objection() == null);
    hadMajority |= commanded && met;
    boolean longVacant =
        vacancy.lengthNanos(now) > LASTING_LEASES * Math.max(electorate.leaseNanos, 5_000_000_000L);
    // An observer may be the node of "starling doctor", which ends before a vacancy has lasted.
    boolean mayBeGone = hadMajority || longVacant || !electorate.selfVotes();
    boolean joins = electorate.config.joinOnly() && !hasKnownCommander && !commanded;
    refusal = joins ? findRefusal(set, quorum) : null;
    String why =
        commanded && met
            ? ""
            : Objects.requireNonNullElseGet(refusal, () -> why(quorum, present, seats, mayBeGone));

    // Discovery may list only ready nodes, so the first ones of a swarm are ready without others.
    boolean first = !hasKnownCommander && isAmongFirst(set);
    boolean started = electorate.search.isOver() && recovery.hasWaited(now);
    able |= first && !met && started;
    String unready = able && (met || first) ? null : why;
    if (unready != null && unready.isEmpty()) {
      unready = recovery.isRunning() ? justStarted() : "the commander does not have its vote yet";
    }

    boolean lasts = met ? longVacant : started || hasKnownCommander;
    String problem = !commanded && lasts && !electorate.isLeaving() ? why : null;
    int wanted = set == null ? quorum.seats() : set.wanted();
    return new ElectionStatus(
        quorum,
        present,
        isSafe(set),
        new Voters(wanted, seats, set == null ? 0 : set.version(), commanded ? "" : why),
        unready,
        problem,
        problem != null && hadMajority && !met);
  }

  /** See {@link Election#refusal}. */
  @Nullable String refusal() {
    return refusal;
  }

  /**
   * Returns why so many voters refuse this node that the rest are no majority; otherwise null.
   * Without a set, a safe quorum is more than half of all, and the listed hosts stand for the
   * voters.
   */
  private @Nullable String findRefusal(@Nullable VoterSet set, Quorum quorum) {
    List<Refusal> refusals =
        contacts.refusals().stream()
            .filter(each -> set == null ? each.configured() : set.names().contains(each.node()))
            .toList();
    int tolerated = set == null ? quorum.size() - 1 : set.seats().size() - set.majority();
    if (refusals.size() <= tolerated) {
      return null;
    }
    return ("this node is join-only, and so many voters refuse it that the rest are no majority: %s."
            + " Correct its cookie, swarm name, certificates or rights. If all nodes are to change"
            + " them without an overlap, restart all together")
        .formatted(
            refusals.stream()
                .map(each -> each.node() + " (" + each.reason() + ")")
                .collect(Collectors.joining(", ")));
  }

  /** Returns whether this node starts a new swarm, or restarts one from its data directory. */
  private boolean isAmongFirst(@Nullable VoterSet set) {
    Vote recovered = electorate.voter.recovered;
    if (set != null) {
      return recovered.voters() != null;
    }
    return !electorate.config.joinOnly() || (!electorate.usesSeats() && recovered.term() > 0);
  }

  private List<Voters.Voter> seats(VoterSet set) {
    Set<Long> reached = new HashSet<>(Set.of(electorate.voter.id()));
    electorate.peers.reachable().forEach(peer -> reached.add(peer.voter()));
    return set.seats().stream()
        .sorted(Comparator.comparing(VoterSet.Seat::node))
        .map(seat ->
            new Voters.Voter(
                seat.node(),
                reached.contains(seat.voter())
                    ? Voters.Voter.State.PRESENT
                    : Voters.Voter.State.MISSING))
        .toList();
  }

  private static int present(List<Voters.Voter> seats) {
    return (int) seats.stream().filter(seat -> seat.state() == Voters.Voter.State.PRESENT).count();
  }

  private boolean isSafe(@Nullable VoterSet set) {
    if (set == null) {
      return electorate.config.quorum().isSafe(electorate.openVoters(electorate.peers.all()));
    }
    return electorate.peers.reachable().stream()
        .filter(peer -> peer.ownCommand() != null)
        .map(PeerState::voters)
        .allMatch(theirs -> theirs != null && theirs.id() == set.id());
  }

  /**
   * Returns why this node has no commander or no majority.
   *
   * @param mayBeGone false while this node may still be connecting to the missing voters
   */
  private String why(Quorum quorum, int present, List<Voters.Voter> seats, boolean mayBeGone) {
    String count =
        "this node sees %s of the %s voters that a commander needs"
            .formatted(present, quorum.size());
    if (present < quorum.size() && !seats.isEmpty()) {
      return count
          + "; missing: "
          + String.join(", ", new Voters(0, seats, 0, "").missing())
          + (mayBeGone
              ? ". Restore the network, or start them with their data directories. If they are"
                  + " gone for good, run \"starling voters reset\" on one node. "
                  + VoterAdmin.RESET_LOSES
              : ". This node is still trying to reach them");
    }
    if (electorate.config.joinOnly() && !hasKnownCommander && isFounding(seats)) {
      return "this node has found no swarm, and may not found one (join-only); check discovery"
          + " and the swarm name. Only the first nodes of a new swarm start without that option";
    }
    if (present < quorum.size()) {
      return count + "; start more nodes, or check that discovery finds them";
    }
    String objection = silent.objection();
    if (objection != null) {
      return objection;
    }
    List<String> failing = votersWithFailingDisks();
    if (present - failing.size() < quorum.size()) {
      return "a commander needs %s voters, and the disk of %s cannot store a vote; free space there, or repair it"
          .formatted(quorum.size(), String.join(", ", failing));
    }
    return recovery.isRunning()
        ? justStarted()
        : "the voters are electing a commander" + lastDenial;
  }

  private List<String> votersWithFailingDisks() {
    List<String> nodes = new ArrayList<>();
    if (electorate.notes.diskFails()
        && (electorate.voters() == null ? electorate.selfVotes() : electorate.hasSeat())) {
      nodes.add(electorate.self);
    }
    for (PeerState peer : electorate.peers.reachable()) {
      if (peer.notes().diskFails()
          && (electorate.voters() == null ? electorate.isVoter(peer) : electorate.isSeated(peer))) {
        nodes.add(peer.node);
      }
    }
    return nodes;
  }

  private boolean isFounding(List<Voters.Voter> seats) {
    return seats.isEmpty() && recovery.isRunning();
  }

  private String justStarted() {
    if (recovery.awaitsAnswers()) {
      return "this node has no stored vote, and the missing voters may know votes that it"
          + " has lost. Restore the network, or start them. A node that was added before the cut"
          + " also votes once they are down";
    }
    return "this node has just started, and waits before it votes";
  }
}
