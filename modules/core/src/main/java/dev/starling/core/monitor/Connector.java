package dev.starling.core.monitor;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Ending;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.SlownessView;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Decides which nodes to dial, and when to retry. It never closes a connection.
 *
 * <p><b>Candidates.</b> A node is dialed while a discovery strategy reports it, and while it is in
 * the list of members, which includes {@code forget-after} once it is down. A member that no
 * strategy ever reported is dialed after that, too, every few minutes. Otherwise two partitions
 * that were separated for long would never join again.
 *
 * <p><b>Back-off.</b> After a lost connection the node is dialed again immediately. After a failure
 * the pause doubles up to a minute, with jitter. A steady connection resets the back-off: one on
 * which the node answered at least a second after it was established. So a peer that accepts and
 * closes connections is dialed no more often than one that refuses them. A heartbeat ends the
 * pause, and two nodes that are out of reach have none ({@link Outages}).
 *
 * <p><b>Bounds.</b> There are at most {@value #MAX_CANDIDATES} strangers, with a separate limit for
 * each strategy; {@value #MAX_CANDIDATES} requests; {@value #MAX_REMEMBERED} forgotten members; and
 * {@value #MAX_DIALS} concurrent dials. Anybody on the network can make up names, so strangers
 * never displace members or requests, and use at most {@value #MAX_STRANGER_DIALS} of the dials. A
 * stranger that could not be connected makes room for one that was not tried yet. If there is no
 * room, the new stranger is counted and dropped; its strategy will report it again. The list of
 * members has its own limit.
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
public final class Connector implements Protocol {
  public static final int MAX_CANDIDATES = 1_024;
  public static final int MAX_DIALS = 32;
  static final int MAX_STRANGER_DIALS = 28;
  static final int MAX_REMEMBERED = 256;

  /** With this number of untried candidates, a node is still joining a large full mesh. */
  private static final int MANY_UNTRIED = 16;

  /** Number of consecutive failures after which a stranger is reported as a problem. */
  private static final int LASTING_FAILURES = 3;

  static final long FIRST_PAUSE_NANOS = 500_000_000L;
  static final long LONGEST_PAUSE_NANOS = 60_000_000_000L;
  static final long LONGEST_PAUSE_OF_REMEMBERED_NANOS = 300_000_000_000L;

  /**
   * A base that is back dials neither leaves nor nodes behind NAT, so one without any base must ask
   * often.
   */
  static final long LONGEST_PAUSE_WITHOUT_BASE_NANOS = 10_000_000_000L;

  static final long STEADY_NANOS = 1_000_000_000L;

  /**
   * How long a member's report of a neighbor counts. Members are asked for their neighbors every 10
   * s.
   */
  private static final Duration MENTION_HOLDS = Duration.ofMinutes(1);

  /** A node that is heard, but cannot be connected, has its pause ended at most this often. */
  static final long HEARD_INTERVAL_NANOS = 15_000_000_000L;

  private static final String CROWDED_TEXT =
      "no connection in time; it is out of reach, or the channel is too crowded for a handshake";

  /** A dial that waits for a jam looks this often whether it has ended. */
  private static final long JAM_LOOK_NANOS = 2_000_000_000L;

  private static final Duration FOREVER = Duration.ofDays(36_525);

  private final String self;
  private final RandomGenerator random;
  private final Consumer<String> dial;
  private final PeerView peers;
  private final MembershipView members;
  private final SlownessView slowness;
  private final Problems problems;
  private final HealthListener listener;
  private final EventSink events;
  private final DialQueue queue = new DialQueue();
  private final Departures departures = new Departures();
  private final DialBackoff backoff;
  private final ConfiguredLeaves configuredLeaves = new ConfiguredLeaves();
  private final Candidates candidates;
  private final DialSelection selection;

  private boolean completesMesh;

  private boolean left;

  private long refusedCandidates;
  private long startedDials;
  private long failedDials;

  /**
   * Creates a connector without candidates.
   *
   * @param self the name of this node, which is never dialed
   * @param dial see {@link dev.starling.core.port.Transport#dial}
   */
  public Connector(
      String self,
      RandomGenerator random,
      Consumer<String> dial,
      PeerView peers,
      MembershipView members,
      SlownessView slowness,
      Problems problems,
      HealthListener listener,
      EventSink events) {
    this.self = self;
    this.random = random;
    this.backoff = new DialBackoff(random);
    this.dial = dial;
    this.peers = peers;
    this.members = members;
    this.slowness = slowness;
    this.problems = problems;
    this.listener = listener;
    this.events = events;
    this.candidates = new Candidates(queue, this::noLongerFailing);
    this.selection = new DialSelection(candidates, peers.isLeaf(), this::noLongerFailing);
  }

  DialBackoff backoff() {
    return backoff;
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
    if (left || (peers.isLeaf(node) && !peers.isLeaf()) || node.equals(self)) {
      return;
    }
    Candidate candidate = candidates.get(node);
    if (candidate == null) {
      if (!candidates.hasRoom(now, maxOfStrategy, c -> strategy.equals(c.strategy))
          || !candidates.hasRoom(now, MAX_CANDIDATES, any -> true)) {
        refusedCandidates++;
        return;
      }
      candidate = add(now, node);
    }
    if (candidate.strategy == null) {
      candidate.strategy = strategy;
    }
    if (holds.compareTo(FOREVER) >= 0) {
      candidate.sightedForever = true;
      return;
    }
    candidate.sight(now.nanos(), holds);
  }

  /** A packet of a node has arrived, so it runs and a path leads to it. That ends its pause. */
  public void handleHeard(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate == null
        || candidate.lastFailure == null
        || candidate.lastFailure == DialFailure.REJECTED
        || candidate.unneeded
        || (candidate.heardNanos != null
            && now.nanos() - candidate.heardNanos < HEARD_INTERVAL_NANOS)) {
      return;
    }
    candidate.heardNanos = now.nanos();
    endPause(now, candidate);
  }

  private void endPause(Now now, Candidate candidate) {
    if (candidate.isStranger()) {
      candidate.nextDialNanos = now.nanos();
      queue.update(candidate);
    } else {
      makeUrgent(now, candidate);
    }
  }

  /**
   * A member reported that it is connected to a node. The node is dialed for {@link
   * #MENTION_HOLDS}.
   */
  public void handleReported(Now now, String node) {
    if (left || peers.isLeaf() || peers.isLeaf(node) || node.equals(self)) {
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
    candidate.sight(now.nanos(), MENTION_HOLDS);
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
    if (candidate.state != Candidate.State.CONNECTED) {
      candidate.passesJam = true;
      makeUrgent(now, candidate);
    }
    return true;
  }

  /** The application has connected to a node. A leaf keeps it as a base, even if it leaves. */
  public void keepAsBase(String node) {
    Candidate candidate = candidates.get(node);
    if (peers.isLeaf() && candidate != null) {
      candidate.sightedForever = true;
      candidate.listed = members.isMember(node);
    }
  }

  /** Stops dialing and counting a node if it has turned out to be a leaf. */
  public void dropIfLeaf(String node) {
    Candidate candidate = candidates.get(node);
    if (candidate == null || !peers.isLeaf(node) || candidate.urgent) {
      return;
    }
    if (peers.isLeaf() && candidate.isNamed()) {
      // It may be a base with a wrong setting, which would never dial this leaf afterwards.
      noLongerFailing(node);
    } else {
      enter(candidate, Candidate.State.IDLE);
      candidates.stopRemembering(candidate);
      candidates.drop(candidate);
      if (candidate.sightedForever && candidate.strategy != null) {
        configuredLeaves.add(node, candidate.strategy);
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
    return candidate != null && candidate.urgent;
  }

  @Override
  public void handleConnected(Now now, ConnectedPeer peer) {
    handleConnected(now, peer.node());
  }

  /** A connection was established, by either side. */
  void handleConnected(Now now, String node) {
    Candidate candidate = candidates.getOrAdd(node);
    Outages.lostWith(candidate, candidates.unconnected()).forEach(other -> endPause(now, other));
    queue.handleTried(now.nanos(), candidate);
    enter(candidate, Candidate.State.CONNECTED);
    queue.handleConnected(now.nanos(), candidate);
    candidate.wasConnected = true;
    candidate.connectedNanos = now.nanos();
    candidate.nextDialNanos = now.nanos();
    candidate.urgent = false;
    candidate.lastFailure = null;
    candidate.sentinel = false;
    noLongerFailing(node);
  }

  @Override
  public void handleJoined(String node) {
    departures.remove(node);
    dropIfLeaf(node);
    Candidate candidate = candidates.get(node);
    if (candidate != null && (!peers.isLeaf() || candidate.isNamed())) {
      candidate.listed = true;
      candidates.stopRemembering(candidate);
    }
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    String strategy =
        peers.isLeaf(greeting.node()) ? null : configuredLeaves.remove(greeting.node());
    if (strategy != null) {
      handleDiscovered(now, strategy, MAX_CANDIDATES, greeting.node(), FOREVER);
    }
  }

  @Override
  public void handleAnswered(Now now, String node, PeerKind kind, long sequence) {
    Candidate candidate = candidates.get(node);
    if (candidate == null || candidate.state != Candidate.State.CONNECTED) {
      return;
    }
    candidate.answeredNanos = now.nanos();
    if (now.nanos() - candidate.connectedNanos >= STEADY_NANOS) {
      candidate.attempts = 0;
      candidate.heardNanos = null;
      candidate.retriedAtOnce = false;
    }
  }

  @Override
  public void handleEnded(Now now, String node, Ending ending) {
    dropIfLeaf(node);
    switch (ending) {
      case BROKEN -> handleBroken(now, node);
      case CLOSED -> handleClosed(now, node);
      case REFUSED -> {
        handleConnected(now, node);
        handleClosed(now, node);
      }
      case LEFT -> handleLeft(now, node);
    }
    if (lacksBase()) {
      List.copyOf(candidates.unconnected()).stream()
          .filter(
              each ->
                  isSoughtAsBase(each)
                      && each.nextDialNanos - now.nanos() > LONGEST_PAUSE_WITHOUT_BASE_NANOS)
          .forEach(each -> pause(now, each));
    }
  }

  /**
   * The connection to a node ended. A member is dialed again immediately, but only once until a
   * connection is steady again.
   */
  void handleBroken(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate == null || candidate.state != Candidate.State.CONNECTED) {
      return;
    }
    enter(candidate, Candidate.State.IDLE);
    if (candidate.listed && !candidate.retriedAtOnce && !candidate.unneeded) {
      candidate.retriedAtOnce = true;
      candidate.passesJam = true;
      makeUrgent(now, candidate);
    } else {
      pause(now, candidate);
    }
  }

  /** This node closed the connection. The other node is dialed again after the usual pause. */
  void handleClosed(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.state == Candidate.State.CONNECTED) {
      enter(candidate, Candidate.State.IDLE);
      pause(now, candidate);
    }
  }

  /** A dial failed. */
  public void handleDialFailed(Now now, String node, DialFailure failure, String detail) {
    if (peers.isLeaf(node)) {
      retryLater(now, node, DialFailure.SUPERSEDED, detail);
      dropIfLeaf(node);
      return;
    }
    long dialedNanos = selection.dialedNanos(now, node);
    if (failure == DialFailure.STALLED && !slowness.isLagging()) {
      backoff.handleStalled(now, node);
    }
    if (failure != DialFailure.STALLED
        && failure != DialFailure.SUPERSEDED
        && !members.isLive(node)) {
      backoff.giveTurnBack(now, node);
    }
    retryLater(now, node, failure, detail);
    if (!peers.isConnected(node) && failure != DialFailure.SUPERSEDED) {
      listener.handleNotReached(now, node, failure, dialedNanos);
    }
  }

  private void noLongerFailing(String node) {
    problems.solved(Problem.Kind.PEER, node);
    problems.solved(Problem.Kind.CANDIDATE, node);
  }

  private void retryLater(Now now, String node, DialFailure failure, String detail) {
    Candidate candidate = candidates.get(node);
    if (candidate == null || candidate.state != Candidate.State.DIALING) {
      return;
    }
    queue.handleTried(now.nanos(), candidate);
    enter(candidate, Candidate.State.IDLE);
    if (failure != DialFailure.SUPERSEDED) {
      failedDials++;
    }
    boolean expected = failure == DialFailure.SUPERSEDED || departures.explains(now, node, failure);
    String strategy = candidate.strategy;
    if (strategy != null && failure != candidate.lastFailure && !expected) {
      events.emit(new SwarmEvent.DiscoveryFailed(now.epochMillis(), strategy, node, detail));
    }
    candidate.lastFailure = failure;
    boolean isStranger = candidate.isStranger() && !candidate.sightedForever;
    if (!candidate.isReported(now.nanos()) && members.isReplaced(node)) {
      noLongerFailing(node);
    } else if (!expected
        && !candidate.remembered
        && !candidate.unneeded
        && (!isStranger || candidate.attempts >= LASTING_FAILURES)) {
      Problem.Kind kind = isStranger ? Problem.Kind.CANDIDATE : Problem.Kind.PEER;
      problems.report(
          now.epochMillis(),
          kind,
          node,
          candidate.isOutOfReach() && Upkeep.isCrowded(problems) ? CROWDED_TEXT : detail);
    }
    // A leaf that has a base does not spend its data volume on finding a second one sooner.
    candidate.sentinel =
        (!peers.isLeaf() || selection.isAlone())
            && failure != DialFailure.STALLED
            && Outages.isSentinel(candidate, candidates, selection.isAlone());
    pause(now, candidate);
    if (candidate.urgent) {
      makeUrgent(now, candidate);
    } else if (candidate.sentinel) {
      long dueNanos = selection.dialedNanos(now, node) + Outages.SENTINEL_INTERVAL_NANOS;
      candidate.nextDialNanos = WatchSchedule.earlier(candidate.nextDialNanos, dueNanos);
      queue.update(candidate);
    }
    candidates.dropIfUnwanted(now, candidate);
  }

  @Override
  public void handleForgotten(String node) {
    Candidate candidate = candidates.get(node);
    if (candidate == null) {
      return;
    }
    candidate.listed = false;
    candidate.unneeded = false;
    if (candidate.strategy == null && !peers.isLeaf()) {
      candidates.remember(candidate);
      noLongerFailing(node);
    }
    candidates.place(candidate);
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
    departures.add(now, node);
    noLongerFailing(node);
    Candidate candidate = candidates.get(node);
    if (candidate != null) {
      candidate.unneeded = false;
      if (candidate.state != Candidate.State.DIALING) {
        enter(candidate, Candidate.State.IDLE);
      }
      candidate.sighted = false;
      candidate.answeredNanos = null;
      candidate.listed = false;
      candidate.urgent = false;
      candidates.stopRemembering(candidate);
      pause(now, candidate);
      candidates.dropIfUnwanted(now, candidate);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return Math.min(queue.untilDueNanos(now.nanos()), configuredLeaves.untilDueNanos(now));
  }

  /** Dials the candidates that are due, in the order of the {@link DialQueue}. */
  @Override
  public void advance(Now now) {
    candidates.sweep(now);
    configuredLeaves
        .takeDue(now, node -> !members.isLive(node) || !peers.isLeaf(node))
        .forEach(node -> handleRequested(now, node));
    queue.setLagging(slowness.isLagging());
    for (Candidate candidate = queue.due(now.nanos());
        candidate != null;
        candidate = queue.due(now.nanos())) {
      if (peers.isLeaf(candidate.node) && !candidate.urgent && !selection.isAlone()) {
        pause(now, candidate);
      } else if (backoff.untilAllowedNanos(now) > 0 && !mayPassJam(candidate)) {
        candidate.nextDialNanos =
            now.nanos() + Math.min(backoff.untilAllowedNanos(now), JAM_LOOK_NANOS);
        queue.update(candidate);
      } else if (waitsForTurn(now, candidate)) {
        candidate.nextDialNanos = now.nanos() + JAM_LOOK_NANOS;
        queue.update(candidate);
      } else if (!candidates.dropIfUnwanted(now, candidate)) {
        enter(candidate, Candidate.State.DIALING);
        candidate.urgent = false;
        candidate.dialedNanos = now.nanos();
        startedDials++;
        if (!mayPassJam(candidate)) {
          backoff.handleDial(now);
        }
        candidate.passesJam = false;
        dial.accept(candidate.node);
      }
    }
  }

  /** Returns whether the last dial to a node has failed. */
  public boolean isFailing(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.lastFailure != null && !candidate.unneeded;
  }

  /** Returns whether a dial has failed, and the node may run nevertheless. */
  public boolean isAnyoneSilent() {
    return candidates.unconnected().stream()
        .anyMatch(each -> each.lastFailure != null && !each.lastFailure.confirmsDeath());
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

  /**
   * A lone node cannot tell a jam from suspended peers or from an outage, so it holds back only
   * dials that timed out, and not those to its sentinels. A configured node that no relay reaches
   * may know nobody, and depends on being dialed.
   */
  private boolean mayPassJam(Candidate candidate) {
    boolean isMissed = candidate.sightedForever && !members.isLive(candidate.node);
    return candidate.passesJam
        || (selection.isAlone() && candidate.sentinel)
        || ((selection.isAlone() || isMissed) && !candidate.isOutOfReach());
  }

  private boolean waitsForTurn(Now now, Candidate candidate) {
    if (candidate.sightedForever
        || candidate.passesJam
        || !candidate.isWanted(now.nanos())
        || !backoff.hasTurns(candidates.size())) {
      return false;
    }
    boolean hasLostRelay =
        candidate.lastFailure == null
            && members.snapshot(now).stream()
                .anyMatch(
                    each ->
                        each.node().equals(candidate.node) && each.status() == NodeStatus.SUSPECT);
    return !backoff.takeTurn(
        now, candidate.node, selection.isAlone() || hasLostRelay ? 1 : candidates.size());
  }

  private Candidate add(Now now, String node) {
    Candidate candidate = candidates.getOrAdd(node);
    candidate.deferred = selection.defersStrangers();
    candidate.addedNanos = now.nanos();
    candidate.nextDialNanos =
        now.nanos()
            + (candidates.hasUntried(FirstDial.AT_ONCE)
                ? FirstDial.delayNanos(self, node, random)
                : 0);
    enter(candidate, Candidate.State.IDLE);
    return candidate;
  }

  private void makeUrgent(Now now, Candidate candidate) {
    candidate.urgent = true;
    candidate.nextDialNanos = now.nanos();
    queue.update(candidate);
  }

  private void enter(Candidate candidate, Candidate.State state) {
    queue.entering(candidate, state);
    selection.entering(candidate, state);
    candidate.state = state;
    candidates.place(candidate);
  }

  /** Schedules the next dial after 50 to 100 % of a pause that doubles each time. */
  private void pause(Now now, Candidate candidate) {
    int doublings = Math.min(candidate.attempts++, 16);
    long longestNanos =
        candidate.remembered ? LONGEST_PAUSE_OF_REMEMBERED_NANOS : LONGEST_PAUSE_NANOS;
    if (isSoughtAsBase(candidate)) {
      longestNanos = LONGEST_PAUSE_WITHOUT_BASE_NANOS;
    }
    long pauseNanos = Math.min(FIRST_PAUSE_NANOS << doublings, longestNanos);
    candidate.nextDialNanos = now.nanos() + pauseNanos / 2 + random.nextLong(pauseNanos / 2 + 1);
    queue.update(candidate);
  }

  /** Returns whether this node has a connection to none of the nodes that it was given. */
  private boolean lacksBase() {
    return peers.isLeaf()
        ? selection.isAlone()
        : candidates.size() <= WatchRing.MESH && !candidates.isAnyHostConnected();
  }

  private boolean isSoughtAsBase(Candidate candidate) {
    return (peers.isLeaf() || candidate.sightedForever)
        && !peers.isLeaf(candidate.node)
        && candidate.lastFailure != DialFailure.REJECTED
        && (candidate.wasConnected || selection.isAlone())
        && lacksBase();
  }
}
