package dev.starling.testkit.check;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.JoinMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.DialFailure;
import dev.starling.swarm.internal.text.ReadableText;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the health monitor of one simulated process. It records itself when each node was last
 * heard, and shares no code with the monitor.
 *
 * <ul>
 *   <li>A status changes only on an input that justifies it. A node that is down becomes healthy
 *       only by its own answer; without a connection, by the report of a relay, if the node runs or
 *       ran recently.
 *   <li>A node that does not answer pings is suspect and down within the times of {@link
 *       AllowedSilence}, unless a roster gives its status. In a large swarm it may be later by the
 *       time for which a node may go without a ping. Time in which the observer was suspended does
 *       not count, except for one ping interval.
 *   <li>A refused connection or a missing name marks only dead processes as down.
 *   <li>An outdated roster may make a process seem replaced by its predecessor. It is back soon
 *       after the rosters agree on it again.
 *   <li>The events lead to the same list as the snapshot. This is checked after each event; in a
 *       large swarm, each second.
 *   <li>Connected nodes are in the list once they have shown their kind, and incarnations never go
 *       back.
 * </ul>
 */
public final class HealthChecker implements Observer {
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long SLACK_NANOS = 100_000_000;
  private static final String DIFFERENT_LISTS = "the list is %s, but the events lead to %s";

  /** Up to this number of nodes, all ping each other; in larger swarms a few nodes ping each. */
  private static final int WATCHED_BY_ALL = 64;

  private static final int WATCHERS = 5;

  /**
   * How long relays may report a dead node as alive. A neighbor notices after 5 s. If that neighbor
   * fails at this moment, the next one needs another 5 s, and so on for up to three links; each
   * report takes about 1 s. A report can also wait on a link that is cut, until the connection is
   * closed after 30 s.
   */
  private static final long BELIEVED_NANOS = 31_000_000_000L;

  /** A roster needs 15 s to replace a member by a lower incarnation, and is read every 5 s. */
  private static final int DISPLACED_SECONDS = 25;

  private final World world;
  private final SimulatedProcess self;
  private final ObservedPeers peers = new ObservedPeers();
  private final ObservedRosters rosters = new ObservedRosters();
  private final AllowedSilence allowed;
  private final long intervalNanos;
  private final boolean strict;

  private CoreInput input = CoreInput.TIMER;
  private boolean sawEvents;

  /** The largest delay so far, since inputs that were delayed earlier may still be late. */
  private long slowestNanos;

  private long ownIncarnation = Long.MIN_VALUE;

  private long missedBeforeNanos;
  private long interruptionsBefore;

  /** A status change whose NodeUp or NodeDown event must follow. */
  private SwarmEvent.@Nullable StatusChange unannounced;

  public HealthChecker(SimulatedProcess self) {
    this(self, true);
  }

  /** Creates a checker. Only a {@code strict} one objects to a suspicion that comes late. */
  public HealthChecker(SimulatedProcess self, boolean strict) {
    this.strict = strict;
    this.allowed = new AllowedSilence(self.config());
    this.intervalNanos = self.config().health().pingInterval().toNanos();
    this.world = self.world();
    this.self = self;
  }

  @Override
  public void beforeInput(CoreInput next) {
    input = next;
    if (next.failure() == DialFailure.STALLED) {
      allowed.handleStalledHandshake();
    }
    sawEvents = false;
    slowestNanos = Math.max(slowestNanos, self.maxDelayNanos());
  }

  @Override
  public void afterInput() {
    check(unannounced == null, "a status change without its event: %s", unannounced);
    if (sawEvents && world.nodes().size() <= WATCHED_BY_ALL) {
      compareWithSnapshot();
    }
  }

  @Override
  public void connected(String node, boolean visible) {
    SimulatedProcess other = world.process(node);
    boolean isKnown =
        other != null && self.core().monitor().members().hasProcess(node, other.creation());
    peers.get(node).visible = visible;
    // A known process that says nothing is listed after one ping interval, and not one second.
    long dueNanos = self.awakeNanos() + Math.max(0, intervalNanos - SECOND_NANOS);
    peers.get(node).expectedSinceNanos = visible && isKnown ? dueNanos : Long.MAX_VALUE;
    NodeStatus status = peers.get(node).status;
    if (status == null || status == NodeStatus.DOWN) {
      recordSignOfLife(node);
    } else {
      recordTraffic(node);
    }
  }

  @Override
  public void disconnected(String node) {
    peers.get(node).compared = null;
    peers.get(node).closedNanos = self.awakeNanos();
    rosters.handleDisconnected(node);
  }

