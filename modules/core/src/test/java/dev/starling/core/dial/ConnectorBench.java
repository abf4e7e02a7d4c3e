package dev.starling.core.dial;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.FakeMembers;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Ending;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A {@link Connector} in virtual time. The test plays the network. */
final class ConnectorBench implements Transport {
  private static final LeafPace PACE =
      new LeafPace(
          Duration.ofMinutes(1),
          Duration.ofMinutes(2),
          Duration.ofMinutes(5),
          Duration.ofSeconds(5));

  final Connector connector;
  final List<String> dials = new ArrayList<>();
  final List<String> redials = new ArrayList<>();
  final List<SwarmEvent> events = new ArrayList<>();
  final Problems problems = new Problems();
  final PathProblems paths;

  /** The nodes that are leaves; "self" stands for this one. */
  final Set<String> leaves = new TreeSet<>();

  /** The nodes to which no relay leads either. */
  final Set<String> down = new TreeSet<>();

  /** The nodes whose failed dials the monitor was told of. */
  final List<String> notReached = new ArrayList<>();

  private final List<String> dialing = new ArrayList<>();

  /** Starts a second before the nanoseconds overflow. */
  private long nanos = Long.MAX_VALUE - Duration.ofSeconds(1).toNanos() - 7;

  ConnectorBench(long seed) {
    FakePeers peers = new Peers();
    FakeMembers members =
        new FakeMembers() {
          @Override
          public boolean isLive(String node) {
            return !down.contains(node);
          }

          @Override
          public boolean isBeam(String node) {
            return node.startsWith("beam@");
          }
        };
    Punctuality slowness = new Punctuality(HealthConfig.DEFAULT, problems, node -> false);
    paths = new PathProblems(4_000_000_000L, peers, slowness, () -> false, problems);
    connector =
        new Connector(
            "self",
            new Random(seed),
            this,
            peers,
            members,
            slowness,
            new HealthListener() {
              @Override
              public void handleNotReached(
                  Now now, String node, DialFailure failure, long dialedNanos) {
                notReached.add(node);
              }
            },
            new DialReports(members, () -> false, problems, events::add),
            paths);
  }

  @Override
  public void dial(String node) {
    dials.add(node);
    dialing.add(node);
  }

  @Override
  public void redial(String node, long quietNanos) {
    redials.add(node);
  }

  @Override
  public void disconnect(String node) {
    throw new AssertionError("the connector closes " + node);
  }

  @Override
  public LinkWriter writer(String node, LinkWriter.Format format) {
    throw new AssertionError("the connector writes to " + node);
  }

  @Override
  public void pingBeam(String node, long sequence) {
    throw new AssertionError("the connector pings " + node);
  }

  Set<String> failing() {
    return new TreeSet<>(problems.all().stream().map(Problem::subject).toList());
  }

  Now now() {
    return new Now(nanos, 0);
  }

  long nanos() {
    return nanos;
  }

  /** Advances the time without calling the connector. */
  void sleep(Duration duration) {
    nanos += duration.toNanos();
  }

  /** Advances the time, and calls the connector whenever it is due. */
  void advance(Duration duration) {
    long end = nanos + duration.toNanos();
    for (long until = connector.untilNextNanos(now());
        until <= end - nanos;
        until = connector.untilNextNanos(now())) {
      nanos += Math.max(until, 0);
      advance();
    }
    nanos = end;
  }

  /** Advances the time while each dial to {@code node} fails immediately. */
  void failFor(String node, Duration duration) {
    long end = nanos + duration.toNanos();
    for (long until = connector.untilNextNanos(now());
        until <= end - nanos;
        until = connector.untilNextNanos(now())) {
      nanos += Math.max(until, 0);
      advance();
      if (dialing.contains(node)) {
        fail(node, DialFailure.TIMEOUT);
      }
    }
    nanos = end;
  }

  void advance() {
    connector.advance(now());
  }

  void sighted(String node, Duration holds) {
    sighted("epmd", 1_024, node, holds);
  }

  void sighted(String strategy, int max, String node, Duration holds) {
    connector.handleDiscovered(now(), strategy, max, node, holds);
  }

  void connected(String node) {
    dialing.remove(node);
    connector.handleConnected(now(), node);
  }

  void fail(String node, DialFailure failure) {
    dialing.remove(node);
    connector.handleDialFailed(now(), node, failure, failure.name());
  }

  /** Adds a member with a steady connection. */
  void steadyMember(String node) {
    connected(node);
    connector.handleJoined(node);
    sleep(Duration.ofSeconds(1));
    connector.handleAnswered(now(), node, PeerKind.STARLING, 1);
  }

  /** Advances the time while each dial times out after 7 s. */
  void advanceWithTimeouts(Duration duration) {
    advance();
    for (long second = 0; second < duration.toSeconds(); second += 7) {
      sleep(Duration.ofSeconds(7));
      for (String node : List.copyOf(dialing)) {
        fail(node, DialFailure.TIMEOUT);
      }
      advance();
    }
  }

  int dialing() {
    return dialing.size();
  }

  /** A node connects, says what it is, and stays for a second. */
  void meet(String node) {
    ConnectedPeer peer = new ConnectedPeer(node, 1, true, true, 0);
    LeafPace pace = leaves.contains(node) ? PACE : null;
    var hello = new SessionMessage.Hello(1, OptionalLong.empty(), "", List.of(), "", null, pace);
    dialing.remove(node);
    for (PeerListener protocol : List.of(connector, paths)) {
      protocol.handleConnected(now(), peer);
      protocol.handleGreeted(now(), new Greeting(peer, hello, Set.of(), false, Set.of(), true));
    }
    connector.handleJoined(node);
    sleep(Duration.ofSeconds(1));
    connector.handleAnswered(now(), node, PeerKind.STARLING, 1);
  }

  void end(String node, Ending ending) {
    for (PeerListener protocol : List.of(connector, connector.redials(), paths)) {
      protocol.handleDisconnected(now(), node);
    }
    connector.handleEnded(now(), node, ending);
  }

  /** Advances the time, and returns the dials that have begun meanwhile. */
  List<String> dialsWithin(Duration duration) {
    int before = dials.size();
    advance(duration);
    return List.copyOf(dials.subList(before, dials.size()));
  }

  /** Lets so many dials to a node fail, each as soon as it begins. */
  void failTimes(int times, String node, DialFailure failure) {
    for (int i = 0; i < times; i++) {
      for (int second = 0; !dialing.contains(node); second++) {
        assertTrue(second < 600, "no dial");
        advance(Duration.ofSeconds(1));
      }
      fail(node, failure);
    }
  }

  private final class Peers extends FakePeers {
    @Override
    public boolean mayBeBase(String node) {
      return !node.equals("impostor");
    }

    @Override
    public boolean isConnected(String node) {
      return connector.selection().isConnected(node);
    }

    @Override
    public boolean isLeaf() {
      return isLeaf("self");
    }

    @Override
    public boolean isLeaf(String node) {
      return leaves.contains(node);
    }

    @Override
    public @Nullable LeafPace leafPace(String node) {
      return isLeaf() || isLeaf(node) ? PACE : null;
    }
  }
}
