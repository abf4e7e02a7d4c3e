package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Contact;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.NoElection;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * A {@link NodeMonitor} in virtual time, and nodes that answer its pings until told to stop. Times
 * are nanoseconds since the bench began.
 */
final class MonitorBench extends FakePeers implements HealthListener, ProtocolEffects {
  record Ping(String node, long sequence, long atNanos) {}

  record Probe(String helper, String target, long atNanos) {}

  record Change(String node, NodeStatus to, long atNanos) {}

  private record Input(long dueNanos, long order, Runnable action) implements Comparable<Input> {
    @Override
    public int compareTo(Input other) {
      int byTime = Long.compare(dueNanos, other.dueNanos);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  final NodeMonitor monitor;
  final List<Ping> pings = new ArrayList<>();
  final List<Probe> probes = new ArrayList<>();
  final List<String> probed = new ArrayList<>();
  final List<Change> changes = new ArrayList<>();
  final List<SwarmEvent> events = new ArrayList<>();
  final List<String> disconnects = new ArrayList<>();
  final List<String> contacts = new ArrayList<>();
  final List<String> forgotten = new ArrayList<>();

  /** How much later than the core the transport reads its clock. */
  long lagNanos;

  private final Map<String, Long> oneWayNanos = new HashMap<>();
  private final Map<String, Long> stopNanos = new HashMap<>();
  private final Map<String, Long> heardNanos = new HashMap<>();
  private final PriorityQueue<Input> inputs = new PriorityQueue<>();
  private final long originNanos;
  private long elapsedNanos;
  private long order;

  /** Creates a bench whose clock overflows after three seconds. */
  MonitorBench() {
    this(HealthConfig.DEFAULT, Long.MAX_VALUE - Duration.ofSeconds(3).toNanos() - 7);
  }

  /**
   * Creates a bench.
   *
   * @param originNanos what the monotonic clock shows at the start
   */
  MonitorBench(HealthConfig config, long originNanos) {
    this.monitor =
        new NodeMonitor(
            "self",
            config,
            new Random(3),
            this,
            new Punctuality(config, new Problems(), node -> false),
            NoElection::new,
            () -> false,
            this,
            this);
    this.originNanos = originNanos;
  }

  Now now() {
    return new Now(originNanos + elapsedNanos, 1_000 + elapsedNanos / 1_000_000);
  }

  long elapsedNanos() {
    return elapsedNanos;
  }

  /** A Starling node that answers, {@code latency} away. */
  void join(String node, Duration latency) {
    oneWayNanos.put(node, latency.toNanos());
    connect(node, 1);
  }

  /** A Starling node that never answers. */
  void joinSilent(String node) {
    connect(node, 1);
  }

  boolean connect(String node, long creation) {
    return monitor.handleConnected(
        now(), new ConnectedPeer(node, creation, true, true, 0), PeerKind.STARLING, now().nanos());
  }

  void stopAnswering(String node) {
    stopNanos.put(node, elapsedNanos);
  }

  void answerAgain(String node) {
    stopNanos.remove(node);
  }

  void answer(String node) {
    long sequence =
        pings.stream()
            .filter(ping -> ping.node().equals(node))
            .reduce((first, second) -> second)
            .orElseThrow()
            .sequence();
    monitor.handleAnswered(now(), node, sequence);
  }

  /** Advances the time, calls the monitor whenever it is due, and delivers inputs on time. */
  void advance(Duration duration) {
    long endNanos = elapsedNanos + duration.toNanos();
    int wakesAtOneMoment = 0;
    while (true) {
      long untilNanos = monitor.untilNextNanos(now());
      assertTrue(monitor.isScheduled(now()), "a scan of all members finds an earlier deadline");
      long wakeNanos = untilNanos == Long.MAX_VALUE ? Long.MAX_VALUE : elapsedNanos + untilNanos;
      long inputNanos = inputs.isEmpty() ? Long.MAX_VALUE : inputs.peek().dueNanos();
      if (Math.min(wakeNanos, inputNanos) > endNanos) {
        break;
      }
      wakesAtOneMoment = Math.min(wakeNanos, inputNanos) > elapsedNanos ? 0 : wakesAtOneMoment + 1;
      if (wakesAtOneMoment > 100) {
        throw new AssertionError("the monitor repeatedly requests a wake-up at the same time");
      }
      if (inputNanos <= wakeNanos) {
        elapsedNanos = inputNanos;
        inputs.remove().action().run();
      } else {
        elapsedNanos = wakeNanos;
        monitor.advance(now());
      }
    }
    elapsedNanos = endNanos;
  }

  /**
   * Suspends this process, so that neither timers nor inputs are processed. Afterwards either the
   * inputs or the timers come first.
   */
  void stall(Duration duration, boolean inputsFirst) {
    monitor.untilNextNanos(now());
    stallWithinTurn(duration, inputsFirst);
  }

  /** Suspends this process like {@link #stall}, but does not call {@code untilNextNanos} first. */
  void stallWithinTurn(Duration duration, boolean inputsFirst) {
    elapsedNanos += duration.toNanos();
    if (!inputsFirst) {
      monitor.advance(now());
    }
    while (!inputs.isEmpty() && inputs.peek().dueNanos() <= elapsedNanos) {
      inputs.remove().action().run();
      monitor.untilNextNanos(now());
    }
    if (inputsFirst) {
      monitor.advance(now());
    }
  }

  NodeHealth health(String node) {
    return monitor.members().snapshot(now()).stream()
        .filter(health -> health.node().equals(node))
        .findAny()
        .orElseThrow(() -> new AssertionError(node + " is not in the list"));
  }

  NodeStatus status(String node) {
    return health(node).status();
  }

  /** Returns when a node first had that status. */
  long changedAtNanos(String node, NodeStatus to) {
    return changes.stream()
        .filter(change -> change.node().equals(node) && change.to() == to)
        .findFirst()
        .orElseThrow(() -> new AssertionError(node + " never had the status " + to))
        .atNanos();
  }

  @Override
  public void handlePinging(String node, PeerKind kind, long sequence) {
    pings.add(new Ping(node, sequence, elapsedNanos));
    Long oneWay = oneWayNanos.get(node);
    if (oneWay != null) {
      long reachedNanos = elapsedNanos + oneWay;
      inputs.add(
          new Input(
              reachedNanos + oneWay,
              order++,
              () -> {
                if (stopNanos.getOrDefault(node, Long.MAX_VALUE) > reachedNanos) {
                  monitor.handleAnswered(now(), node, sequence);
                }
              }));
    }
  }

  /** Receives bytes from a node that are not an answer. */
  void traffic(String node) {
    heardNanos.put(node, elapsedNanos);
  }

  @Override
  public long silentNanos(String node) {
    Long heard = heardNanos.get(node);
    return heard == null ? Long.MAX_VALUE : elapsedNanos - heard + lagNanos;
  }

  @Override
  public void send(String node, Message message) {
    if (message instanceof SessionMessage.Probe probe) {
      probes.add(new Probe(node, probe.target(), elapsedNanos));
    } else if (message instanceof SessionMessage.Probed answer) {
      probed.add(node + " gets a report about " + answer.target());
    }
  }

  @Override
  public void handleContact(Now now, String node, Contact contact) {
    contacts.add(contact.name().toLowerCase(Locale.ROOT));
  }

  @Override
  public void handleGivenUp(Now now, String node) {
    disconnects.add(node);
  }

  @Override
  public void handleForgotten(String node) {
    forgotten.add(node);
  }

  @Override
  public void emit(SwarmEvent event) {
    events.add(event);
    if (event instanceof SwarmEvent.StatusChange change) {
      changes.add(new Change(change.node(), change.to(), elapsedNanos));
    }
  }
}