  @Override
  public void answered(String node) {
    ObservedPeer peer = peers.get(node);
    if (peer.visible) {
      peer.expectedSinceNanos = Math.min(peer.expectedSinceNanos, self.awakeNanos());
    }
    recordSignOfLife(node);
  }

  @Override
  public void bytesReceived(String from) {
    recordTraffic(from);
  }

  @Override
  public void messageReceived(String from, Message message) {
    recordTraffic(from);
    if (message instanceof SessionMessage.Pong) {
      recordSignOfLife(from);
    } else if (message instanceof SessionMessage.Probed probed) {
      NodeStatus status = peers.get(probed.target()).status;
      if (status != null && status != NodeStatus.DOWN) {
        recordSignOfLife(probed.target());
      }
    } else if (message instanceof SessionMessage.Crowd crowd) {
      allowed.handleCrowd(crowd, world.nodes().size() - 1);
    } else if (message instanceof RosterMessage.Changes changes) {
      for (RosterEntry entry : changes.entries()) {
        if (rosters.lists(entry.node())) {
          recordTraffic(entry.node());
        }
        rosters.add(from, entry);
        if (entry.pace() != null) {
          allowed.handleSettings(entry.node(), entry.pace(), false);
        }
      }
    } else if (message instanceof SessionMessage.Hello hello) {
      allowed.handleSettings(from, hello.leaf(), true);
      ObservedPeer peer = peers.get(from);
      peer.expectedSinceNanos = Math.min(peer.expectedSinceNanos, self.awakeNanos());
    }
  }

  /**
   * Records a handshake or a message that is not an answer. It may delay a change to suspect or
   * down, but does not have to.
   */
  private void recordTraffic(String node) {
    ObservedPeer peer = peers.get(node);
    if (peer.status != NodeStatus.DOWN) {
      peer.latestSignNanos = self.awakeNanos();
    }
  }

  private void recordSignOfLife(String node) {
    recordSignOfLife(peers.get(node), 0);
  }

  /** Records a sign of life that is at most {@code ageNanos} old. */
  private void recordSignOfLife(ObservedPeer peer, long ageNanos) {
    peer.earliestSignNanos =
        Math.max(peer.earliestSignNanos, self.awakeOrShortlyPausedNanos() - ageNanos);
    peer.latestSignNanos = self.awakeNanos();
  }

  @Override
  public void eventEmitted(SwarmEvent event) {
    sawEvents = true;
    SwarmEvent.StatusChange change = unannounced;
    unannounced = null;
    if (event instanceof SwarmEvent.StatusChange next) {
      check(change == null, "%s instead of the event for %s", event, change);
      changed(next);
    } else if (event instanceof SwarmEvent.NodeUp up) {
      check(change != null && change.node().equals(up.node()), "%s without a status change", event);
      check(change != null && change.to() == NodeStatus.HEALTHY, "%s on %s", event, change);
    } else if (event instanceof SwarmEvent.NodeDown down) {
      check(
          change != null && change.node().equals(down.node()), "%s without a status change", event);
      check(change != null && change.to() == NodeStatus.DOWN, "%s on %s", event, change);
      checkDown(down.node(), down.reason());
    } else if (event instanceof SwarmEvent.NodeForgotten gone) {
      ObservedPeer peer = peers.get(gone.node());
      check(peer.status == NodeStatus.DOWN, "%s, but it was not down", event);
      peer.status = null;
      peer.incarnation = Long.MIN_VALUE;
      peers.membersChanged();
    }
  }

  private void changed(SwarmEvent.StatusChange change) {
    ObservedPeer peer = peers.get(change.node());
    NodeStatus known = peer.status;
    peer.status = change.to();
    peer.ranNanos = Long.MIN_VALUE;
    peer.compared = null;
    if (known == null) {
      peers.membersChanged();
    }
    boolean joins = change.from() == null;
    check(joins || change.from() == known, "%s, but it was %s", change, known);
    check(
        !joins || known == null || known == NodeStatus.DOWN,
        "%s, but it was already %s",
        change,
        known);
    switch (change.to()) {
      case HEALTHY -> checkHealthy(change);
      case SUSPECT -> checkSuspect(change);
      case DOWN -> unannounced = change;
    }
  }

