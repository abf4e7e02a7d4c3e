package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.api.Voters;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Election with a quorum of 1: the eldest eligible member that this node can reach commands, and no
 * vote is taken.
 */
final class SeniorityElection implements Election {
  private final Electorate electorate;
  private final Founding founding;
  private final PeerView sessions;
  private final PeerStates peers;
  private final ProtocolEffects effects;
  private final long claimNanos;
  private final long limitNanos;
  private final long hearNanos;
  private final long intervalNanos;

  private boolean commands;
  private long term;
  private boolean waiting;
  private long waitingSinceNanos;
  private boolean ran;
  private long lastRunNanos;

  /** After a pause: members that have to answer before this node commands again. */
  private final Set<String> unheard = new TreeSet<>();

  private long doubtUntilNanos;
  private long asked;

  /** Other commanders for which an event was emitted. */
  private final Set<String> rivals = new TreeSet<>();

  SeniorityElection(
      Electorate electorate, Founding founding, PeerView sessions, ProtocolEffects effects) {
    HealthConfig health = electorate.health;
    this.electorate = electorate;
    this.founding = founding;
    this.sessions = sessions;
    this.peers = electorate.peers;
    this.effects = effects;
    this.claimNanos = electorate.config.claimTimeout().toNanos();
    this.limitNanos = health.downAfter().minus(health.pingInterval()).toNanos();
    this.hearNanos = health.suspectAfter().toNanos();
    this.intervalNanos = health.pingInterval().toNanos();
  }

  @Override
  public boolean hasLease() {
    return false;
  }

  @Override
  public boolean keepsLocks(PeerState peer) {
    return electorate.isVoter(peer);
  }

  @Override
  public VoteMemory memory() {
    return VoteMemory.KEPT;
  }

  @Override
  public ElectionStatus status(Now now, boolean commanded) {
    int known = electorate.selfVotes() ? 1 : 0;
    int present = known;
    for (PeerState peer : peers.all()) {
      if (electorate.isVoter(peer)) {
        known++;
        present += peers.isLive(peer) ? 1 : 0;
      }
    }
    String unready = null;
    boolean waits = !commanded && !founding.isAllowed();
    if (present == 0) {
      unready = "this node sees 0 of the 1 voters that a commander needs; it is an observer";
    } else if (waits) {
      unready = founding.refusal();
    }
    String why = unready != null ? unready : "the nodes are still looking for each other";
    String problem = waits && electorate.search.isOver() ? unready : null;
    return new ElectionStatus(
        electorate.config.quorum(),
        present,
        Quorum.ONE.isSafe(known),
        commanded ? Voters.NONE : new Voters(0, List.of(), 0, why),
        unready,
        problem,
        problem != null);
  }

  /** Without votes, a commander that has resigned becomes an observer, which all nodes accept. */
  @Override
  public boolean mustStepAside() {
    return electorate.hasResigned()
        && electorate.selfVotes()
        && peers.live().stream().anyMatch(peer -> electorate.isEligible(peer) && !peer.isLeaving());
  }

  @Override
  public long commandEndNanos(Now now) {
    return now.nanos() + (lastRunNanos + limitNanos - now.elapsedNanos());
  }

  /**
   * After a pause in which others may have declared this node down, it asks them before it commands
   * again.
   */
  @Override
  public boolean detectPause(Now now) {
    boolean paused = ran && commands && now.elapsedNanos() - lastRunNanos >= limitNanos;
    if (paused) {
      commands = false;
      doubtUntilNanos = now.nanos() + hearNanos;
      asked++;
      for (PeerState peer : peers.live()) {
        unheard.add(peer.node);
        if (peer.connected) {
          effects.send(peer.node, new VoteMessage.HistoryRequest(asked));
        }
      }
    }
    ran = true;
    lastRunNanos = now.elapsedNanos();
    return paused;
  }

  @Override
  public void handleMessage(Now now, String from, VoteMessage message) {
    switch (message) {
      case VoteMessage.Request _ -> {
        PeerState peer = peers.get(from);
        if (peer != null) {
          peer.usesVotes = true;
        }
      }
      case VoteMessage.HistoryRequest request ->
          effects.send(from, new VoteMessage.History(request.number(), 0, VoteMemory.KEPT, 0));
      case VoteMessage.History history -> {
        if (history.number() == asked) {
          unheard.remove(from);
        }
      }
      case VoteMessage.Granted _,
          VoteMessage.Denied _,
          VoteMessage.TermReleased _,
          VoteMessage.Resize _ -> {}
    }
  }

  @Override
  public void handleState(Now now, PeerState peer, boolean reconnected) {
    peer.usesVotes |= !peer.votes() && !electorate.electsAlike(peer) && peer.ownCommand() != null;
    if (reconnected) {
      unheard.remove(peer.node);
    }
    founding.update(now); // The commander may give way to this node before its next decision.
  }

  private boolean awaitsAnswers(Now now) {
    unheard.removeIf(node -> {
      PeerState peer = peers.get(node);
      return peer == null || !peers.isLive(peer);
    });
    if (!unheard.isEmpty() && now.nanos() - doubtUntilNanos >= 0) {
      unheard.clear();
    }
    return !unheard.isEmpty();
  }

  @Override
  public LeaderView advance(Now now) {
    founding.update(now);
    LeaderView view = choose(now);
    // A leaf has timeouts of its own, which may be much longer.
    founding.setFollowing(
        now, view.commanding() != null && view.path().stream().noneMatch(sessions::isLeaf));
    founding.update(now);
    electorate.notes.setBeginning(founding.announced(view.commanding() != null));
    return view;
  }

