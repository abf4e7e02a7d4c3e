package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.Token;
import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.VoteStore;
import dev.starling.core.topology.ElectionState.Candidate;
import dev.starling.core.topology.ElectionState.Follower;
import dev.starling.core.topology.ElectionState.Leader;
import dev.starling.core.topology.ElectionState.Searching;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Election with a quorum above 1: a candidate asks for votes, and a winner commands as long as the
 * leases of a quorum run (Gray and Cheriton 1989). {@link Voter} is the side that votes.
 */
final class QuorumElection implements Election {
  private final Electorate electorate;
  private final PeerStates peers;
  private final VoteSender sender;
  private final Vacancy vacancy;
  private final VoteRecovery recovery;
  private final Voter voter;
  private final CandidateOrder order;
  private final MachineSuspension suspension;
  private final int quorum;
  private final long candidacyNanos;
  private final long leaseNanos;

  /** A lease as the voter sees it: 10 % longer, since clocks run at different rates. */
  private final long voterLeaseNanos;

  private final long renewNanos;
  private final long checkNanos;

  private ElectionState state = new Searching();

  QuorumElection(
      Now now,
      Electorate electorate,
      HealthConfig health,
      Vote stored,
      VoteStore store,
      RandomGenerator random,
      ProtocolEffects effects) {
    this.electorate = electorate;
    this.peers = electorate.peers;
    this.sender = new VoteSender(electorate, effects);
    this.quorum = electorate.config.quorum().size();
    this.candidacyNanos = electorate.config.claimTimeout().toNanos();
    this.leaseNanos = health.suspectAfter().toNanos();
    this.voterLeaseNanos = leaseNanos + leaseNanos / 10;
    this.checkNanos = health.pingInterval().toNanos();
    this.renewNanos = Math.min(health.pingInterval().toNanos(), leaseNanos / 4);
    this.voter = new Voter(now, stored, store, voterLeaseNanos);
    this.recovery =
        new VoteRecovery(
            now, electorate, !stored.equals(Vote.NONE), voterLeaseNanos, renewNanos, effects);
    this.order = new CandidateOrder(electorate, recovery);
    this.vacancy = new Vacancy(now, candidacyNanos, random);
    this.suspension = new MachineSuspension(now);
  }

  @Override
  public VoteMemory memory() {
    return recovery.memory();
  }

  @Override
  public boolean isPresent(PeerState peer) {
    return peers.isReachable(peer);
  }

  /** Other pauses need no handling, since each read compares the leases with the clock. */
  @Override
  public boolean detectPause(Now now) {
    boolean suspended = suspension.advance(now) > voterLeaseNanos - leaseNanos;
    if (!suspended || state.candidacy() == null) {
      return false;
    }
    giveUp(now);
    return true;
  }

  @Override
  public long commandEndNanos(Now now) {
    return now.nanos() + Long.MAX_VALUE / 4;
  }

  @Override
  public long[] voteEndsNanos(Now now) {
    return state instanceof Leader leader ? leader.candidacy().voteEndsNanos() : new long[0];
  }

  private boolean commands(Now now) {
    return state instanceof Leader leader && leader.candidacy().hasQuorum(now);
  }

  // Messages.

  @Override
  public void handleMessage(Now now, String from, VoteMessage message) {
    message.passTo(new Received(now, from));
  }

  /** Handles one message of a member. */
  private final class Received implements VoteMessage.Handler {
    private final Now now;
    private final String from;

    /** Null if the member has not sent its state yet. */
    private final @Nullable PeerState peer;

    Received(Now now, String from) {
      this.now = now;
      this.from = from;
      this.peer = peers.get(from);
    }

    @Override
    public void handle(VoteMessage.Request request) {
      if (peer != null && request.won()) {
        handleRenewal(now, peer, request);
      } else if (peer != null) {
        handleRequest(now, peer, request);
      }
    }

    @Override
    public void handle(VoteMessage.Granted granted) {
      if (peer != null) {
        handleGranted(now, peer, granted);
      }
    }