  private void checkHealthy(SwarmEvent.StatusChange change) {
    String node = change.node();
    if (isRelayed(node)) {
      check(isReportPossible(node), "%s, but the node is dead", change);
      boolean unknown = change.from() == null || change.from() == NodeStatus.DOWN;
      unannounced = unknown ? change : null;
      if (change.from() == null) {
        allowed.handleSettings(node, null, false);
      }
      recordSignOfLife(node);
      peers.get(node).creation = 0;
    } else if (change.from() == null) {
      check(self.connectedTo().contains(node), "%s without a connection", change);
      if (!(input.message() instanceof SessionMessage.Hello)) {
        allowed.handleSettings(node, null, false);
      }
      recordSignOfLife(peers.get(node), SECOND_NANOS);
      peers.get(node).creation = 0;
      unannounced = change;
    } else if (change.from() == NodeStatus.DOWN) {
      check(input.isAnswerOf(node), "%s on %s", change, input);
      unannounced = change;
    } else {
      boolean hasTraffic =
          input.kind() == CoreInput.Kind.TIMER
              && self.awakeNanos() - peers.get(node).latestSignNanos
                  < allowed.mostUntilSuspect(node);
      check(
          input.isAnswerOf(node)
              || input.isReportAbout(node)
              || hasTraffic
              || (hasRelay(node) && isReportPossible(node))
              || (self.core().view().isActive() && isReportPossible(node)),
          "%s on %s",
          change,
          input);
    }
  }

  /** Returns whether the node is known only through a relay. */
  private boolean isRelayed(String node) {
    return world.health(self.host(), node).filter(HealthChecker::isRelayed).isPresent();
  }

  /** Returns whether another node vouches for a node, which may also be connected. */
  private boolean hasRelay(String node) {
    return world.health(self.host(), node).filter(health -> health.via() != null).isPresent();
  }

  private static boolean isRelayed(NodeHealth health) {
    return !health.connected() && health.via() != null;
  }

  /** Returns whether a node runs or ran recently. */
  private boolean isReportPossible(String node) {
    return world.process(node) != null
        || world.hostsOf(node).stream()
            .anyMatch(host -> world.nowNanos() - world.lastAliveNanos(host) <= believedNanos(node));
  }

  private long believedNanos(String node) {
    return Math.max(
        BELIEVED_NANOS,
        rosters.hasEverListed(node)
            ? allowed.mostUntilDownElsewhere(node)
            : allowed.mostUntilDown(node));
  }

  /**
   * Records the report of a relay, if there was one in the last second.
   *
   * @param awake false after a suspension; reports from before it were correct then
   */
  @SuppressWarnings("ReferenceEquality") // Identical immutable objects need no comparison.
  private void recordRelayReport(ObservedPeer peer, boolean awake) {
    NodeHealth before = peer.inspected;
    NodeHealth health = Objects.requireNonNull(peer.compared);
    if (health.via() != null
        && health.lastSeenMillis() == self.now().epochMillis()
        && isReportPossible(peer.node)) {
      // While the wall clock stands still, a report leaves the entry as it is.
      recordTraffic(peer.node);
    }
    if (health == before) {
      return;
    }
    peer.inspected = health;
    if (before != null
        && health.via() != null
        && before.lastSeenMillis() != health.lastSeenMillis()) {
      check(
          !awake || isReportPossible(peer.node),
          "a relay reports %s as alive, but it is dead",
          health);
      // A report takes up to 2 s, and this check comes up to 1 s later.
      // The time also changes for older traffic, which the monitor looks at only when it must.
      long ageNanos = (self.now().epochMillis() - health.lastSeenMillis()) * 1_000_000;
      recordSignOfLife(peer, Math.max(ageNanos + SECOND_NANOS, 3 * SECOND_NANOS));
    }
  }

  /**
   * Returns whether a node with a partial view shows a member as healthy because of other nodes.
   */
  private boolean hasPath(ObservedPeer peer) {
    return peer.shownVia && peer.status == NodeStatus.HEALTHY && self.core().view().isActive();
  }

  /** A path counts as a sign of life only while the process at its end really runs. */
  private void recordPath(ObservedPeer peer, boolean awake) {
    peer.inspected = null;
    SimulatedProcess process = peer.process;
    if (process == null || process.isDead()) {
      process = world.process(peer.node);
      peer.process = process;
    }
    boolean runs = process != null && !process.isDead() && !process.isPaused();
    if (runs && !peer.shownAsConnected) {
      peers.markSteady(peer);
    }
    if (!awake || peer.ranNanos == Long.MIN_VALUE || runs) {
      peer.ranNanos = self.awakeNanos();
    }
    check(
        self.awakeNanos() - peer.ranNanos <= believedNanos(peer.node),
        "%s has a path, but does not run",
        peer);
    peer.latestSignNanos = self.awakeNanos();
  }

