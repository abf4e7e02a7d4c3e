package dev.starling.discovery.gossip;

import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.Throttle;
import dev.starling.erldist.support.Daemons;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryException;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A running {@link Gossip} strategy. One daemon thread sends heartbeats, at random intervals of 1
 * to 5,000 ms, and receives those of other nodes in between. Before each heartbeat it checks
 * whether network interfaces were added, removed or changed. Among many nodes it skips some
 * heartbeats, see {@link HeartbeatPace}.
 */
public final class RunningGossip implements DiscoveryStrategy.Running {
  private static final Logger LOG = System.getLogger(RunningGossip.class.getName());

  /**
   * A hundred times the rate of 256 nodes. Bounds the CPU time that a flood of datagrams can use;
   * the kernel drops the rest.
   */
  static final int DATAGRAMS_PER_SECOND = 10_000;

  /**
   * Among many nodes, heartbeats are read in batches, because waking for one takes longer than
   * reading it.
   */
  private static final long BATCH_NANOS = 200_000_000;

  /** More postponed names than this are a flood. A large swarm causes fewer when it starts. */
  static final int POSTPONED_PER_SECOND = 512;

  /** Bounds the memory for a batch. */
  private static final int MAX_WAITING = 4_096;

  private static final int MAX_INTERVAL_MS = 5_000;
  private static final long FLOOD_REPORT_INTERVAL_NANOS = SightingFilter.VALIDITY.toNanos();
  private static final long MIN_ANSWER_INTERVAL_NANOS = 1_000_000_000;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final Gossip gossip;
  private final DiscoveryContext context;
  private final RandomGenerator random;
  private final HeartbeatFormat format;
  private final Selector selector;
  private final Thread thread = Daemons.create("starling-gossip", this::run);
  private final SightingFilter sightings = new SightingFilter(System.nanoTime());
  private final RepeatedHeartbeats repeated = new RepeatedHeartbeats();
  private final Throttle postponed = Throttle.perSecond(POSTPONED_PER_SECOND, System::nanoTime);
  private final HeartbeatPace pace = new HeartbeatPace();
  private final ConcurrentMap<GossipCount, Long> counts = new ConcurrentHashMap<>();

  private @Nullable GossipSocket socket;
  private final HeartbeatDiagnostics useless = new HeartbeatDiagnostics();
  private @Nullable String reportedProblem;
  private @Nullable Long lastFloodReportNanos;
  private @Nullable Long lastFloodNanos;
  private long nextReadNanos = System.nanoTime();
  private long nextHeartbeatNanos;
  private long lastHeartbeatNanos;
  private long lastBeamNanos = System.nanoTime() - SightingFilter.VALIDITY.toNanos();

  /** When BEAM nodes were last answered. */
  private final Map<String, Long> answered = new BoundedMap<>(SightingFilter.MAX_NAMES, true);

  private volatile boolean closed;

  private RunningGossip(
      Gossip gossip, DiscoveryContext context, HeartbeatFormat format, Selector selector) {
    this.gossip = gossip;
    this.context = context;
    this.random = gossip.newRandom();
    this.format = format;
    this.selector = selector;
  }

  static RunningGossip start(Gossip gossip, DiscoveryContext context) throws DiscoveryException {
    HeartbeatFormat format = new HeartbeatFormat(gossip, context);
    try {
      Selector selector = Selector.open();
      RunningGossip running = new RunningGossip(gossip, context, format, selector);
      try {
        running.currentSocket();
      } catch (DiscoveryException e) {
        // The network may come up later, but a configured interface that is missing is probably a
        // typo.
        if (gossip.networkInterface() != null) {
          selector.close();
          throw e;
        }
      }
      running.thread.start();
      return running;
    } catch (IOException e) {
      throw new DiscoveryException("cannot receive datagrams: " + Causes.describe(e), e);
    }
  }

  /** Returns a counter since the start. Safe for use by multiple threads. */
  public long count(GossipCount what) {
    return counts.getOrDefault(what, 0L);
  }

  private void run() {
    Throttle budget = Throttle.perSecond(DATAGRAMS_PER_SECOND, System::nanoTime);
    nextHeartbeatNanos = System.nanoTime();
    lastHeartbeatNanos = nextHeartbeatNanos - HeartbeatPace.MAX_PAUSE_NANOS;
    try (selector) {
      while (!closed) {
        long now = System.nanoTime();
        if (now - nextHeartbeatNanos >= 0) {
          sendHeartbeat(now);
          long intervalMs = random.nextInt(1, MAX_INTERVAL_MS + 1);
          nextHeartbeatNanos = now + TimeUnit.MILLISECONDS.toNanos(intervalMs);
        }
        await(nextHeartbeatNanos - now, Math.max(budget.nanosUntilFree(), nextReadNanos - now));
        receive(budget);
      }
    } catch (IOException e) {
      LOG.log(Level.ERROR, "gossip has stopped because it cannot receive datagrams", e);
    } finally {
      closeSocket();
    }
  }