    @Override
    public void handle(VoteMessage.Denied denied) {
      handleDenied(now, from, denied);
    }

    @Override
    public void handle(VoteMessage.TermReleased released) {
      handleRelease(now, from, released.term());
    }

    @Override
    public void handle(VoteMessage.HistoryRequest request) {
      recovery.handleRequest(from, request, voter.highestTerm());
    }

    @Override
    public void handle(VoteMessage.History history) {
      long term = peer == null ? -1 : recovery.handleAnswer(now, peer, history);
      if (term >= 0) {
        voter.recover(now, term);
      }
    }
  }

  /** A candidate asks for this node's vote. */
  private void handleRequest(Now now, PeerState candidate, VoteMessage.Request request) {
    updateVacancy(now);
    if (mayVote(now, candidate, request)) {
      giveUp(now);
      electorate.voters.learn(request.seats(), request.admitted());
      Vote vote = new Vote(request.term(), candidate.node, candidate.incarnation());
      vote(now, new Voter.Reply(vote, candidate.node, request.number()));
    } else {
      sender.deny(candidate.node, request, voter.highestTerm());
    }
  }

  private boolean mayVote(Now now, PeerState candidate, VoteMessage.Request request) {
    return vacancy.isOpen()
        && request.term() > voter.highestTerm()
        && (!voter.isBound(now) || isUnusedVoteForSelf())
        && peers.isReachable(candidate)
        && electorate.isEligible(candidate)
        && electorate.selfVotes()
        && electorate.voters.allowsVote(electorate.self, request.seats(), request.admitted())
        && !recovery.isRunning()
        && (vacancy.allowsAnyCandidate(now) || !order.reachesBefore(electorate.rank(candidate)));
  }

  /** A node that has not won its term can give up its vote for itself at any time. */
  private boolean isUnusedVoteForSelf() {
    return voter.lastVote().node().equals(electorate.self) && !(state instanceof Leader);
  }

  /** A commander asks to renew the lease. */
  private void handleRenewal(Now now, PeerState peer, VoteMessage.Request request) {
    Token token = new Token(request.term(), request.birth(), peer.node);
    if (isOutdated(token)) {
      sender.deny(peer.node, request, voter.highestTerm());
      return;
    }
    electorate.observe(token);
    giveUp(now);
    state = new Follower(new Commander(peer.incarnation(), token), now.nanos());
    vacancy.resetBackOff();
    updateVacancy(now);
    electorate.voters.learnFromCommander(request.seats(), request.admitted());
    Vote vote = new Vote(request.term(), peer.node, peer.incarnation());
    boolean renews = vote.equals(voter.lastVote());
    boolean mayVote = renews || (voter.canSupport(request.term()) && !recovery.isRunning());
    if (!mayVote
        || !electorate.selfVotes()
        || !electorate.voters.allowsVote(electorate.self, request.seats(), request.admitted())) {
      sender.deny(peer.node, request, voter.highestTerm());
    } else {
      vote(now, new Voter.Reply(vote, peer.node, request.number()));
    }
  }

  /** Whether this node follows a later commander, or is one. */
  private boolean isOutdated(Token token) {
    if (state instanceof Leader leader) {
      return leader.candidacy().term >= token.term();
    }
    return state instanceof Follower follower && token.compareTo(follower.commander().token()) < 0;
  }

  private void vote(Now now, Voter.Reply reply) {
    recovery.voted();
    if (!reply.candidate().equals(electorate.self)) {
      voter.won(reply.vote().term());
    }
    if (voter.vote(now, reply)) {
      handleVoteStored(now, reply.vote());
    }
  }

  @Override
  public void handleVoteStored(Now now, Vote vote) {
    Voter.Reply reply = voter.handleStored(now, vote);
    if (reply == null) {
      return;
    }
    if (reply.candidate().equals(electorate.self)) {
      requestVotes(now, vote.term());
      return;
    }
    voter.renew(now);
    sender.grant(reply);
  }

