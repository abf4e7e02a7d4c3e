package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.HostileBytes;
import dev.starling.beam.support.ProcessFigures;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Sends random bytes to the distribution port, the EPMD port and the gossip port of a node, and
 * lets peers that know the cookie misbehave. The JVM node and the Erlang node that are connected to
 * it must not be affected.
 */
class HostileInputBeamTest {
  private static final String COOKIE = "hostile-input-test";
  private static final String TARGET = "target@127.0.0.1";
  private static final String PARTNER = "partner@127.0.0.1";
  private static final String BEAM = "beam@127.0.0.1";
  private static final String MULTICAST_GROUP = "233.252.1.32";
  private static final Duration SOON = Duration.ofSeconds(60);

  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int INPUTS_PER_PORT = LONG ? 20_000 : 3_000;
  private static final Duration ATTACK_TIMEOUT = Duration.ofMinutes(LONG ? 20 : 3);

  /** One of this many connections is made by a peer that knows the cookie. */
  private static final int CONNECTIONS_PER_COOKIE_PEER = 20;

  private static final int COOKIE_NAMES = 20;
  private static final int MAX_FRAMES = 5;

  /** Limits for the log: a fixed number of lines, plus some for each second of the attack. */
  private static final long MAX_LINES = 700;

  private static final long MAX_LINES_PER_SECOND = 3;

  private static final long MAX_HEAP_GROWTH_BYTES = 16 << 20;
  private static final long MAX_RESIDENT_GROWTH_BYTES = 64 << 20;
  private static final int MAX_NEW_DESCRIPTORS = 10;
  private static final int MAX_NEW_THREADS = 6;

  private final ExecutorService attackers = Executors.newFixedThreadPool(5);
  private final List<AutoCloseable> nodes = new ArrayList<>();
  private final AtomicBoolean watching = new AtomicBoolean(true);
  private final AtomicReference<String> disturbance = new AtomicReference<>();

  private int epmdPort;
  private int gossipPort;
  private StarlingProcess target;
  private StarlingProcess partner;
  private Beam beam;

  @BeforeEach
  void connectThree() throws Exception {
    epmdPort = Ports.free();
    gossipPort = Ports.free();
    target = starling(TARGET);
    partner = starling(PARTNER);
    beam = erl(BEAM);
    assertEquals(
        "[pong,pong]", beam.eval("[net_adm:ping(N) || N <- ['" + TARGET + "','" + PARTNER + "']]"));
    target.awaitStatus(PARTNER, "healthy", SOON);
    target.awaitStatus(BEAM, "healthy", SOON);
    partner.awaitStatus(TARGET, "healthy", SOON);
    beam.eval("net_kernel:monitor_nodes(true)");
  }

  @AfterEach
  void end() throws Exception {
    watching.set(false);
    attackers.shutdownNow();
    for (AutoCloseable node : nodes) {
      node.close();
    }
  }

  @Test
  @Tag("long")
  void doesNotAffectOtherNodes() throws Exception {
    List<String> before = identities();
    int descriptors = ProcessFigures.descriptors(target.process());
    // The first attack loads classes and fills caches, which must not count as growth.
    attack(Math.max(INPUTS_PER_PORT / 10, 1_000), 1);
    awaitDescriptors(descriptors);
    ProcessFigures idle = ProcessFigures.of(target.process());

    long lines = target.outputLines();
    long startNanos = System.nanoTime();
    Future<?> watch = attackers.submit(this::watch);
    attack(INPUTS_PER_PORT, 2);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    awaitDescriptors(descriptors);
    ProcessFigures after = ProcessFigures.of(target.process());
    assertNewNodeJoinsByGossip();
    watching.set(false);
    watch.get(SOON.toSeconds(), TimeUnit.SECONDS);

    long newLines = target.outputLines() - lines;
    String figures =
        INPUTS_PER_PORT
            + " connections to each port and datagrams in "
            + seconds
            + " s, "
            + newLines
            + " log lines; before: "
            + idle
            + "; after: "
            + after;
    Results.record("hostile input", figures);
    assertEquals(null, disturbance.get(), "status change seen by a peer");
    assertEquals(before, identities());
    // New nodes also connect to the Erlang node and leave again, so their ends are ignored.
    String lost =
        "Lost = fun Next() -> receive {nodedown, Down} ->"
            + " case lists:prefix(\"newcomer\", atom_to_list(Down)) of"
            + " true -> Next(); false -> Down end after 0 -> none end end, Lost()";
    assertEquals("none", beam.eval(lost));
    assertTrue(newLines <= MAX_LINES + MAX_LINES_PER_SECOND * seconds, figures);
    assertTrue(after.heapBytes() - idle.heapBytes() <= MAX_HEAP_GROWTH_BYTES, figures);
    assertTrue(after.residentBytes() - idle.residentBytes() <= MAX_RESIDENT_GROWTH_BYTES, figures);
    assertTrue(after.threads() - idle.threads() <= MAX_NEW_THREADS, figures);
  }

