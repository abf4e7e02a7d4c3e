package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.message.Profile;
import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the named locks need from the election: who may grant them, and who must know a grant. */
public final class Mandate {
  private final Electorate electorate;
  private final Election election;
  private final ShownTopology shown;
  private final Participation participation;
  private final Runnable decide;
  private final Consumer<Now> announce;
  private long decisions;

  /**
   * Describes a running election.
   *
   * @param decide makes the election decide at once
   * @param announce implements {@link #announceTerm}
   */
  Mandate(
      Electorate electorate,
      Election election,
      ShownTopology shown,
      Participation participation,
      Runnable decide,
      Consumer<Now> announce) {
    this.electorate = electorate;
    this.election = election;
    this.shown = shown;
    this.participation = participation;
    this.decide = decide;
    this.announce = announce;
  }

  void handleDecided() {
    decisions++;
  }

  /** Returns how often the election has decided, which it does after each change of the voters. */
  public long decisions() {
    return decisions;
  }

  /** Returns whether the voters are a fixed set, which the commander changes. */
  public boolean usesSeats() {
    return electorate.usesSeats();
  }

  /** Returns whether a commander keeps the command until it releases it, or its lease ends. */
  public boolean hasLease() {
    return election.hasLease();
  }

  /** Returns whether a lease store keeps the commander's lease and the table of locks. */
  public boolean hasStore() {
    return election.storesLocks();
  }

  /**
   * Returns how two nodes can get the same lock with these settings; null if they cannot, or if the
   * program has chosen to go without voters.
   */
  public @Nullable String whyLocksAreUnsafe() {
    return election.whyLocksAreUnsafe();
  }

  /** Returns why this node refuses work that relies on one commander; otherwise null. */
  public @Nullable String quorumRefusal() {
    return refusalWithoutQuorum("locks, the commander's jobs, shards and Ack.MAJORITY are refused");
  }

  /**
   * Returns a refusal if the swarm has no voters, and the program has not chosen that; otherwise
   * null.
   *
   * @param refused the start of its first sentence
   */
  public @Nullable String refusalWithoutQuorum(String refused) {
    return !electorate.acceptsNoVoters() && isKnownToLackVoters()
        ? refused
            + " in a swarm without voters, where each side of a partition has its own commander. Add"
            + " quorum(Quorum.majorityOf(3)) (--voters=3) on all nodes but leaves, which needs at least"
            + " two of them to run, or accept that risk on this node with quorum(Quorum.ONE)"
            + " (--quorum-size=1)"
        : null;
  }

  /** Returns why this node takes no locks; otherwise null. */
  public @Nullable String lockRefusal() {
    String refusal = quorumRefusal();
    return refusal == null ? crowdRefusal() : refusal;
  }

  /**
   * Returns a refusal if two groups of the known candidates could each be a fixed quorum; otherwise
   * null. Those that this node cannot reach count, since they may be the other group.
   */
  public @Nullable String crowdRefusal() {
    // An observer needs no quorum of its own. A node with seats is part of the move to them.
    Profile deciding = electorate.swarmMode() == Profile.Mode.SENIORITY ? ofCommander() : null;
    if ((deciding == null ? electorate.swarmMode() : deciding.mode()) != Profile.Mode.OPEN) {
      return null;
    }
    Quorum quorum = deciding == null ? electorate.quorum() : Quorum.ofSize(deciding.number());
    int known = electorate.openVoters(electorate.peers.all());
    return quorum.isSafe(known)
        ? null
        : ("locks and updates are refused, because %s nodes could vote, and with a quorum of %s, more"
                + " than %s can have two commanders in a partition. Use voters instead: set"
                + " Quorum.majorityOf (--voters) on all nodes but leaves. Or stop the further nodes,"
                + " and run \"starling forget\" for those that are down")
            .formatted(known, quorum.size(), quorum.maxVoters());
  }

  /** Returns whether a lease store chooses the commander, also on a leaf or an observer. */
  public boolean followsStore() {
    Profile commander = ofCommander();
    return (commander == null ? electorate.swarmMode() : commander.mode()) == Profile.Mode.STORE;
  }

  /**
   * Returns the settings of the commander; null unless that is another node, which has told them.
   */
  private @Nullable Profile ofCommander() {
    Commander commander = shown.commander();
    PeerState peer = commander == null ? null : electorate.peers.get(commander.node());
    return peer == null ? null : peer.state.profile();
  }

  /** Leaves and observers need no quorum of their own, so their setting proves nothing. */
  private boolean isKnownToLackVoters() {
    if (election.hasLease()) {
      return false;
    }
    boolean known =
        shown.commander() != null
            || (electorate.selfVotes()
                && electorate.search.isOver()
                && !electorate.config.joinOnly());
    for (PeerState peer : electorate.peers.all()) {
      Profile profile = peer.state.profile();
      boolean votes = electorate.isVoter(peer);
      if (peer.usesVotes
          || (votes && profile != null && profile.mode() != Profile.Mode.SENIORITY)) {
        return false;
      }
      known |= votes;
    }
    return known;
  }

  /** Returns whether the timers of this node keep running late. */
  public boolean isSlow() {
    return electorate.notes.isSlow();
  }

