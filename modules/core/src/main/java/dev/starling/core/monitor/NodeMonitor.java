package dev.starling.core.monitor;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.ElectionView;
import dev.starling.core.port.Ending;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.SlownessView;
import dev.starling.core.port.Timed;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Failure detector: decides which nodes are alive. It pings each connected node once per interval,
 * and derives the {@link NodeStatus} from how long the node has been silent.
 *
 * <p><b>Silence.</b> A node that fails does so between its last answer and the next ping, which it
 * misses. Silence is measured from the middle of that time, so a status changes at most half an
 * interval too early or too late. If this process was suspended or overloaded, the delay of its own
 * timers is subtracted from the silence of every node, before any queued answer is processed. This
 * is the idea of Lifeguard (Dadgar et al. 2018), with the measured delay instead of a multiplier.
 *
 * <p><b>Traffic.</b> Any received bytes prove that a node is alive, even part of a large message
 * that delays its answers. So before the status of a silent node changes, the monitor checks when
 * its connection last received anything. Traffic postpones the change, and continued traffic makes
 * a suspect node healthy. It does not revive a node that is down.
 *
 * <p><b>Indirect probes</b> (SWIM, Das et al. 2002): starting one interval before a node becomes
 * suspect, the monitor asks two other members per interval to ping it. If one of them gets an
 * answer, the node is alive {@code via} that member.
 *
 * <p><b>A connection that does not answer</b> is reported whatever the status is, since helpers or
 * traffic may keep the node healthy. Messages then take a relay, and the node is dialed again.
 *
 * <p><b>Many members.</b> Beyond {@link WatchRing#MESH} nodes, each node is watched by a few others
 * only ({@link WatchRing}), so the number of pings per node stays constant. Nodes that are not
 * watched are pinged rarely. When a watched node falls silent, its watchers ask all members instead
 * of two to ping it, and all members watch it until it answers. So each node still decides by
 * itself, and as early as in a small swarm.
 *
 * <p><b>A lost connection</b> does not change the status by itself. If the node cannot be connected
 * again, it is suspect immediately, unless another member still reaches it.
 *
 * <p><b>Down</b> lasts until the node answers a ping; a new connection is not enough. The only
 * exception is a relay that still has a link to the node long after it was declared down. A
 * different creation under the same name means that the old process has ended and another one has
 * started.
 *
 * <p>Not thread-safe.
 */
public final class NodeMonitor implements PeerListener, Timed {

  private final String self;
  private final RandomGenerator random;
  private final MemberPlaces places;
  private final ProtocolEffects effects;
  private final PeerView peers;
  private final SlownessView slowness;
  private final Supplier<ElectionView> election;
  private final BooleanSupplier hasPartialView;
  private final HealthListener listener;
  private final Deadlines deadlines;
  private final WatchSchedule schedule;
  private final EndedIncarnations ended;
  private final MemberList members;
  private final LiveChanges liveChanges = new LiveChanges();
  private final Membership membership;
  private final IndirectProbes probes;
  private final IndirectHealth indirect;
  private long relayedDownAfterNanos;
  private long lastSequence;

  /**
   * Creates a monitor without members.
   *
   * @param self the name of this node, which is not in its own list of members
   */
  public NodeMonitor(
      String self,
      HealthConfig config,
      RandomGenerator random,
      PeerView peers,
      SlownessView slowness,
      Supplier<ElectionView> election,
      BooleanSupplier hasPartialView,
      HealthListener listener,
      ProtocolEffects effects) {
    this.peers = peers;
    this.members = new MemberList(peers);
    this.slowness = slowness;
    this.election = election;
    this.hasPartialView = hasPartialView;
    this.listener = listener;
    this.places = new MemberPlaces(config.maxMembers());
    this.self = self;
    this.random = random;
    this.effects = effects;
    this.deadlines = new Deadlines(config);
    this.schedule = new WatchSchedule(self, deadlines, peers.slices());
    this.membership = new Membership(members, schedule);
    this.probes = new IndirectProbes(members, schedule, peers, random, effects);
    this.ended = new EndedIncarnations(deadlines.downAfterNanos);
    this.indirect = new IndirectHealth(this, members, schedule, deadlines, peers, ended);
  }

  /** Returns the bounds of the list of members. */
  public MemberPlaces places() {
    return places;
  }

  /** Returns the current members, for reading. */
  public Membership members() {
    return membership;
  }

  /** Returns how long pings may go without an answer before {@link Contact#UNANSWERED}. */
  public long unansweredAfterNanos() {
    return deadlines.unansweredAfterNanos;
  }

  /** Returns the part that judges members by the links of other nodes. */
  public IndirectHealth indirect() {
    return indirect;
  }

  /**
   * A process was found under a node name. If another one was known under that name, it has ended.
   */
  public void handleIncarnation(Now now, String node, long creation) {
    MonitoredNode known = members.get(node);
    if (known != null && known.creation != creation) {
      disconnected(known);
      declareDown(now, known, DownReason.NEW_INCARNATION);
      ended.add(now, node, known.creation);
    }
  }

  /**
   * Makes a connected node a member.
   *
   * @param silentSinceNanos when it last showed that it is alive
   * @return false if nothing was done because the list is full of nodes that are not down
   */
  public boolean handleConnected(
      Now now, ConnectedPeer peer, PeerKind kind, long silentSinceNanos) {
    subtractOwnDelay(now);
    handleIncarnation(now, peer.node(), peer.creation());
    MonitoredNode known = members.get(peer.node());
    if (known != null && known.creation == peer.creation()) {
      known.connected();
      members.changed(known);
      schedule.memberChanged(known);
      if (known.isDown()) {
        // Its silence is measured from now on. If it does not answer, the connection is closed
        // again.
        known.silence.beginAt(silentSinceNanos);
      }
      ping(now, known);
      return true;
    }
    MonitoredNode member = new MonitoredNode(peer.node(), peer.creation(), kind, deadlines, now);
    member.silence.beginAt(silentSinceNanos);
    boolean added = add(now, member, kind == PeerKind.STARLING && peers.isLeaf(peer.node()));
    if (added) {
      ping(now, member);
    }
    return added;
  }

  /**
   * Adds a member in place of an earlier process of that node. Returns false if there is no room.
   */
  boolean add(Now now, MonitoredNode member, boolean isLeaf) {
    if (!places.hasRoom(member.node, isLeaf) && !forgetOldest(now, isLeaf)) {
      return false;
    }
    MonitoredNode known = members.get(member.node);
    if (known != null) {
      member.follow(known);
      schedule.remove(known);
      places.release(known);
    }
    places.take(member.node, isLeaf);
    members.put(member);
    countLive(now, member, known != null);
    schedule.memberChanged(member);
    emitStatus(now, member, null);
    effects.emit(new SwarmEvent.NodeUp(now.epochMillis(), member.node, member.kind()));
    return true;
  }

  /** A node sent its kind and its incarnation. */
  public void handleIdentified(String node, PeerKind kind, long incarnation) {
    MonitoredNode member = members.get(node);
    if (member != null) {
      if (member.kind() != kind) {
        member.showsKind(kind);
        schedule.memberChanged(member);
      }
      member.identified(incarnation);
      members.identityChanged(member);
      schedule.touch(member);
    }
  }

  /** A node has turned out to be a leaf, or to be none. */
  public void handleLeafChanged(String node) {
    MonitoredNode member = members.get(node);
    if (member != null) {
      members.identityChanged(member);
    }
  }

  /**
   * Sets who learns the name of each member that comes or goes, or whose status, contact, path or
   * incarnation changes. It is called in the middle of the change, so it must only note the name.
   */
  public void watch(Consumer<String> watcher) {
    members.watch(watcher);
  }

  @Override
  public void handleEnded(Now now, String node, Ending ending) {
    if (ending == Ending.BROKEN) {
      handleBroken(node);
    } else if (ending == Ending.LEFT) {
      handleLeft(now, node);
    } else if (ending == Ending.CLOSED) {
      // A known process joins before a late hello, which can then be a reason to close.
      MonitoredNode member = members.get(node);
      if (member != null && member.isConnected()) {
        disconnected(member);
      }
    }
  }

  @Override
  public void handleNotReached(Now now, String node, DialFailure failure, long dialedNanos) {
    if (membership.hasJoinedAfter(node, dialedNanos)) {
      return; // The failure may concern an earlier process of that node.
    }
    if (failure.confirmsDeath()) {
      DownReason reason =
          failure == DialFailure.NAME_GONE ? DownReason.NAME_GONE : DownReason.REFUSED;
      handleRefusal(now, node, reason);
    } else {
      handleUnreachable(now, node);
    }
  }

  /** The connection to a node ended. That does not change its status yet. */
  void handleBroken(String node) {
    MonitoredNode member = members.get(node);
    if (member != null) {
      disconnected(member);
    }
  }

  /**
   * A node without a connection could not be connected, and it is not known whether it has ended.
   */
  public void handleUnreachable(Now now, String node) {
    MonitoredNode member = members.get(node);
    if (member != null
        && !member.isConnected()
        && member.via() == null
        && member.status() == NodeStatus.HEALTHY) {
      setStatus(now, member, NodeStatus.SUSPECT);
    }
  }

  /** The process of a node has certainly ended. Ignored if the node is connected. */
  public void handleConfirmedDown(Now now, String node, DownReason reason) {
    MonitoredNode member = members.get(node);
    if (member != null && !member.isConnected()) {
      declareDown(now, member, reason);
    }
  }

  /** The address of a node has refused a dial. Ignored if the node is connected. */
  private void handleRefusal(Now now, String node, DownReason reason) {
    MonitoredNode member = members.get(node);
    if (member == null || member.isConnected()) {
      return;
    }
    if (!peers.wasAtItsAddress(node)) {
      member.address.distrust();
    }
    boolean isProof = member.address.handleRefusal(now, reason);
    boolean isHeard = member.hasPath() || member.silence.untilDoubtNanos(now.nanos()) > 0;
    if (isProof || (member.address.refusal() != null && !isHeard)) {
      declareDown(now, member, reason);
    } else {
      handleUnreachable(now, node);
    }
  }

  /**
   * A node has left the swarm, and its connection is closed. It is down, and removed from the list
   * at once.
   */
  public void handleLeft(Now now, String node) {
    MonitoredNode member = members.get(node);
    if (member != null) {
      disconnected(member);
      declareDown(now, member, DownReason.LEFT);
      ended.add(now, node, member.creation);
      forget(now, member);
    }
  }

  /** Removes a member from the list if it is down, and returns whether it was. */
  public boolean forgetDown(Now now, String node) {
    MonitoredNode member = members.get(node);
    if (member == null || !member.isDown()) {
      return false;
    }
    forget(now, member);
    return true;
  }

  /** A node answered the ping with that sequence number, on time or late. */
  public void handleAnswered(Now now, String node, long sequence) {
    MonitoredNode member = members.get(node);
    if (member == null || !member.isConnected()) {
      return;
    }

    member.pings.answered(sequence, now.nanos());
    member.heardBy(null);
    alive(now, member);
    probes.handleAnswered(member);
    if (member.changeContact(Contact.ANSWERING)) {
      members.changed(member);
      listener.handleContact(now, node, Contact.ANSWERING);
    }
  }

  /**
   * This node answers a ping of a member. Its own ping goes along if that is nearly due.
   *
   * @param rttMicros what the member has measured with the last answer of this node, or 0. That
   *     shows a link that works in both directions, and stands in for a ping of this node
   * @return the number of the ping that thereby counts as answered
   */
  public OptionalLong handlePinged(Now now, String node, long rttMicros) {
    MonitoredNode member = members.get(node);
    if (member == null || !member.isConnected()) {
      return OptionalLong.empty();
    }
    long waitNanos = member.deadlines().intervalNanos / 2 * 3;
    boolean isFresh = member.pings.received(now.nanos()) <= waitNanos;
    if (rttMicros > 0
        && isFresh
        && member.deadlines().sharesPings()
        && member.isReachable()
        && member.pings.isMeasured()) {
      member.pings.sent(
          ++lastSequence, now.nanos() - 1_000 * Math.min(rttMicros, waitNanos / 1_000));
      member.pings.sendNextAt(now.nanos() + waitNanos);
      listener.handlePinging(node, PeerKind.STARLING, lastSequence);
      return OptionalLong.of(lastSequence);
    }
    if (schedule.isPingNearlyDue(now, member)) {
      subtractOwnDelay(now);
      ping(now, member);
    }
    return OptionalLong.empty();
  }

  /**
   * Sets the times of the link to a connected member. Shorter ones are only taken at the moment of
   * an answer, or a silence that was in order would count against it.
   */
  void setPace(Now now, String node, Deadlines next) {
    MonitoredNode member = members.get(node);
    if (member == null || Objects.equals(next.pace(), member.deadlines().pace())) {
      return;
    }
    long addedNanos = next.intervalNanos - member.deadlines().intervalNanos;
    if (addedNanos < 0 && member.deadlines().paced && !member.pings.hasJustAnswered(now.nanos())) {
      return;
    }
    member.silence.setPace(next);
    if (addedNanos < 0) {
      member.silence.beginAt(now.nanos());
      member.pings.sendNextNoLaterThan(now.nanos() + random.nextLong(next.intervalNanos));
    } else if (addedNanos > 0 && member.pings.isMeasured()) {
      // Otherwise the pings of all links would stay as close together as they were.
      member.pings.sendNextAt(
          now.nanos() + member.pings.untilNextNanos(now.nanos()) + random.nextLong(addedNanos));
    } else if (!member.pings.isMeasured()) {
      member.pings.sendNextNoLaterThan(schedule.nextPingNanos(now.nanos(), member, members));
    }
    schedule.memberChanged(member);
    schedule.touch(member);
    listener.handlePace(node, next.pace());
  }

  /** A new connection begins with the pace of the last one. */
  void announcePace(String node) {
    listener.handlePace(node, membership.pace(node));
  }

  /** News through relays are as slow as the most stretched link. Zero if none is stretched. */
  void setRelayedDownAfter(long nanos) {
    relayedDownAfterNanos = nanos;
  }

  /** Returns the times of the settings of this node. */
  Deadlines deadlines() {
    return deadlines;
  }

  MemberList list() {
    return members;
  }

  Collection<MonitoredNode> connected() {
    return members.connected();
  }

  /** Returns how many members share a link with partial views; 1 without them. */
  double membersForEachLink() {
    return hasPartialView.getAsBoolean()
        ? members.size() / Math.max(1.0, members.connected().size())
        : 1;
  }

  /** A helper got an answer from a node that this node had asked it to ping. */
  public void handleProbed(Now now, String helper, String target) {
    MonitoredNode member = members.get(target);
    if (member != null && !member.isDown() && !indirect.ignores(target)) {
      member.heardBy(helper);
      alive(now, member);
    }
  }

  /** Sets whether a connected member is pinged in every interval, however many others there are. */
  public void setAlwaysWatched(Now now, String node, boolean watched) {
    MonitoredNode member = members.get(node);
    if (member != null && member.isAlwaysWatched() != watched) {
      member.setAlwaysWatched(watched);
      schedule.watch(now, member);
    }
  }

  /** Sets whether many more members will connect soon. If so, the monitor uses the ring at once. */
  public void expectManyMembers(boolean expected) {
    schedule.setGrowsLarge(expected);
  }

  /** Schedules extra pings to a node, one per interval, to refresh the quality of its link. */
  public void measureAgain(String node) {
    MonitoredNode member = members.get(node);
    if (member != null) {
      schedule.addPings(member);
    }
  }

  /** A member asks this node to ping another one. */
  public void handleProbe(Now now, String asker, String target) {
    subtractOwnDelay(now);
    MonitoredNode member = members.get(target);
    if (member != null && probes.handleRequest(now, asker, member)) {
      ping(now, member);
    }
  }

  /** For tests: returns whether the schedule misses no deadline of any member. */
  boolean isScheduled(Now now) {
    return schedule.isComplete(now, members);
  }

  @Override
  public long untilNextNanos(Now now) {
    long untilNanos = schedule.untilNextNanos(now);
    return members.isBusy() ? 0 : untilNanos;
  }

  @Override
  public void handleRightsChanged() {
    members.handleRightsChanged();
  }

  @Override
  public void advance(Now now) {
    subtractOwnDelay(now);
    if (members.isBusy()) {
      members.advance();
    }
    for (MonitoredNode member : schedule.due(now, members)) {
      judge(now, member);
      if (!member.isConnected() || !schedule.isPingDue(now, member)) {
        continue;
      }
      if (member.pings.awaitedSinceNanos() != null && sparesPings(member)) {
        member.pings.sendNextAt(schedule.nextPingNanos(now.nanos(), member, members));
        schedule.touch(member);
      } else {
        ping(now, member);
      }
    }
  }

  /**
   * Returns whether a ping waits for the answer to the last one. More would add to a jam, such as
   * that after a fade or of leaves that start together, or be most of the work in an overloaded
   * large swarm.
   */
  private boolean sparesPings(MonitoredNode member) {
    return member.pings.isJammed()
        || member.deadlines().isStretched()
        || (member.deadlines().paced && !member.pings.isMeasured())
        || (slowness.isSlow() && hasPartialView.getAsBoolean());
  }

  /** Returns whether both this node and that one may be voters. */
  boolean votesWith(String node) {
    List<String> voters = election.get().voterNames();
    return election.get().votes() && (voters.isEmpty() || voters.contains(node));
  }

  /**
   * Subtracts the time in which this process itself was delayed from the silence of all members.
   */
  void subtractOwnDelay(Now now) {
    long lateNanos = schedule.takeDelayNanos(now);
    if (lateNanos > 0) {
      // Deadlines only move back, which the schedule finds out when it reaches them.
      for (MonitoredNode member : members.sorted()) {
        member.silence.excuse(lateNanos);
        member.pings.excuse(lateNanos);
      }
    }
  }

  private void judge(Now now, MonitoredNode member) {
    checkTraffic(now, member);
    indirect.relyOnPath(now, member);
    boolean isOverdue = member.silence.untilSuspectNanos(now.nanos()) <= 0;
    if (member.isDown()) {
      if (member.isConnected() && isOverdue) {
        disconnectUnlessHeard(now, member);
      }
      if (!member.isConnected()
          && now.nanos() - member.downSinceNanos() >= member.deadlines().forgetAfterNanos) {
        forget(now, member);
      }
      return;
    }
    DownReason refusal = member.address.refusal();
    if (refusal != null && isOverdue) {
      declareDown(now, member, refusal);
      return;
    }
    String via = member.via();
    if (via != null && member.status() == NodeStatus.SUSPECT) {
      // The dials of a start can jam a radio before its pace is stretched, and no relay counts.
      boolean isJammed =
          member.isOnlyNamed
              && membership.isReachable(via)
              && !membership.hasAnsweredRecently(now, via);
      member.silence.allowForRelays(
          Math.max(relayedDownAfterNanos, isJammed ? 2 * deadlines.downAfterNanos : 0));
    }
    if (member.silence.untilDownNanos(now.nanos()) <= 0) {
      declareDown(now, member, DownReason.TIMEOUT);
      return;
    }
    if (isOverdue && member.status() == NodeStatus.HEALTHY) {
      setStatus(now, member, NodeStatus.SUSPECT);
    }
    checkContact(now, member);
    probes.askIfDue(now, member, slowness);
  }

  /**
   * A member that was down has connected, but not answered. On a narrow link, its answer may wait
   * behind its backlog, and would do so again on each new connection.
   */
  private void disconnectUnlessHeard(Now now, MonitoredNode member) {
    long silentNanos = peers.silentNanos(member.node);
    Long awaitedSince = member.pings.awaitedSinceNanos();
    if (silentNanos < member.deadlines().suspectAfterNanos
        && awaitedSince != null
        && now.nanos() - awaitedSince < member.deadlines().downAfterNanos) {
      member.silence.beginAt(now.nanos() - silentNanos);
      schedule.touch(member);
    } else {
      disconnected(member);
      listener.handleGivenUp(now, member.node);
    }
  }

  private void checkContact(Now now, MonitoredNode member) {
    if (member.contact() == Contact.SILENT
        || member.deadlines().untilUnansweredNanos(member, now.nanos()) > 0) {
      return;
    }
    boolean silent = peers.silentNanos(member.node) >= member.deadlines().unansweredAfterNanos;
    Contact contact = silent ? Contact.SILENT : Contact.UNANSWERED;
    if (member.changeContact(contact)) {
      changed(member);
      listener.handleContact(now, member.node, contact);
    }
  }

  private void checkTraffic(Now now, MonitoredNode member) {
    if (!member.isConnected() || member.isDown()) {
      return;
    }
    Silence.Traffic traffic = member.silence.takeTraffic(now, peers.silentNanos(member.node));
    if (traffic != Silence.Traffic.NONE) {
      changed(member);
    }
    if (traffic == Silence.Traffic.CONTINUED && member.status() == NodeStatus.SUSPECT) {
      setStatus(now, member, NodeStatus.HEALTHY);
    }
  }

  private void ping(Now now, MonitoredNode member) {
    long sequence = ++lastSequence;
    boolean leads = peers.leadsPings(self, member.node);
    boolean vouches =
        member.deadlines().sharesPings() && leads && member.pings.awaitedSinceNanos() == null;
    member.pings.sendNextAt(schedule.nextPingNanos(now.nanos(), member, members));
    member.pings.sent(sequence, now.nanos());
    changed(member);
    listener.handlePinging(member.node, member.kind(), sequence);
    if (member.kind() == PeerKind.STARLING) {
      effects.send(
          member.node,
          new SessionMessage.Ping(sequence, vouches ? member.pings.lastRttNanos() / 1_000 : 0));
    }
  }

  void alive(Now now, MonitoredNode member) {
    subtractOwnDelay(now);
    if (member.via() != null) {
      member.address.doubt();
      member.address.handleHearsay(now, member.deadlines().suspectAfterNanos);
    }
    // A connected member that only others have heard still owes this node an answer.
    boolean isHearsay = member.isConnected() && member.via() != null;
    // Reset the silence first, because the schedule uses it to choose the time of the next ping.
    member.silence.end(now, isHearsay);
    schedule.answered(now, member, members);
    long untilPing =
        member.isConnected() ? Math.max(member.pings.untilNextNanos(now.nanos()), 0) : 0;
    member.silence.awaitPing(now, untilPing, isHearsay);
    if (member.status() == NodeStatus.HEALTHY) {
      changed(member);
      return;
    }
    boolean wasDown = member.isDown();
    setStatus(now, member, NodeStatus.HEALTHY);
    if (wasDown) {
      effects.emit(new SwarmEvent.NodeUp(now.epochMillis(), member.node, member.kind()));
    }
  }

  void declareDown(Now now, MonitoredNode member, DownReason reason) {
    if (member.isDown()) {
      return;
    }
    setStatus(now, member, NodeStatus.DOWN);
    effects.emit(new SwarmEvent.NodeDown(now.epochMillis(), member.node, reason));
    if (member.isConnected()) {
      disconnected(member);
      listener.handleGivenUp(now, member.node);
    }
  }

  void setStatus(Now now, MonitoredNode member, NodeStatus to) {
    NodeStatus from = member.status();
    member.become(now, to, () -> members.live(member.kind()) - growthInSilence(now, member));
    places.handleStatus(member);
    if (from == NodeStatus.DOWN || to == NodeStatus.DOWN) {
      countLive(now, member, true);
      schedule.memberChanged(member);
    }
    emitStatus(now, member, from);
  }

  private void countLive(Now now, MonitoredNode member, boolean wasListed) {
    if (peers.isLeaf(member.node)) {
      return;
    }
    if (member.isDown()) {
      liveChanges.handleDown(now, member);
    } else {
      liveChanges.handleUp(now, member, wasListed);
    }
  }

  private int growthInSilence(Now now, MonitoredNode member) {
    return member.status() == NodeStatus.HEALTHY
        ? liveChanges.growthAfter(member.silence.earliestFailureNanos(now.nanos()), member.kind())
        : 0;
  }

  private void emitStatus(Now now, MonitoredNode member, @Nullable NodeStatus from) {
    changed(member);
    effects.emit(
        new SwarmEvent.StatusChange(now.epochMillis(), member.node, from, member.status()));
  }

  private void disconnected(MonitoredNode member) {
    member.disconnected();
    schedule.memberChanged(member);
    changed(member);
  }

  void changed(MonitoredNode member) {
    members.changed(member);
    schedule.touch(member);
  }

  private void forget(Now now, MonitoredNode member) {
    places.release(member);
    members.remove(member);
    schedule.remove(member);
    schedule.memberChanged(member);
    listener.handleForgotten(member.node);
    effects.emit(new SwarmEvent.NodeForgotten(now.epochMillis(), member.node));
  }

  /**
   * Makes room by removing the member that has been down for longest. Returns false if none is
   * down.
   */
  private boolean forgetOldest(Now now, boolean isLeaf) {
    MonitoredNode oldest = places.longestDown(isLeaf);
    if (oldest == null) {
      return false;
    }
    forget(now, oldest);
    return true;
  }
}