  private void checkSuspect(SwarmEvent.StatusChange change) {
    boolean unreachable =
        input.kind() == CoreInput.Kind.DIAL_FAILED && change.node().equals(input.about());
    check(
        unreachable
            || rosters.suspects(change.node())
            || (input.message() instanceof JoinMessage.Members answer
                && answer.members().stream()
                    .anyMatch(each -> each.suspect() && each.node().equals(change.node())))
            || silentNanosAtMost(change.node()) >= allowed.leastUntilSuspect(change.node()),
        "%s after %s ns on %s",
        change,
        silentNanosAtMost(change.node()),
        input);
  }

  private void checkDown(String node, DownReason reason) {
    if (rosters.reportsDown(node, reason) && !self.connectedTo().contains(node)) {
      return; // The checker of the base has judged that.
    }
    switch (reason) {
      case TIMEOUT ->
          check(
              input.kind() == CoreInput.Kind.TIMER
                  && silentNanosAtMost(node) >= allowed.leastUntilDown(node),
              "%s is down after %s ns on %s",
              node,
              silentNanosAtMost(node),
              input);
      case REFUSED, NAME_GONE ->
          check(
              (input.kind() == CoreInput.Kind.DIAL_FAILED || input.kind() == CoreInput.Kind.TIMER)
                  && (mayHaveEnded(node) || world.hasRejected(self.host(), node)),
              "%s is down on %s, but it runs",
              node,
              input);
      case NEW_INCARNATION -> checkReplaced(peers.get(node));
      case LEFT ->
          check(
              input.message() instanceof SessionMessage.Leave
                  || ((self.core().view().isActive()
                          || input.kind() == CoreInput.Kind.DISCONNECTED
                          || input.kind() == CoreInput.Kind.CONNECTED)
                      && world.hostsOf(node).stream().anyMatch(world::hasLeft)),
              "%s did not leave",
              node);
    }
  }

  private void checkReplaced(ObservedPeer peer) {
    if (!mayHaveEnded(peer.node)) {
      check(
          rosters.praisesAnother(peer.node, peer.creation),
          "%s is down because of a new incarnation, but its old process runs",
          peer.node);
      peer.displaced = peer.creation;
    }
  }

  private void checkDisplaced(ObservedPeer peer) {
    if (peer.creation == peer.displaced || !world.isAlive(peer.displaced)) {
      peer.displaced = 0;
    }
    boolean isDue =
        !rosters.praisesAnother(peer.node, peer.displaced)
            && rosters.praises(peer.node, peer.displaced, this::isHeard);
    peer.displacedSeconds = isDue ? peer.displacedSeconds + 1 : 0;
    check(
        peer.displacedSeconds <= DISPLACED_SECONDS,
        "the rosters list the running process of %s, but it stays replaced",
        peer.node);
  }

  private boolean isHeard(String node) {
    return self.awakeNanos() - peers.get(node).latestSignNanos <= intervalNanos + slackNanos();
  }

  /** The name of a process that runs can lead to its twin. */
  private boolean mayHaveEnded(String node) {
    return !world.isAlive(peers.get(node).creation) || world.hostsOf(node).size() > 1;
  }

  @Override
  public void checkEachSecond() {
    long missedNanos = world.nowNanos() - self.awakeNanos();
    boolean awake = missedNanos - missedBeforeNanos < SECOND_NANOS;
    missedBeforeNanos = missedNanos;
    if (world.interruptions() != interruptionsBefore || !self.core().view().isActive()) {
      interruptionsBefore = world.interruptions();
      peers.endAllSteady();
    }
    int connected = 0;
    for (ObservedPeer peer : compareWithSnapshot()) {
      connected += peer.shownAsConnected ? 1 : 0;
      if (hasPath(peer)) {
        recordPath(peer, awake);
      } else {
        peer.ranNanos = Long.MIN_VALUE;
        recordRelayReport(peer, awake);
      }
      checkSilence(peer, awake);
      if (peer.displaced != 0 && awake) {
        checkDisplaced(peer);
      }
    }
    peers.recordCheck(self.awakeNanos());
    // Each member shown as connected has a connection. If the counts are equal, these are the same
    // nodes.
    if (connected != self.connectedTo().size()) {
      checkAllConnectedAreMembers();
    }
    check(self.core().incarnation() >= ownIncarnation, "its own incarnation went back");
    ownIncarnation = self.core().incarnation();
  }

