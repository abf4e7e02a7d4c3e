package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.api.Voters;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Profile;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a leaf in any kind of election: it follows the commander that its bases name, and
 * takes the voters and the lease from them. It needs no renewals, so an idle link carries none.
 */
final class LeafElection implements Election {
  private static final String NO_BASE =
      "this leaf reaches none of its bases; its other problems say why. If it has none,"
          + " check that it was given a base: an ordinary node with the right write, lead or send";

  /** How long a restricted leaf may take to change its base before that is a problem. */
  private static final long CHANGE_NANOS = 10_000_000_000L;

  private final Electorate electorate;
  private final PeerStates peers;
  private final PeerView sessions;

  /** From when on the lack of a base is reported; null while none is missed. */
  private @Nullable Long reportNanos;

  LeafElection(Electorate electorate, PeerView sessions) {
    this.sessions = sessions;
    this.electorate = electorate;
    this.peers = electorate.peers;
  }

  @Override
  public LeaderView advance(Now now) {
    List<PeerState> bases = onlyBases(peers.reachable());
    if (bases.isEmpty() && !hasLease()) {
      bases = onlyBases(peers.live()); // Without a lease, a commander lasts until it is down.
    }
    PeerState best =
        bases.stream()
            .max(
                Comparator.comparing(
                        this::tokenOf, Comparator.nullsFirst(Comparator.naturalOrder()))
                    .thenComparing(base -> base.ownCommand() != null)
                    .thenComparing(electorate::isVoter))
            .orElse(null);
    if (best == null) {
      return LeaderView.NOBODY;
    }
    electorate.adopt(best.state.profile());
    return new LeaderView(commanderOf(best), PeerStates.pathThrough(best));
  }

  private List<PeerState> onlyBases(List<PeerState> copy) {
    copy.removeIf(peer -> !sessions.mayBeBase(peer.node));
    return copy;
  }

  private @Nullable Commander commanderOf(PeerState base) {
    Commander own = base.ownCommand();
    return own == null ? peers.reportedBy(base) : own;
  }

  private @Nullable Token tokenOf(PeerState base) {
    Commander commander = commanderOf(base);
    return commander == null ? null : commander.token();
  }

  @Override
  public ElectionStatus status(Now now, boolean commanded) {
    List<PeerState> bases = onlyBases(peers.reachable());
    Quorum quorum = electorate.quorum();
    VoterSet set = electorate.voters();
    String why =
        commanded
            ? ""
            : bases.isEmpty()
                ? NO_BASE
                : "the bases of this leaf know none; their problems say why";
    Voters voters =
        set == null
            ? new Voters(0, List.of(), 0, why)
            : new Voters(
                set.wanted(), set.seats().stream().map(this::voter).toList(), set.version(), why);
    // Without seats, a leaf cannot tell which of the members behind its bases vote.
    int present =
        set == null
            ? Math.max(
                (int) bases.stream().filter(electorate::isVoter).count(),
                commanded ? quorum.size() : 0)
            : voters.seats().size() - voters.missing().size();
    boolean isAlone = onlyBases(peers.live()).isEmpty();
    boolean hopeless = isAlone && electorate.search.isOver();
    if (!hopeless) {
      reportNanos = null;
    } else if (reportNanos == null) {
      reportNanos = now.nanos() + (sessions.ownGrants() == null ? 0 : CHANGE_NANOS);
    }
    return new ElectionStatus(
        quorum,
        present,
        quorum.isSafe(present),
        voters,
        isAlone ? NO_BASE : null,
        reportNanos != null && now.nanos() - reportNanos >= 0 ? NO_BASE : null,
        hopeless);
  }

  private Voters.Voter voter(VoterSet.Seat seat) {
    PeerState base = peers.get(seat.node());
    boolean isPresent = peers.isLive(seat.node()) && (base == null || base.voter() == seat.voter());
    return new Voters.Voter(
        seat.node(), isPresent ? Voters.Voter.State.PRESENT : Voters.Voter.State.MISSING);
  }

  /** Nobody asks a leaf for its vote. */
  @Override
  public void handleMessage(Now now, String from, VoteMessage message) {}

  @Override
  public void handleState(Now now, PeerState peer, boolean reconnected) {
    VoterSet voters = peer.voters();
    if (voters != null
        && sessions.mayBeBase(peer.node)
        && sessions.supports(peer.node, Feature.DURABLE_ACKS)) {
      electorate.learnFromDurableBase(voters);
    }
  }

  @Override
  public boolean hasVoters() {
    return electorate.swarmMode() == Profile.Mode.OPEN || electorate.usesSeats();
  }

  @Override
  public boolean hasLease() {
    return electorate.swarmMode() != Profile.Mode.SENIORITY;
  }

  @Override
  public boolean keepsLocks(PeerState peer) {
    return electorate.usesSeats() ? electorate.isSeated(peer) : electorate.isVoter(peer);
  }

  @Override
  public boolean detectPause(Now now) {
    return false;
  }

  @Override
  public VoteMemory memory() {
    return VoteMemory.KEPT;
  }

  @Override
  public long commandEndNanos(Now now) {
    return now.nanos();
  }

  /** A base can stop answering without an event. */
  @Override
  public long untilNextNanos(Now now) {
    long pingNanos = electorate.health.pingInterval().toNanos();
    return reportNanos == null || now.nanos() - reportNanos >= 0
        ? pingNanos
        : Math.min(pingNanos, reportNanos - now.nanos());
  }
}
