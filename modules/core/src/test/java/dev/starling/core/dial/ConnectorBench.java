package dev.starling.core.dial;

import dev.starling.core.api.HealthConfig;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.monitor.FakeMembers;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.HealthListener;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.Now;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** A {@link Connector} in virtual time. The test plays the network. */
final class ConnectorBench implements Transport {
  final Connector connector;
  final List<String> dials = new ArrayList<>();
  final List<String> redials = new ArrayList<>();
  final List<SwarmEvent> events = new ArrayList<>();
  private final Problems problems = new Problems();

  private final List<String> dialing = new ArrayList<>();

  /** Starts a second before the nanoseconds overflow. */
  private long nanos = Long.MAX_VALUE - Duration.ofSeconds(1).toNanos() - 7;

  ConnectorBench(long seed) {
    FakePeers peers = new FakePeers();
    FakeMembers members = new FakeMembers();
    Punctuality slowness = new Punctuality(HealthConfig.DEFAULT, problems, node -> false);
    connector =
        new Connector(
            "self",
            new Random(seed),
            this,
            peers,
            members,
            slowness,
            new HealthListener() {},
            new DialReports(members, () -> false, problems, events::add),
            new PathProblems(4_000_000_000L, peers, slowness, () -> false, problems));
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
}
