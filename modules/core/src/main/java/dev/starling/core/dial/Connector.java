package dev.starling.core.dial;

import dev.starling.core.api.PeerKind;
import dev.starling.core.dial.Candidate.Standing;
import dev.starling.core.monitor.ChannelListener;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.monitor.WatchRing;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.SlownessView;
import dev.starling.core.port.Timed;
import dev.starling.core.port.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides which nodes to dial, and when to retry. It never closes a connection.
 *
 * <p><b>Candidates.</b> A node is dialed while a discovery strategy reports it, and while it is in
 * the list of members, which includes {@code forget-after} once it is down. A member that no
 * strategy ever reported is dialed after that, too, every few minutes. Otherwise two partitions
 * that were separated for long would never join again.
 *
 * <p><b>Order.</b> {@link DialPolicy} gives each candidate a {@link Reason} and a time in the
 * {@link DialQueue}, where {@link Redials} wait, too. The {@link DialBudget} lets them begin.
 *
 * <p><b>Bounds.</b> There are at most {@value #MAX_CANDIDATES} strangers, with a separate limit for
 * each strategy; {@value #MAX_CANDIDATES} requests; and {@value #MAX_REMEMBERED} forgotten members.
 * A stranger that could not be connected makes room for one that was not tried yet. If there is no
 * room, the new stranger is counted and dropped; its strategy will report it again.
 *
 * <p><b>Partial views.</b> In a large swarm, only the members that this node needs are dialed.
 *
 * <p><b>Leaves</b> are no candidates, unless the application asks for one. A leaf itself dials only
 * what a strategy or the application has named.
 *
 * <p>Dials start in {@link #advance} only. If another connection replaces a lost one before that,
 * there is no retry.
 *
 * <p>Not thread-safe.
 */
public final class Connector implements PeerListener, Timed {
  public static final int MAX_CANDIDATES = 1_024;
  static final int MAX_REMEMBERED = 256;

  /** With this number of untried candidates, a node is still joining a large full mesh. */
  private static final int MANY_UNTRIED = 16;

  /**
   * How long a member's report of a neighbor counts. Members are asked for their neighbors every 10
   * s.
   */
  private static final Duration MENTION_HOLDS = Duration.ofMinutes(1);

  private static final String NO_BASE_TEXT =
      " answers there, but is no base: the rights of this leaf grant it none of write, lead and"
          + " send; correct the address or the rights, or revoke its certificate if it poses as a base";

  private final String self;
  private final Transport transport;
  private final PeerView peers;
  private final MembershipView members;
  private final HealthListener listener;
  private final DialReports reports;
  private final DialBudget budget;
  private final DialQueue queue;
  private final Candidates candidates;
  private final DialPolicy policy;
  private final DialSelection selection;
  private final Redials redials;

  /**
   * The addresses at which each connected node was found. They share the fate of its connection.
   */
  private final Map<String, List<Candidate>> addresses = new HashMap<>();

  private final Set<String> givenAddresses = new HashSet<>();

  /** The addresses that are being dialed for {@link #seekOtherBases}. */
  private final Set<String> searched = new HashSet<>();

  /** The strategies that report only members of the swarm. Others report whoever is near. */
  private final Set<String> lists = new HashSet<>(Set.of("epmd", "dns", "kubernetes", "lease"));

  private boolean completesMesh;

  private boolean left;
  private boolean hasAddresses;

  private long refusedCandidates;
  private long startedDials;
  private long failedDials;

  /**
   * Creates a connector without candidates.
   *
   * @param self the name of this node, which is never dialed
   */
  public Connector(
      String self,
      RandomGenerator random,
      Transport transport,
      PeerView peers,
      MembershipView members,
      SlownessView slowness,
      HealthListener listener,
      DialReports reports,
      PathProblems paths) {
    this.self = self;
    this.transport = transport;
    this.peers = peers;
    this.members = members;
    this.listener = listener;
    this.reports = reports;
    this.budget = new DialBudget(random, slowness, () -> candidates() - givenAddresses.size());
    this.queue = new DialQueue(budget);
    this.candidates = new Candidates(queue, reports::solved);
    this.policy = new DialPolicy(candidates, queue, peers, members, random);
    this.selection = new DialSelection(candidates, reports::solved);
    this.redials = new Redials(queue, budget, peers, slowness, transport, paths);
  }

  /** Returns the part that needs to know how crowded the links are. */
  public ChannelListener budget() {
    return budget;
  }

  /** Returns the part that dials for connections that exist. */
  public Redials redials() {
    return redials;
  }

  /** Returns the part through which a partial view selects the nodes to dial. */
  public DialSelection selection() {
    return selection;
  }

  /**
   * A discovery strategy found a node.
   *
   * @param maxOfStrategy maximum number of unconnected candidates of this strategy
   * @param holds how long the report counts; a century or more means forever
   */
  public void handleDiscovered(
      Now now, String strategy, int maxOfStrategy, String node, Duration holds) {
    if (left || (!peers.expectsDials(node) && peers.joinsMesh()) || node.equals(self)) {
      return;
    }
    Candidate candidate = candidates.get(node);
    if (candidate == null) {
      if (!candidates.hasRoom(now, maxOfStrategy, c -> strategy.equals(c.sighting.strategy()))
          || !candidates.hasRoom(now, MAX_CANDIDATES, any -> true)) {
        refusedCandidates++;
        return;
      }
      candidate = add(now, node);
    }
    candidate.sighting.add(now, strategy, holds);
    if (lists.contains(strategy)) {
      candidate.sighting.markListed();
    }
  }

  /** A strategy reports only members of the swarm from now on. */
  public void addList(String strategy) {
    lists.add(strategy);
  }

  /**
   * Adds a place where a base answers, whatever its name. It is passed to {@link Transport#dial}
   * like a name, and the result is {@link #handleFoundAt} or {@link #handleDialFailed}.
   */
  public void addAddress(Now now, String address) {
    hasAddresses = true;
    if (!isCandidate(address)) {
      givenAddresses.add(address);
      add(now, address).sighting.add(now, null, Sighting.FOREVER);
    }
  }

  /** Returns whether a base of any name may answer, see {@link #addAddress}. */
  public boolean hasAddresses() {
    return hasAddresses;
  }

  /**
   * Dials each address again that has led to a connected base, because a load balancer may have
   * another one. The present connections stay, so a dial that meets the same base loses nothing.
   * One for which a crowded channel has no room is left out.
   */
  public void seekOtherBases(Now now) {
    for (Candidate address : addresses.values().stream().flatMap(List::stream).toList()) {
      if (!left
          && !searched.contains(address.node)
          && budget.admit(now, address.node, DialBudget.Need.PATH) == 0) {
        searched.add(address.node);
        startedDials++;
        transport.dial(address.node);
      }
    }
  }

  /** The dial to an address has led to a node, of whose connection the sessions know already. */
  public void handleFoundAt(Now now, String address, String node) {
    Candidate candidate = candidates.get(address);
    if (searched.remove(address) && candidate != null && candidate.isConnected()) {
      moveAddress(candidate, node);
    }
    if (candidate == null || !candidate.isDialing()) {
      return;
    }
    if (!peers.mayBeBase(node)) {
      retryLater(now, address, DialFailure.REFUSED, node + NO_BASE_TEXT);
      return;
    }
    handleConnected(now, address);
    candidate.become(Standing.MEMBER);
    if (selection.isConnected(node)) {
      addresses.computeIfAbsent(node, any -> new ArrayList<>()).add(candidate);
    } else {
      handleClosed(now, address);
    }
  }

  /** An address shares the fate of the base that it has led to last. */
  private void moveAddress(Candidate address, String node) {
    if (peers.mayBeBase(node) && selection.isConnected(node)) {
      addresses.values().forEach(each -> each.remove(address));
      addresses.computeIfAbsent(node, any -> new ArrayList<>()).add(address);
    }
  }

  /** A packet of a node has arrived, so it runs and a path leads to it. That ends its pause. */
  public void handleHeard(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null
        && !candidate.is(Standing.UNNEEDED)
        && candidate.attempts.takeHeartbeat(now)) {
      policy.endPause(now, candidate);
    }
  }

  /**
   * A member reported that it is connected to a node. The node is dialed for {@link
   * #MENTION_HOLDS}.
   */
  public void handleReported(Now now, String node) {
    mention(now, node, sighting -> sighting.add(now, null, MENTION_HOLDS));
  }

  /**
   * Same as {@link #handleReported} for a name on this node's disk. That node may be long gone, so
   * its silence delays nothing and is no problem.
   */
  public void handleRecalled(Now now, String node) {
    mention(now, node, sighting -> sighting.recall(now, MENTION_HOLDS));
  }

  private void mention(Now now, String node, Consumer<Sighting> note) {
    if (left || !peers.joinsMesh() || !peers.expectsDials(node) || node.equals(self)) {
      return;
    }
    Candidate candidate = candidates.get(node);
    if (candidate == null) {
      if (!candidates.hasRoom(now, MAX_CANDIDATES, any -> true)) {
        refusedCandidates++;
        return;
      }
      candidate = add(now, node);
    }
    note.accept(candidate.sighting);
  }

  /** This node dials every node that others have links to, until all are connected. */
  public void completeMesh() {
    completesMesh = true;
  }

  /** Another node has a link to a node without a connection to this one. */
  public void handleReachable(Now now, String node) {
    if (completesMesh) {
      handleReported(now, node);
    }
  }

  /**
   * The application asks to connect to a node now. If that fails, it is not retried. A dial that
   * has already begun does not count, since the node may have started in the meantime: if it fails,
   * another one follows at once.
   *
   * @return whether the node is connected, is being dialed or will be dialed; false for this node
   *     itself, after {@link #handleLeave}, and if there are {@link #MAX_CANDIDATES} unfinished
   *     requests
   */
  public boolean handleRequested(Now now, String node) {
    if (left || node.equals(self)) {
      return false;
    }
    Candidate candidate = candidates.get(node);
    if (candidate == null) {
      if (!candidates.hasRoomForRequest()) {
        refusedCandidates++;
        return false;
      }
      candidate = add(now, node);
    }
    if (!candidate.isConnected()) {
      candidate.dialFor(Reason.REQUESTED, now.nanos());
    }
    return true;
  }

  /**
   * The application has requested a node by {@code connect}. A leaf keeps it as a base, whether or
   * not it answers now, because no base would ever dial the leaf.
   */
  public void keepAsBase(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (!peers.joinsMesh()
        && candidate != null
        && (candidate.isConnected() || candidates.size() <= MAX_CANDIDATES)) {
      candidate.sighting.add(now, null, Sighting.FOREVER);
      candidate.become(members.isMember(node) ? Standing.MEMBER : Standing.STRANGER);
    }
  }

  /** Stops dialing and counting a node if it has turned out to be a leaf. */
  public void dropIfLeaf(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate == null || peers.expectsDials(node) || candidate.isUrgent()) {
      return;
    }
    if (!peers.joinsMesh() && candidate.sighting.isNamed()) {
      // It may be a base with a wrong setting, which would never dial this leaf afterwards.
      reports.solved(node);
    } else {
      candidate.handleEnded();
      candidates.drop(candidate);
      if (candidate.sighting.isConfigured()) {
        candidates.setAside(now, candidate);
      }
    }
  }

  /** Returns whether at least this many nodes are connected, or have not been tried yet. */
  public boolean expectsAtLeast(int nodes) {
    return candidates.expectsAtLeast(nodes)
        && candidates.expectsAtLeast(nodes + selection.possibleLeaves());
  }

  /** Returns whether settings, discovery or an earlier connection have named a node. */
  public boolean isCandidate(String node) {
    return candidates.get(node) != null;
  }

  /** Returns whether a requested node is about to be dialed. */
  public boolean isRequested(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.isUrgent();
  }

  @Override
  public void handleConnected(Now now, ConnectedPeer peer) {
    handleConnected(now, peer.node());
  }

  /** A connection was established, by either side. */
  void handleConnected(Now now, String node) {
    policy.handleConnected(now, candidates.getOrAdd(now, node));
    reports.solved(node);
    if (!peers.joinsMesh()) {
      candidates.unconnected().stream()
          .filter(this::isSpare)
          .forEach(each -> reports.solved(each.node));
    }
  }

  @Override
  public void handleJoined(String node) {
    reports.departures.remove(node);
    Candidate candidate = candidates.get(node);
    if (candidate != null
        && !candidate.isListed()
        && (peers.joinsMesh() || candidate.sighting.isNamed())) {
      candidate.become(Standing.MEMBER);
    }
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    String node = greeting.node();
    dropIfLeaf(now, node);
    if (!peers.expectsDials(node)) {
      releaseAddresses(now, node, false);
    }
    Candidate host = peers.expectsDials(node) ? candidates.takeBack(node) : null;
    Candidate candidate = candidates.get(node);
    if (host != null && candidate != null) {
      candidate.sighting.add(now, host.sighting.strategy(), Sighting.FOREVER);
      if (host.sighting.isListed()) {
        candidate.sighting.markListed();
      }
    }
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.isConnected()) {
      candidate.attempts.handleAnswered(now);
      addresses.getOrDefault(node, List.of()).forEach(each -> each.attempts.handleAnswered(now));
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    releaseAddresses(now, node, true);
  }

  private void releaseAddresses(Now now, String node, boolean atOnce) {
    addresses.getOrDefault(node, List.of()).forEach(each -> policy.handleEnded(now, each, atOnce));
    addresses.remove(node);
  }

  @Override
  public void handleEnded(Now now, String node, Ending ending) {
    dropIfLeaf(now, node);
    switch (ending) {
      case BROKEN -> handleBroken(now, node);
      case CLOSED -> handleClosed(now, node);
      case REFUSED -> {
        handleConnected(now, node);
        handleClosed(now, node);
      }
      case LEFT -> handleLeft(now, node);
    }
    policy.seekBases(now);
  }

  /**
   * The connection to a node ended. A member is dialed again immediately, but only once until a
   * connection is steady again.
   */
  void handleBroken(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.isConnected()) {
      policy.handleEnded(now, candidate, true);
    }
  }

  /** This node closed the connection. The other node is dialed again after the usual pause. */
  void handleClosed(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.isConnected()) {
      policy.handleEnded(now, candidate, false);
    }
  }

  /** A dial failed. */
  public void handleDialFailed(Now now, String node, DialFailure failure, String detail) {
    if (searched.remove(node) && selection.isConnected(node)) {
      return;
    }
    if (!peers.expectsDials(node)) {
      retryLater(now, node, DialFailure.SUPERSEDED, detail);
      dropIfLeaf(now, node);
      return;
    }
    long dialedNanos = selection.dialedNanos(now, node);
    if (failure == DialFailure.STALLED) {
      budget.handleStalled(now, node);
    } else if (failure != DialFailure.SUPERSEDED && !members.isLive(node) && !policy.awaitsHost()) {
      budget.giveTurnBack(node);
    }
    retryLater(now, node, failure, detail);
    if (!peers.isConnected(node) && failure != DialFailure.SUPERSEDED) {
      listener.handleNotReached(now, node, failure, dialedNanos);
    }
  }

  private void retryLater(Now now, String node, DialFailure failure, String detail) {
    Candidate candidate = candidates.get(node);
    if (candidate == null || !candidate.isDialing()) {
      return;
    }
    if (failure != DialFailure.SUPERSEDED) {
      failedDials++;
    }
    if (!isSpare(candidate)) {
      reports.handleFailed(now, candidate, failure, detail);
    }
    policy.handleFailed(now, candidate, failure);
    candidates.dropIfUnwanted(now, candidate);
  }

  /** After a failed dial, call {@link #handleDialFailed} first. */
  @Override
  public void handleIncompatible(String node, String reason) {
    Candidate candidate = candidates.get(node);
    if (candidate != null) {
      candidate.attempts.handleRefused(reason);
    }
  }

  @Override
  public void handleForgotten(String node) {
    Candidate candidate = candidates.get(node);
    if (candidate == null) {
      return;
    }
    if (candidate.sighting.strategy() == null && peers.joinsMesh()) {
      candidate.become(Standing.REMEMBERED);
      reports.solved(node);
    } else if (candidate.isListed()) {
      candidate.become(Standing.STRANGER);
    }
  }

  /** This node leaves the swarm. It accepts no further candidates. */
  @Override
  public void handleLeave(Now now) {
    left = true;
  }

  /**
   * A node has left the swarm. It is not dialed again unless a strategy reports it, and its absence
   * is no problem for {@link Departures#GRACE}.
   */
  public void handleLeft(Now now, String node) {
    reports.departures.add(now, node);
    reports.solved(node);
    Candidate candidate = candidates.get(node);
    if (candidate != null) {
      candidate.handleLeft();
      policy.pause(now, candidate);
      candidates.dropIfUnwanted(now, candidate);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return queue.untilDueNanos(now.nanos());
  }

  /** Dials the candidates that are due, in the order of the {@link DialQueue}. */
  @Override
  public void advance(Now now) {
    candidates.sweep(now);
    for (DialQueue.Place due = queue.due(now.nanos()); due != null; due = queue.due(now.nanos())) {
      Candidate candidate = candidates.get(due.ticket().node);
      if (due.reason().resumes()) {
        redials.begin(now, due);
      } else if (candidate != null && candidate.ticket.equals(due.ticket())) {
        begin(now, due, candidate);
      } else {
        lookAtLeaf(now, due.ticket().node);
      }
    }
  }

  private void begin(Now now, DialQueue.Place due, Candidate candidate) {
    if (isSpare(candidate) && !candidate.isUrgent()) {
      policy.pause(now, candidate);
    } else if (!candidates.dropIfUnwanted(now, candidate)
        && queue.begin(now, due, policy.need(candidate))) {
      candidate.handleDialed(now);
      startedDials++;
      transport.dial(candidate.node);
    }
  }

  /**
   * A leaf that has a base needs neither another leaf, nor a node that {@code connect} never
   * reached.
   */
  private boolean isSpare(Candidate candidate) {
    boolean isUnproven =
        candidate.sighting.isConfigured()
            && candidate.sighting.strategy() == null
            && !candidate.attempts.wasConnected()
            && !givenAddresses.contains(candidate.node);
    return (isUnproven || !peers.expectsDials(candidate.node)) && !policy.isAlone();
  }

  private void lookAtLeaf(Now now, String node) {
    candidates.setAside(now, Objects.requireNonNull(candidates.takeBack(node)));
    if (!isCandidate(node) && (!members.isLive(node) || peers.expectsDials(node))) {
      add(now, node).dialFor(Reason.LEAF, now.nanos());
    }
  }

  /** Returns whether the last dial to a node has failed. */
  public boolean isFailing(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null
        && candidate.attempts.failure() != null
        && !candidate.is(Standing.UNNEEDED);
  }

  /** Returns the nodes that {@linkplain #handleIncompatible refuse} this one, sorted by name. */
  public List<Refusal> refusals() {
    return Stream.concat(candidates.unconnected().stream(), candidates.connected())
        .map(Candidate::refusal)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(Refusal::node))
        .toList();
  }

  /** Returns whether this node has seen a node leave, and has not met it since. */
  public boolean hasLeft(String node) {
    return reports.departures.includes(node);
  }

  /** Returns whether a dial has failed, and the node may run nevertheless. */
  public boolean isAnyoneSilent() {
    return candidates.unconnected().stream()
        .filter(each -> !each.isOnlyRecalled())
        .anyMatch(
            each -> each.attempts.failure() != null && !each.attempts.failure().confirmsDeath());
  }

  /**
   * Returns the nodes that a list of members names now, and for each whether a Starling node may be
   * running under that name.
   */
  public Map<String, Boolean> listed(Now now) {
    Map<String, Boolean> listed = new HashMap<>();
    for (Candidate each : candidates.all()) {
      if (each.sighting.isListed() && each.sighting.holds(now)) {
        DialFailure failure = each.attempts.failure();
        // A hidden BEAM node answers, but never becomes a member.
        boolean isBeam =
            members.isBeam(each.node)
                || (each.isConnected() && each.isStranger() && each.attempts.hasAnswered());
        listed.put(each.node, !isBeam && (failure == null || failure.mayHideNode()));
      }
    }
    return listed;
  }

  /**
   * Returns whether a node that discovery has named runs, and is slow to admit this one. That lasts
   * across the pauses between two attempts. A stalled handshake may also be with a process that
   * hangs for good, so those count only until this node and its members outnumber them.
   *
   * @param isEmpty false if this node has started with shared data; it then ignores stalled ones
   */
  public boolean isBeingAdmitted(boolean isEmpty) {
    if (!peers.joinsMesh()) {
      return false;
    }
    int stalled = 0;
    for (Candidate each : candidates.all()) {
      if (each.isStranger() && each.sighting.isNamed() && !hasLeft(each.node)) {
        if (each.attempts.isUnanswered()) {
          return true;
        }
        stalled += each.attempts.isStalled() ? 1 : 0;
      }
    }
    return isEmpty && stalled > candidates.connected().filter(Candidate::isListed).count();
  }

  /** Returns whether the first dial of a candidate is due or has no result yet. */
  public boolean isContacting() {
    return candidates.hasUntried(1);
  }

  /**
   * Returns whether this node is still connecting to a full mesh in which not all watch each other.
   */
  public boolean isJoiningLargeSwarm() {
    return !selection.defersStrangers()
        && candidates.size() >= WatchRing.MESH
        && candidates.hasUntried(MANY_UNTRIED);
  }

  /** Returns the number of candidates, including connected ones. */
  public int candidates() {
    return candidates.size();
  }

  /** Returns how many reports and requests were dropped because there was no room. */
  public long refusedCandidates() {
    return refusedCandidates;
  }

  /** Returns the number of dials. */
  public long startedDials() {
    return startedDials;
  }

  /**
   * Returns the number of dials that failed. Those that were superseded by another connection do
   * not count.
   */
  public long failedDials() {
    return failedDials;
  }

  private Candidate add(Now now, String node) {
    Candidate candidate = candidates.getOrAdd(now, node);
    candidate.dialAt(policy.firstDialNanos(now, self, node));
    candidate.become(selection.defersStrangers() ? Standing.DEFERRED : Standing.STRANGER);
    return candidate;
  }
}