  private void checkSilence(ObservedPeer peer, boolean awake) {
    if (peer.status == NodeStatus.DOWN) {
      return;
    }
    if (rosters.lists(peer.node) && (!awake || isReportPossible(peer.node))) {
      recordTraffic(peer.node);
    }
    long silentNanos = self.awakeNanos() - peer.latestSignNanos - slackNanos() - maxSilenceNanos();
    long mostNanos =
        strict && peer.status == NodeStatus.HEALTHY && peer.shownAsConnected
            ? allowed.mostUntilSuspect(peer.node)
            : allowed.mostUntilDown(peer.node);
    // Up to the default interval, the slack covers a late ping.
    mostNanos += Math.max(0, allowed.pingDelay(self.node(), peer.node) - SLACK_NANOS);
    check(
        silentNanos * Math.min(1, self.clockRate()) <= mostNanos,
        "%s has sent nothing for %s ns, of which %s are allowed",
        peer,
        silentNanos,
        mostNanos);
  }

  private void checkAllConnectedAreMembers() {
    Set<String> members = connectedMembers();
    for (String node : self.connectedTo()) {
      long expectedNanos = self.awakeNanos() - SECOND_NANOS - slackNanos();
      boolean settled = peers.get(node).expectedSinceNanos < expectedNanos;
      check(!settled || members.contains(node), "%s is connected, but not in the list", node);
    }
  }

  /** Returns how late a correct core may be, in nanoseconds. */
  private long slackNanos() {
    return SLACK_NANOS + 2 * slowestNanos;
  }

  /**
   * Returns how long a node in a large swarm may go without a ping from this one, in nanoseconds.
   */
  private long maxSilenceNanos() {
    int nodes = world.nodes().size();
    return nodes > WATCHED_BY_ALL ? intervalNanos * nodes / WATCHERS : 0;
  }

  private Set<String> connectedMembers() {
    Set<String> members = new HashSet<>();
    for (NodeHealth health : self.core().monitor().members().snapshot(self.now())) {
      if (health.connected()) {
        members.add(health.node());
      }
    }
    return members;
  }

  /** Returns the members that it has compared. Skips steady ones, which are never connected. */
  @SuppressWarnings("ReferenceEquality") // Identical immutable objects need no comparison.
  private List<ObservedPeer> compareWithSnapshot() {
    List<NodeHealth> listed = self.core().monitor().members().snapshot(self.now());
    List<ObservedPeer> expected = peers.members();
    check(listed.size() == expected.size(), DIFFERENT_LISTS, listed, expected);
    List<ObservedPeer> selected = peers.toCheck(listed);
    for (ObservedPeer peer : selected) {
      NodeHealth health = listed.get(peer.index);
      if (peer.compared != health) {
        check(
            peer.node.equals(health.node()) && peer.status == health.status(),
            DIFFERENT_LISTS,
            listed,
            expected);
        checkEntry(peer, health);
      }
    }
    return selected;
  }

  private void checkEntry(ObservedPeer peer, NodeHealth health) {
    check(
        !health.connected() || self.connectedTo().contains(peer.node) || awaitsEnd(peer),
        "%s has no connection",
        health);
    long incarnation = health.incarnation().orElse(peer.incarnation);
    check(peer.incarnation <= incarnation, "%s was %s", health, peer.incarnation);
    peer.incarnation = incarnation;
    peer.creation = health.creation();
    peer.shownAsConnected = health.connected();
    peer.shownVia = health.via() != null;
    peer.compared = health;
  }

  /** The transport reports each closed connection in an input of its own, at the same moment. */
  private boolean awaitsEnd(ObservedPeer peer) {
    return peer.closedNanos == self.awakeNanos() && self.core().peers().isConnected(peer.node);
  }

  /** Returns the longest possible silence of a node, in nanoseconds. */
  private long silentNanosAtMost(String node) {
    if (self.core().peers().isSuspended(node)) {
      return Long.MAX_VALUE; // What others report of a refused name is no sign of life.
    }
    long nanos = self.awakeOrShortlyPausedNanos() - peers.get(node).earliestSignNanos;
    return (long) (nanos * Math.max(1, self.clockRate()));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would add a dependency for users.
  private void check(boolean holds, String problem, @Nullable Object... details) {
    if (!holds) {
      Object[] shown =
          Arrays.stream(details)
              .map(it -> it instanceof CoreInput ? ReadableText.of(it) : it)
              .toArray();
      throw new AssertionError(
          String.format(Locale.ROOT, "at %.3f s %s sees: ", world.nowNanos() / 1e9, self.node())
              + problem.formatted(shown));
    }
  }
}