  /**
   * Waits for a datagram or the next heartbeat.
   *
   * @param heartbeatNanos time until the next heartbeat
   * @param budgetNanos time until the next datagram may be read; 0 if it may now
   */
  private void await(long heartbeatNanos, long budgetNanos) throws IOException {
    long nanos = heartbeatNanos;
    if (socket != null) {
      socket.setReading(budgetNanos <= 0);
      nanos = budgetNanos > 0 ? Math.min(nanos, budgetNanos) : nanos;
    }
    // select(0) would wait without a timeout.
    selector.select(Math.max(0, TimeUnit.NANOSECONDS.toMillis(nanos)) + 1);
    selector.selectedKeys().clear();
  }

  private void sendHeartbeat(long nowNanos) {
    try {
      GossipSocket current = currentSocket();
      if (!context.isLeaf() && pace.trySend(lastHeartbeatNanos, nowNanos)) {
        lastHeartbeatNanos = nowNanos;
        // The first copy lets running BEAM nodes dial at once. Later ones go out only beside them.
        boolean besideBeam = nowNanos - lastBeamNanos < SightingFilter.VALIDITY.toNanos();
        format.send(current, besideBeam || count(GossipCount.SENT) == 0);
        increment(GossipCount.SENT);
      }
      report(
          current.isLoopbackOnly() && context.listenAddress().isAnyLocalAddress()
              ? "only nodes on this machine are found: no network interface except loopback"
                  + " supports gossip; "
                  + Interfaces.describeAll()
                  + "; list the nodes with --strategy epmd --hosts"
              : null);
    } catch (DiscoveryException | IOException | RuntimeException | Error e) {
      increment(GossipCount.NOT_SENT);
      closeSocket();
      report("cannot send heartbeats, trying again: " + Causes.describe(e));
    }
  }

  /** Returns the socket. Reopens it if it is closed or the network interfaces have changed. */
  private GossipSocket currentSocket() throws DiscoveryException, IOException {
    String named = gossip.networkInterface();
    List<NetworkInterface> interfaces =
        named == null
            ? Interfaces.forListenAddress(context.listenAddress())
            : List.of(Interfaces.named(named));
    GossipSocket current = socket;
    if (current == null || !current.isOn(interfaces)) {
      closeSocket();
      current = GossipSocket.open(gossip, interfaces);
      socket = current;
      current.register(selector);
      pace.requireNext();
    }
    return current;
  }

  private void receive(Throttle budget) {
    try {
      List<GossipSocket.Received> waiting = readWaiting(budget);
      // All nodes receive the same order, and would all dial the same few nodes first.
      Collections.shuffle(waiting, ThreadLocalRandom.current());
      waiting.forEach(this::handleDatagram);
    } catch (IOException | RuntimeException | Error e) {
      closeSocket();
      report("receiving failed, trying again: " + Causes.describe(e));
    }
  }

  private List<GossipSocket.Received> readWaiting(Throttle budget) throws IOException {
    List<GossipSocket.Received> waiting = new ArrayList<>();
    while (!closed && socket != null && waiting.size() < MAX_WAITING && budget.take()) {
      GossipSocket.Received datagram = socket.receive();
      if (datagram == null) {
        break;
      }
      waiting.add(datagram);
    }
    return waiting;
  }

  private void handleDatagram(GossipSocket.Received datagram) {
    if (!datagram.isWanted) {
      increment(GossipCount.WRONG_INTERFACE);
      return;
    }
    switch (format.open(datagram, useless)) {
      case HeartbeatFormat.Plain plain -> handleOpened(datagram, plain.bytes());
      case HeartbeatFormat.Foreign foreign -> {
        increment(GossipCount.WRONG_SECRET);
        reportOnce(foreign.cause());
      }
      case HeartbeatFormat.Repeat _ -> {}
    }
  }

  private void handleOpened(GossipSocket.Received datagram, byte[] plain) {
    long nowNanos = System.nanoTime();
    if (repeated.canSkip(plain, nowNanos)) {
      countHeard(plain, nowNanos);
    } else {
      handlePlain(datagram, plain, nowNanos);
    }
    if (repeated.areMany()) {
      nextReadNanos = nowNanos + BATCH_NANOS;
    }
  }

