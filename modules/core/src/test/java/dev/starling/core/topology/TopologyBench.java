package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.Rtt;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.Message;
import dev.starling.core.message.ProtocolNumber;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.monitor.FakeMembers;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.DiscoveryStatus;
import dev.starling.core.problem.DiskWatch;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TopologyManager} of a node {@value #SELF} in virtual time. The test writes the
 * messages of the other members, which are reachable while they are connected.
 */
final class TopologyBench implements ProtocolEffects {
  static final String SELF = "m";

  /** Births of other members, below and above that of the node itself. */
  static final long ELDER = 1;

  static final long YOUNGER = 1L << 57;

  record Sent(String to, Message message) {}

  final TopologyManager topology;
  final List<Sent> sent = new ArrayList<>();
  final List<SwarmEvent> events = new ArrayList<>();

  /** Votes that are not stored yet. */
  final List<Vote> beingKept = new ArrayList<>();

  /** The members that run the last release. */
  final Set<String> older = new TreeSet<>();

  boolean keepsAtOnce = true;

  /** Whether the records of a large swarm are still arriving. */
  boolean isLearning;

  private final TreeSet<String> connected = new TreeSet<>();
  private long elapsedNanos;
  private long suspendedMillis;

  /**
   * Starts a node.
   *
   * @param kept the stored vote of an earlier process
   * @param keepsAtOnce whether votes are stored immediately; otherwise {@link #kept} stores them
   */
  TopologyBench(int quorum, Vote kept, boolean keepsAtOnce) {
    this(Quorum.ofSize(quorum), kept, LockKeeper.NONE);
    this.keepsAtOnce = keepsAtOnce;
  }

  /** Starts a node that stores its votes immediately. */
  TopologyBench(Quorum quorum, Vote kept, LockKeeper locks) {
    Problems problems = new Problems();
    this.topology =
        new TopologyManager(
            SELF,
            1,
            TopologyConfig.DEFAULT.withQuorum(quorum),
            HealthConfig.DEFAULT,
            new Connected(),
            new FakePeers() {
              @Override
              public int protocolOf(String node) {
                return older.contains(node) ? ProtocolNumber.OLDEST : ProtocolNumber.CURRENT;
              }
            },
            new Punctuality(HealthConfig.DEFAULT, problems, node -> false),
            new Contacts(
                new DiscoveryStatus(problems, events::add),
                true,
                () -> false,
                () -> false,
                () -> false,
                () -> isLearning,
                List::of,
                now -> Map.of()),
            new TopologyManager.Disk(kept, this::keep, true, now -> false, new DiskWatch()),
            () -> locks,
            new SplittableRandom(3),
            this);
    topology.handleDiscoveryStarted(now());
    topology.decide(now());
  }

  private void keep(Now now, Vote promise) {
    beingKept.add(promise);
    if (keepsAtOnce) {
      topology.handleVoteStored(now, promise);
    }
  }

  private final class Connected extends FakeMembers {
    @Override
    public boolean isLive(String node) {
      return connected.contains(node);
    }

    @Override
    public boolean isReachable(String node) {
      return connected.contains(node);
    }

    @Override
    public List<NodeHealth> snapshot(Now now) {
      return connected.stream()
          .map(node ->
              new NodeHealth(
                  node,
                  PeerKind.STARLING,
                  NodeStatus.HEALTHY,
                  OptionalLong.of(1),
                  1,
                  true,
                  null,
                  0,
                  0,
                  Rtt.of(),
                  0))
          .toList();
    }
  }

  /** The monotonic clock overflows after three seconds. */
  Now now() {
    return new Now(
        Long.MAX_VALUE - Duration.ofSeconds(3).toNanos() + elapsedNanos,
        1_700_000_000_000L + elapsedNanos / 1_000_000 + suspendedMillis);
  }

  /** Adds a member with a final birth that remembers its votes and follows no commander. */
  void join(String node, long birth) {
    connect(node);
    receive(node, state(birth, JoinState.JOINED, 0, null));
  }

  /** Adds such a member that has started after this node, so that this node stays the elder. */
  void joinYounger(String node) {
    connect(node);
    receive(node, state(YOUNGER, JoinState.LONE, 0, null));
    receive(node, state(YOUNGER, JoinState.FOUNDED, 0, null));
  }

  /** Connects a member that has not sent its state yet. */
  void connect(String node) {
    connected.add(node);
    topology.handleConnected(now(), node);
    topology.decide(now());
  }

  /** {@code kill -9}. */
  void die(String node) {
    connected.remove(node);
    topology.handleDisconnected(now(), node);
    topology.handleMemberChanged(
        now(), new SwarmEvent.NodeDown(now().epochMillis(), node, DownReason.REFUSED));
    topology.decide(now());
  }

  static TopologyMessage.State state(
      long birth, JoinState standing, long ageMillis, @Nullable Commander commander) {
    return new TopologyMessage.State(
        1,
        birth,
        standing,
        ageMillis,
        Role.AUTO,
        birth,
        VoteMemory.KEPT,
        commander == null ? null : commander.token(),
        commander,
        List.of());
  }

  void receive(String node, TopologyMessage message) {
    topology.handleMessage(now(), node, message);
    topology.decide(now());
  }

  /** Stores the last vote. */
  void kept() {
    topology.handleVoteStored(now(), beingKept.get(beingKept.size() - 1));
    topology.decide(now());
  }

  /** Advances the time, and calls the topology whenever it is due. */
  void advance(Duration duration) {
    long endNanos = elapsedNanos + duration.toNanos();
    int wakesAtOneMoment = 0;
    while (true) {
      long wait = Math.max(0, topology.untilNextNanos(now()));
      if (wait > endNanos - elapsedNanos) {
        break;
      }
      wakesAtOneMoment = wait > 0 ? 0 : wakesAtOneMoment + 1;
      if (wakesAtOneMoment > 100) {
        throw new AssertionError("the topology repeatedly requests a wake-up at the same time");
      }
      elapsedNanos += wait;
      topology.decide(now());
    }
    elapsedNanos = endNanos;
  }

  /** Suspends this process. */
  void stall(Duration duration) {
    elapsedNanos += duration.toNanos();
  }

  /** Suspends the machine, which stops the monotonic clock. */
  void suspendMachine(Duration duration) {
    suspendedMillis += duration.toMillis();
  }

  /** Returns the sent messages of one type, in order. */
  <T extends Message> List<T> sent(Class<T> kind) {
    return sent.stream().map(Sent::message).filter(kind::isInstance).map(kind::cast).toList();
  }

  @Override
  public void send(String node, Message message) {
    sent.add(new Sent(node, message));
  }

  @Override
  public void emit(SwarmEvent event) {
    events.add(event);
  }
}