  @Override
  public void handleVoteNotStored(Now now, Vote vote) {
    if (voter.handleNotStored(vote) && vote.node().equals(electorate.self)) {
      giveUp(now);
    }
  }

  private void handleGranted(Now now, PeerState from, VoteMessage.Granted granted) {
    Candidacy own = state.candidacy();
    if (own == null || own.term != granted.term() || !electorate.isVoter(from)) {
      return;
    }
    if (state instanceof Leader && !commands(now)) {
      // Others may have elected somebody since the lease ended: a late answer cannot renew it.
      giveUp(now);
      return;
    }
    if (granted.admitted() > electorate.voters.admitted() && electorate.voters.admitted() > 0) {
      electorate.voters.learn(granted.seats(), granted.admitted());
    }
    boolean admitted =
        own.granted(from.node, granted.number())
            && electorate.voters.acknowledged(from.node, granted.seats(), quorum);
    if (state instanceof Candidate && own.hasQuorum(now)) {
      state = new Leader(own, now.nanos());
      vacancy.resetBackOff();
      electorate.voters.won();
      voter.won(own.term);
      electorate.observe(token(own));
      recovery.voted();
      renew(now, own);
    } else if (state instanceof Leader && admitted) {
      // The new voter can vote for another commander only once the others know of its admission.
      renew(now, own);
    }
  }

  private void handleDenied(Now now, String from, VoteMessage.Denied denied) {
    voter.raiseMinTerm(denied.promised());
    Candidacy own = state.candidacy();
    if (own == null || own.term != denied.term()) {
      return;
    }
    own.denied.add(from);
    own.lost(from);
    if (state instanceof Candidate && own.asked + 1 - own.denied.size() < quorum) {
      giveUp(now);
    }
  }

  /** A node gave up its terms up to that one. */
  private void handleRelease(Now now, String from, long term) {
    voter.handleReleased(from, term);
    if (state instanceof Follower follower
        && follower.commander().node().equals(from)
        && follower.commander().token().term() <= term) {
      state = new Searching();
    }
    updateVacancy(now);
  }

  // News of members.

  @Override
  public void handleEnded(Now now, String node, boolean proven) {
    if (proven) {
      handleRelease(now, node, Long.MAX_VALUE);
    }
    Candidacy own = state.candidacy();
    if (own != null) {
      own.lost(node);
    }
    updateVacancy(now);
  }

  /**
   * Voters would take the new incarnation for another process, and consider themselves free to vote
   * again.
   */
  @Override
  public void handleIncarnationRaised(Now now) {
    giveUp(now);
  }

  /** A later incarnation that does not command proves that the earlier one has ended. */
  @Override
  public void handleState(PeerState peer, boolean reconnected) {
    Vote vote = voter.lastVote();
    if (vote.node().equals(peer.node)
        && vote.incarnation() < peer.incarnation()
        && peer.ownCommand() == null) {
      voter.release();
    }
  }

  // What this node does by itself.

  @Override
  public LeaderView advance(Now now) {
    if (recovery.advance(now)) {
      voter.releaseStored();
    }
    if (state instanceof Follower follower
        && now.nanos() - follower.heardNanos() >= voterLeaseNanos) {
      state = new Searching();
    } else if (state instanceof Leader leader) {
      advanceCommand(now, leader);
    } else if (state instanceof Candidate candidate
        && now.nanos() - candidate.candidacy().startNanos >= candidacyNanos) {
      giveUp(now);
    }
    updateVacancy(now);
    if (state instanceof Searching && canWin(now)) {
      becomeCandidate(now);
    }
    return view(now);
  }