  /**
   * Runs all attacks at once. Meanwhile an Erlang node joins, and the connected one still gets
   * answers.
   */
  private void attack(int each, long seed) throws Exception {
    int distPort = EpmdEntry.lookUp(epmdPort, "target");
    HostileBytes handshakes = new HostileBytes(seed);
    HostileBytes requests = new HostileBytes(seed + 100);
    HostileBytes heartbeats = new HostileBytes(seed + 200);
    HostileBytes frames = new HostileBytes(seed + 300);
    Future<Integer> misbehaving =
        attackers.submit(() -> misbehave(distPort, each / CONNECTIONS_PER_COOKIE_PEER, frames));
    List<Future<?>> attacks =
        List.of(
            misbehaving,
            attackers.submit(() -> connect(distPort, each, handshakes, handshakes::handshake)),
            attackers.submit(() -> connect(epmdPort, each, requests, requests::epmdRequest)),
            attackers.submit(() -> sendDatagrams(each, heartbeats)));
    String ping = "net_adm:ping('" + TARGET + "')";
    String newcomer = "newcomer" + seed + "@127.0.0.1";
    try (Beam joining = erl(newcomer)) {
      Await.until("a new node joins", SOON, () -> joining.eval(ping).equals("pong"));
      target.awaitStatus(newcomer, "healthy", SOON);
      for (Future<?> running : attacks) {
        Await.until(
            "the attack ends",
            ATTACK_TIMEOUT,
            () -> {
              assertEquals("pong", beam.eval(ping));
              return running.isDone();
            });
        running.get();
      }
    }
    assertTrue(
        misbehaving.get() > each / CONNECTIONS_PER_COOKIE_PEER / 2,
        "accepted: " + misbehaving.get());
  }

  private static Void connect(int port, int count, HostileBytes from, Supplier<byte[]> bytes)
      throws IOException {
    try (Attacker attacker = new Attacker(from.random())) {
      attacker.connections(port, count, bytes);
    }
    return null;
  }

  private Void sendDatagrams(int count, HostileBytes from) throws IOException {
    Attacker.datagrams(MULTICAST_GROUP, gossipPort, count, from::heartbeat);
    return null;
  }

  /** Returns how many connections were accepted. */
  private static int misbehave(int port, int count, HostileBytes bytes) {
    int accepted = 0;
    for (int i = 0; i < count; i++) {
      String name = "ghost" + i % COOKIE_NAMES + "@127.0.0.1";
      try (CookiePeer peer = CookiePeer.connect(port, name, COOKIE, bytes.flags())) {
        accepted++;
        for (int frames = bytes.random().nextInt(MAX_FRAMES); frames >= 0; frames--) {
          peer.misbehave(bytes);
        }
      } catch (IOException e) {
        // Closed by the target, which it may do at any time.
      }
    }
    return accepted;
  }

  /** Records the first time at which one of the three nodes is not healthy for another one. */
  private Void watch() {
    while (watching.get() && disturbance.get() == null) {
      String seen =
          target.status(PARTNER) + " " + target.status(BEAM) + " " + partner.status(TARGET);
      if (!seen.equals("healthy healthy healthy")) {
        disturbance.set(seen);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
    return null;
  }

  /** Returns values that change if a node restarts or is removed from the list of members. */
  private List<String> identities() {
    return List.of(identity(target, PARTNER), identity(target, BEAM), identity(partner, TARGET));
  }

  private static String identity(StarlingProcess asked, String other) {
    JsonNode node = asked.node(other).orElseThrow();
    return node.get("incarnation") + " since " + node.get("joinedAt");
  }

  private void assertNewNodeJoinsByGossip() throws IOException {
    StarlingProcess newcomer = starling("latecomer@127.0.0.1");
    newcomer.awaitStatus(TARGET, "healthy", SOON);
    target.awaitStatus(newcomer.name(), "healthy", SOON);
    newcomer.awaitStatus(PARTNER, "healthy", SOON);
  }

  private void awaitDescriptors(int before) {
    Await.until(
        "the target closes the descriptors of the attack",
        SOON,
        () -> ProcessFigures.descriptors(target.process()) <= before + MAX_NEW_DESCRIPTORS);
  }

  private StarlingProcess starling(String name) throws IOException {
    StarlingProcess started =
        StarlingProcess.start(
            name, COOKIE, epmdPort, "--gossip-port", Integer.toString(gossipPort));
    nodes.add(started);
    return started;
  }

  private Beam erl(String name) throws IOException {
    Beam started = Beam.start(name, COOKIE, epmdPort);
    nodes.add(started);
    return started;
  }
}
