package dev.starling.discovery.gossip;

import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.internal.host.CookieSource;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Records the results of a gossip strategy. */
final class GossipRecorder implements DiscoveryContext, CookieSource {
  private static final Duration BOUND = Duration.ofSeconds(20);

  /** Shared, because a cookie computes the key for its proofs only once, in milliseconds. */
  private static final Cookie COOKIE = Cookie.of("biscuit");

  private final String node;
  private final InetAddress listenAddress;
  private final Map<String, Integer> found = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** The names as they were reported. A test that holds its lock stops the strategy. */
  final List<String> order = new ArrayList<>();

  /** The addresses that were reported as places to dial. */
  final Queue<InetAddress> sources = new ConcurrentLinkedQueue<>();

  boolean isLeaf;

  private Cookie cookie = COOKIE;
  private boolean throwing;

  GossipRecorder(String node) {
    this(node, InetAddress.getLoopbackAddress());
  }

  GossipRecorder(String node, InetAddress listenAddress) {
    this.node = node;
    this.listenAddress = listenAddress;
  }

  /** Returns a heartbeat of another node with the same cookie. */
  static byte[] heartbeat(String node) {
    byte[] proof = HeartbeatProof.create(new GossipRecorder(node), List.of());
    return new Heartbeat(node, proof).encode();
  }

  GossipRecorder cookie(String value) {
    cookie = Cookie.of(value);
    return this;
  }

  /** Makes {@link #found(String, Duration)} throw from now on. */
  GossipRecorder throwing() {
    throwing = true;
    return this;
  }

  @Override
  public String localNode() {
    return node;
  }

  @Override
  public InetAddress listenAddress() {
    return listenAddress;
  }

  @Override
  public byte[] authenticate(byte[] data) {
    return cookie.authenticate(data);
  }

  @Override
  public List<byte[]> cookiesInUtf8() {
    return List.of(cookie.toUtf8());
  }

  @Override
  public void found(String name, Duration holds, InetAddress source) {
    sources.add(source);
    found(name, holds);
  }

  @Override
  public void found(String name, Duration holds) {
    if (!holds.equals(Duration.ofSeconds(30))) {
      throw new AssertionError("a name must be valid for 30 s, not " + holds);
    }
    synchronized (order) {
      order.add(name);
    }
    found.merge(name, 1, Integer::sum);
    if (throwing) {
      throw new IllegalStateException("thrown by a test");
    }
  }

  @Override
  public void failed(String detail) {
    failures.add(detail);
  }

  /** Returns how often each name was reported. */
  Map<String, Integer> found() {
    return found;
  }

  Queue<String> failures() {
    return failures;
  }

  void awaitFound(String name) throws Exception {
    until(node + " hears " + name, () -> found.containsKey(name));
  }

  static void until(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + BOUND.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + BOUND + ": " + what);
      }
      LockSupport.parkNanos(2_000_000);
    }
  }

  @Override
  public boolean isLeaf() {
    return isLeaf;
  }
}