  private LeaderView choose(Now now) {
    List<PeerState> live = peers.live();
    announceRivals(now, live);
    if (peers.all().stream().anyMatch(peer -> peer.usesVotes)) {
      commands = false;
      waiting = false;
      return electedView();
    }
    boolean candidate =
        electorate.selfVotes()
            && founding.isAllowed()
            && (commands || electorate.joinOrder.mayCommand(now))
            && !awaitsAnswers(now);
    Rank best = candidate ? electorate.selfRank() : null;
    LeaderView view = candidate ? ownView(0) : LeaderView.NOBODY;
    for (PeerState peer : live) {
      if (electorate.isEligible(peer) && isBefore(electorate.rank(peer), best)) {
        best = electorate.rank(peer);
        view = new LeaderView(commandOf(peer), List.of(peer.node));
      }
    }
    for (PeerState peer : live) {
      Commander reported = peer.connected ? peers.reportedBy(peer) : null;
      if (reported != null && isNews(reported)) {
        Rank rank =
            electorate.roles.rank(
                reported.token().birth(), reported.node(), reported.incarnation());
        boolean same = best != null && rank.compareTo(best) == 0;
        boolean shorter = same && peer.state.path().size() + 1 < view.path().size();
        if (isBefore(rank, best) || shorter) {
          best = rank;
          view = new LeaderView(reported, PeerStates.pathThrough(peer));
        }
      }
    }
    if (best == null || !best.node().equals(electorate.self)) {
      announceSuccessor(now, view.commanding());
      commands = false;
      waiting = false;
      return view;
    }
    considerCommand(now, live);
    return ownView(commands ? term : 0);
  }

  /**
   * Returns the commander that others elected. They are configured with a quorum and this node is
   * not, so this node never commands, not even when it is disconnected from them.
   */
  private LeaderView electedView() {
    LeaderView elected = LeaderView.NOBODY;
    for (PeerState peer : peers.live()) {
      Commander own = peer.usesVotes ? peer.ownCommand() : null;
      Commander highest = elected.commander();
      if (own != null && (highest == null || own.token().compareTo(highest.token()) > 0)) {
        elected = new LeaderView(own, List.of(peer.node));
      }
    }
    return peers.highestReport(elected, peer -> true);
  }

  private static boolean isBefore(Rank rank, @Nullable Rank best) {
    return best == null || rank.isBefore(best);
  }

  /** Whether this node has no connection of its own to the reported commander. */
  private boolean isNews(Commander reported) {
    PeerState direct = peers.get(reported.node());
    boolean known =
        direct != null && direct.incarnation() == reported.incarnation() && peers.isLive(direct);
    return !known
        && electorate.roles.assigned(reported.node(), reported.incarnation()) != Role.OBSERVER;
  }

  private static Commander commandOf(PeerState peer) {
    Commander own = peer.ownCommand();
    return own != null
        ? own
        : new Commander(peer.incarnation(), new Token(0, peer.state.birth(), peer.node));
  }

  private LeaderView ownView(long ownTerm) {
    Token token = new Token(ownTerm, electorate.joinOrder.birth(), electorate.self);
    return new LeaderView(new Commander(electorate.incarnation(), token), List.of());
  }

  private void considerCommand(Now now, List<PeerState> live) {
    if (!commands) {
      if (isOtherCommanding(live)) {
        if (!waiting) {
          waiting = true;
          waitingSinceNanos = now.nanos();
        }
        if (now.nanos() - waitingSinceNanos < claimNanos) {
          return;
        }
      }
      waiting = false;
      commands = true;
      rivals.clear();
      term = electorate.nextTerm(now, term);
    }
    Token highest = electorate.highest();
    // Otherwise two nodes that have just met would outbid each other until both know which one is
    // older.
    boolean decided = electorate.joinOrder.isSettled() || live.isEmpty();
    if (decided && highest != null && highest.compareTo(token()) > 0) {
      term = electorate.nextTerm(now, term);
    }
    electorate.observe(token());
  }

  private Token token() {
    return new Token(term, electorate.joinOrder.birth(), electorate.self);
  }

  private boolean isOtherCommanding(List<PeerState> live) {
    for (PeerState peer : live) {
      Commander reported = peer.state.commander();
      if (reported != null
          && reported.token().term() > 0
          && !reported.node().equals(electorate.self)
          && !peers.isEnded(reported)
          && (peer.connected || reported.node().equals(peer.node))) {
        return true;
      }
    }
    return false;
  }

  private void announceRivals(Now now, List<PeerState> live) {
    for (PeerState peer : live) {
      Commander other = peer.ownCommand();
      if (other == null) {
        rivals.remove(peer.node);
      } else if (commands && rivals.add(peer.node)) {
        boolean we = electorate.selfRank().isBefore(electorate.rank(peer));
        effects.emit(
            new SwarmEvent.CommanderConflict(
                now.epochMillis(), electorate.self, peer.node, we ? electorate.self : peer.node));
      }
    }
  }

  /** Emits an event if this node gives way to a commander that it only knows through others. */
  private void announceSuccessor(Now now, @Nullable Commander successor) {
    if (commands && successor != null && rivals.add(successor.node())) {
      effects.emit(
          new SwarmEvent.CommanderConflict(
              now.epochMillis(), electorate.self, successor.node(), successor.node()));
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    long until = Long.MAX_VALUE;
    if (waiting) {
      until = waitingSinceNanos + claimNanos - now.nanos();
    }
    if (commands) {
      until = Math.min(until, lastRunNanos + intervalNanos - now.elapsedNanos());
    }
    return unheard.isEmpty() ? until : Math.min(until, doubtUntilNanos - now.nanos());
  }
}