  private void handlePlain(GossipSocket.Received datagram, byte[] plain, long nowNanos) {
    Heartbeat heartbeat = Heartbeat.decode(plain);
    if (heartbeat == null) {
      increment(GossipCount.MALFORMED);
      reportOnce(useless.unreadable(datagram.source, datagram.bytes, gossip.secret() != null));
      return;
    }
    String node = heartbeat.node;
    if (HeartbeatDiagnostics.isUnreachable(node, context.localNode(), datagram.isFromThisHost)) {
      increment(GossipCount.UNREACHABLE);
      reportOnce(useless.unreachable(datagram.source, node, context.localNode()));
    } else if (node.equals(context.localNode())) {
      increment(GossipCount.OWN);
    } else if (heartbeat.proof.length > 0 && !HeartbeatProof.isValid(context, heartbeat)) {
      increment(GossipCount.WRONG_COOKIE);
      reportOnce(useless.otherCookie(datagram.source, node));
    } else if (heartbeat.proof.length > 0) {
      boolean isSource = HeartbeatProof.includes(heartbeat, datagram.source);
      handleHeartbeat(plain, node, isSource ? datagram.source : null, nowNanos);
    } else if (gossip.authenticated()) {
      // Anybody can pass such a heartbeat on, so its source is not where to dial.
      handleHeartbeat(plain, node, null, nowNanos);
    } else {
      handleUnproven(node, nowNanos);
    }
  }

  /**
   * Answers a BEAM node with a heartbeat, so that it connects to this one. To dial a node that has
   * proven nothing would let anybody use this node to answer the challenges of others. A secret
   * proves nothing, since anybody can repeat an encrypted datagram.
   */
  private void handleUnproven(String node, long nowNanos) {
    increment(GossipCount.UNPROVEN);
    lastBeamNanos = nowNanos;
    Long answeredNanos = answered.get(node);
    if (answeredNanos == null || nowNanos - answeredNanos >= SightingFilter.VALIDITY.toNanos()) {
      answered.put(node, nowNanos);
      pace.requireNext();
      long soonestNanos = lastHeartbeatNanos + MIN_ANSWER_INTERVAL_NANOS;
      if (nextHeartbeatNanos - soonestNanos > 0) {
        nextHeartbeatNanos = soonestNanos;
      }
    }
  }

  /**
   * @param source null if the node did not say that it sends from there
   */
  private void handleHeartbeat(
      byte[] plain, String node, @Nullable InetAddress source, long nowNanos) {
    countHeard(plain, nowNanos);
    switch (sightings.receive(node, nowNanos)) {
      case REPORT -> {
        if (source == null) {
          notifyContext(() -> context.found(node, SightingFilter.VALIDITY));
        } else {
          repeated.reported(plain, nowNanos);
          notifyContext(() -> context.found(node, SightingFilter.VALIDITY, source));
        }
      }
      case TOO_SOON -> {}
      case POSTPONED -> {
        increment(GossipCount.POSTPONED);
        if (!postponed.take()) {
          reportFlood(node, nowNanos);
        }
      }
    }
  }

  private void reportFlood(String node, long nowNanos) {
    lastFloodNanos = nowNanos;
    if (lastFloodReportNanos == null
        || nowNanos - lastFloodReportNanos >= FLOOD_REPORT_INTERVAL_NANOS) {
      lastFloodReportNanos = nowNanos;
      notifyContext(() ->
          context.failed(
              "received heartbeats of too many nodes, some perhaps forged; each is tried"
                  + " when its next heartbeat arrives, for example "
                  + node));
    }
  }

  private void reportOnce(@Nullable String cause) {
    if (cause != null) {
      notifyContext(() -> context.failed(cause));
    }
  }

  /**
   * Reports a failure when it changes.
   *
   * @param problem the current failure, or null
   */
  private void report(@Nullable String problem) {
    if (problem != null && !problem.equals(reportedProblem)) {
      notifyContext(() -> context.failed(problem));
    }
    reportedProblem = problem;
    long nowNanos = System.nanoTime();
    boolean isFlooded =
        lastFloodNanos != null && nowNanos - lastFloodNanos < SightingFilter.VALIDITY.toNanos();
    if (problem == null && !isFlooded && !useless.wereReceivedRecently(nowNanos)) {
      useless.forget();
      notifyContext(context::succeeded);
    }
  }

  private void closeSocket() {
    GossipSocket current = socket;
    socket = null;
    if (current != null) {
      current.close();
    }
  }

  /** Reports to the context, whose exceptions must not end the gossip. */
  private void notifyContext(Runnable report) {
    if (closed) {
      return;
    }
    try {
      report.run();
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "reporting a result of gossip failed", e);
    }
  }

  private void countHeard(byte[] plain, long nowNanos) {
    increment(GossipCount.HEARD);
    pace.handleReceived(plain, nowNanos);
  }

  private void increment(GossipCount what) {
    counts.merge(what, 1L, Long::sum);
  }

  @Override
  public void close() {
    closed = true;
    selector.wakeup();
    if (Thread.currentThread() == thread) {
      return;
    }
    try {
      thread.join(CLOSE_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