  /** Returns whether the commander is another node, and has said the same of itself. */
  public boolean isCommanderSlow() {
    Commander commander = shown.commander();
    PeerState peer = commander == null ? null : electorate.peers.get(commander.node());
    return peer != null && peer.notes().slow();
  }

  /** Returns the length of the commander's lease, as this node is configured. */
  public long leaseNanos() {
    return electorate.lockLeaseNanos();
  }

  /** Returns the commander that this node follows; null if there is none. */
  public @Nullable Commander commander() {
    return shown.commander();
  }

  /** Returns the term in which this node commands at this instant; 0 if it does not. */
  public long ownTerm(Now now) {
    Commander commander = shown.commander();
    return commander != null
            && commander.node().equals(electorate.self)
            && election.commandEndNanos(now) - now.nanos() > 0
        ? commander.token().term()
        : 0;
  }

  /** Returns whether this node has heard of a later term, whatever its own lease says. */
  public boolean knowsTermAfter(long term) {
    Token known = electorate.highest();
    return known != null && known.term() > term;
  }

  /** Tells the members the highest term, before anything else that this node sends from now on. */
  public void announceTerm(Now now) {
    announce.accept(now);
  }

  /** Returns why this node has no connection to a commander that runs; otherwise null. */
  public @Nullable String whyCommanderIsApart() {
    return participation.whyCommanderIsApart();
  }

  /** Returns why nobody commands. */
  public String whyNoCommander() {
    String why = participation.status().voters().whyNoCommander();
    return why.isEmpty() ? "the nodes are choosing a commander" : why;
  }

  /**
   * Returns whether no commander can be expected soon, for example after the loss of a majority.
   */
  public boolean isHopeless() {
    return shown.commander() == null && participation.status().hopeless();
  }

  /** Returns whether a connected member keeps a copy of the locks. */
  public boolean keepsLocks(String node) {
    PeerState peer = electorate.peers.get(node);
    return peer != null && peer.connected && election.keepsLocks(peer);
  }

  /** Returns whether a member is known, and no observer. */
  public boolean mayCommand(String node) {
    PeerState peer = electorate.peers.get(node);
    return peer != null && electorate.isVoter(peer);
  }

  /** Returns whether a member answers. */
  public boolean hears(String node) {
    PeerState peer = electorate.peers.get(node);
    return peer != null && electorate.peers.isReachable(peer);
  }

  /**
   * Returns whether the nodes that have something are a quorum of the present voters.
   *
   * @param has whether the process that has a name now has it; also asked for this node
   */
  public boolean isQuorum(Predicate<String> has) {
    VoterSet voters = electorate.voters();
    Set<Object> found = new HashSet<>();
    boolean counts = voters == null ? !(electorate.isLeaf && hasVoters()) : electorate.hasSeat();
    if (has.test(electorate.self) && counts) {
      found.add(voters == null ? electorate.self : electorate.voter.id());
    }
    if (!election.hasLease()) {
      return !found.isEmpty();
    }
    for (PeerState peer : electorate.peers.all()) {
      if (has.test(peer.node) && keepsLocks(peer.node)) {
        // A seat counts once, also if two processes have a copy of its data directory.
        found.add(voters == null ? peer.node : peer.voter());
      }
    }
    return found.size() >= electorate.quorum().size();
  }

  /** A table of locks has this term, so a commander with a lower one needs another. */
  public void outbid(long term) {
    Token known = electorate.highest();
    if (known == null || known.term() < term) {
      // The lowest token of that term, so that the commander who wrote the table is not outbid.
      electorate.observe(new Token(term, 1, electorate.self));
      decide.run();
    }
  }

  /** {@link LockKeeper} has another answer than before. */
  public void handleLocksChanged(Now now) {
    election.handleLocksChanged(now);
    decide.run();
  }

  /** Makes the election decide without delay. */
  public void decideSoon() {
    decide.run();
  }

  public boolean isSelf(String node) {
    return node.equals(electorate.self);
  }

  /** Returns whether this node is in the set of voters. */
  public boolean hasSeat() {
    return electorate.hasSeat();
  }

  /** Returns how long this node commands at least, if it has an {@link #ownTerm}. */
  public long commandLeftNanos(Now now) {
    return election.commandEndNanos(now) - now.nanos();
  }

  /** Returns a time within which bytes arrive from each member whose link works. */
  public long silenceNanos() {
    return electorate.silenceNanos();
  }

  /** Returns whether a quorum of members elects the commander. */
  public boolean hasVoters() {
    return election.hasVoters();
  }

  /** Returns the names of the voters; empty unless they are a fixed set. */
  public List<String> voterNames() {
    VoterSet voters = electorate.voters();
    return voters == null ? List.of() : voters.names();
  }

  /**
   * Returns the names in the newest set of voters that a member announces. After all voters have
   * gone, their last set stays, or the remaining observers would take themselves for a majority.
   */
  public List<String> announcedVoterNames() {
    VoterSet newest = null;
    for (PeerState peer : electorate.peers.all()) {
      Profile profile = peer.state.profile();
      VoterSet set = profile == null ? null : profile.voters();
      if (set != null && !set.isProposal() && (newest == null || set.isNewerThan(newest))) {
        newest = set;
      }
    }
    if (newest == null || newest.isDissolved()) {
      newest = electorate.peers.lastVoters();
    }
    return newest == null ? List.of() : newest.names();
  }
}