  private void advanceCommand(Now now, Leader leader) {
    for (String node : List.copyOf(leader.candidacy().supporters())) {
      PeerState peer = peers.get(node);
      if (peer == null || !electorate.isVoter(peer)) {
        leader.candidacy().lost(node);
      }
    }
    boolean yields = order.yieldsToPromoted();
    if (!commands(now) || !electorate.selfVotes() || yields || isTokenTooLow(leader.candidacy())) {
      giveUp(now);
      vacancy.steppedDown(now, yields);
      return;
    }
    if (order.addVoter() || now.nanos() - leader.nextRenewNanos() >= 0) {
      renew(now, leader.candidacy());
    }
  }

  /**
   * Returns whether an earlier commander had a higher token, because its clock was ahead. Resources
   * that have seen that token refuse this node's, so it has to win a higher term.
   */
  private boolean isTokenTooLow(Candidacy own) {
    Token highest = electorate.highest();
    return highest != null && highest.compareTo(token(own)) > 0;
  }

  private LeaderView view(Now now) {
    if (state instanceof Leader leader && commands(now)) {
      Commander self = new Commander(electorate.incarnation(), token(leader.candidacy()));
      return new LeaderView(self, List.of());
    }
    LeaderView own =
        state instanceof Follower follower && !peers.isEnded(follower.commander())
            ? new LeaderView(follower.commander(), List.of(follower.commander().node()))
            : LeaderView.NOBODY;
    return peers.highestReport(own);
  }

  /** A commander that seems to have ended leaves no vacancy before its lease ends. */
  private void updateVacancy(Now now) {
    if (state instanceof Follower || view(now).commander() != null) {
      vacancy.close();
    } else {
      vacancy.open(now);
    }
  }

  /** Returns whether it is this node's turn, and enough reachable members could vote for it. */
  private boolean canWin(Now now) {
    return vacancy.allowsCandidacy(now)
        && (!voter.isBound(now) || isUnusedVoteForSelf())
        && order.canWin()
        && (vacancy.allowsTakeOver(now) || !order.reachesBefore(electorate.selfRank()));
  }

  private void becomeCandidate(Now now) {
    order.proposeVoters();
    long term = electorate.nextTerm(now, voter.highestTerm());
    state = new Candidate(new Candidacy(term, now, electorate, leaseNanos));
    Vote vote = new Vote(term, electorate.self, electorate.incarnation());
    vote(now, new Voter.Reply(vote, electorate.self, 0));
  }

  /** This node's vote for itself is on disk: asks the others. */
  private void requestVotes(Now now, long term) {
    if (!(state instanceof Candidate candidate)
        || candidate.candidacy().term != term
        || candidate.candidacy().requested) {
      return;
    }
    sender.request(now, candidate.candidacy());
  }

  /** Asks all members to renew or to start their leases. */
  private void renew(Now now, Candidacy own) {
    state = new Leader(own, now.nanos() + renewNanos);
    sender.renew(now, own);
  }

  private Token token(Candidacy own) {
    return new Token(own.term, electorate.joinOrder.birth(), electorate.self);
  }

  /**
   * Gives up the term that this node wants or has won, if any, so that it can vote for another
   * candidate.
   */
  private void giveUp(Now now) {
    Candidacy own = state.candidacy();
    if (own == null) {
      return;
    }
    state = new Searching();
    sender.release(own);
    voter.cancelOwn(electorate.self);
    updateVacancy(now);
    vacancy.backOff(now);
  }

  @Override
  public long untilNextNanos(Now now) {
    // Members can stop to answer without an event.
    long until = Math.min(voter.untilNextNanos(now), checkNanos);
    until = Math.min(until, recovery.untilNextNanos(now));
    if (state instanceof Follower follower) {
      until = Math.min(until, follower.heardNanos() + voterLeaseNanos - now.nanos());
    } else if (state instanceof Candidate candidate) {
      until = Math.min(until, candidate.candidacy().startNanos + candidacyNanos - now.nanos());
    } else if (state instanceof Leader leader) {
      until = Math.min(until, leader.nextRenewNanos() - now.nanos());
      until = Math.min(until, leader.candidacy().untilQuorumLostNanos(now));
    } else {
      until = Math.min(until, vacancy.untilNextNanos(now));
    }
    return until;
  }
}
