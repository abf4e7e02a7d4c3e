package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.DownReason;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.StoredLease;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.erldist.support.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readiness and leaving on real nodes. The simulator tests the protocol behind them. */
@Tag("full")
class HandoverTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  private final List<Swarm> nodes = new ArrayList<>();
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void close() {
    Collections.reverse(nodes);
    nodes.forEach(Swarm::close);
  }

  private static SwarmBuilder node(String name, int epmdPort) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("handover")
        .quorum(Quorum.ONE)
        .epmdPort(epmdPort);
  }

  private Swarm start(String name, UnaryOperator<SwarmBuilder> settings) {
    Swarm swarm = settings.apply(node(name, epmdPort)).start();
    List<Swarm> earlier = List.copyOf(nodes);
    nodes.add(swarm);
    earlier.forEach(other -> swarm.connect(other.self().name()).toCompletableFuture().join());
    return swarm;
  }

  private static BlockingQueue<Token> terms(Swarm swarm) {
    BlockingQueue<Token> terms = new LinkedBlockingQueue<>();
    swarm.topology().whileCommander(term -> terms.add(term.token()));
    return terms;
  }

  private static Token next(BlockingQueue<Token> terms) throws InterruptedException {
    return Objects.requireNonNull(terms.poll(SOON.toSeconds(), TimeUnit.SECONDS), "no term");
  }

  /** Never closes its node. Its own hook writes after the handover has had time to finish. */
  static final class Forgetful {
    private Forgetful() {}

    public static void main(String[] args) throws InterruptedException {
      Swarm swarm =
          node("child", Integer.parseInt(args[0]))
              .quorum(Quorum.majorityOf(2))
              .lease(Duration.ofSeconds(2))
              .start();
      swarm.connect("parent@127.0.0.1").toCompletableFuture().join();
      swarm.awaitReady(SOON);
      swarm.topology().requestRole(Role.COMMANDER).toCompletableFuture().join();
      CountDownLatch ended = new CountDownLatch(1);
      swarm
          .topology()
          .whileCommander(term -> {
            term.closeAtEnd(() -> {
              if (!swarm.readiness().isReady()) {
                ended.countDown();
              }
            });
            System.out.println(term.token());
          });
      Runtime.getRuntime().addShutdownHook(new Thread(() -> sayGoodbye(swarm, ended)));
    }

    private static void sayGoodbye(Swarm swarm, CountDownLatch ended) {
      try {
        ended.await(10, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      swarm.counter("goodbyes").withAck(Ack.ONE).add(1).toCompletableFuture().join();
    }
  }

  @Test
  void theTaskOfAShardMayCloseItsNode() throws Exception {
    Swarm first =
        start(
            "first",
            it ->
                it.quorum(Quorum.majorityOf(2))
                    .discoveryGrace(Duration.ofMillis(500))
                    .lease(Duration.ofSeconds(2)));
    Swarm second =
        start(
            "second",
            it ->
                it.quorum(Quorum.majorityOf(2))
                    .discoveryGrace(Duration.ofMillis(500))
                    .lease(Duration.ofSeconds(2)));
    BlockingQueue<Token> terms = new LinkedBlockingQueue<>();
    CountDownLatch leave = new CountDownLatch(1);
    CompletableFuture<Handover> left = new CompletableFuture<>();
    second
        .shards("group", 1)
        .whileOwner((shard, term) -> {
          terms.add(term.token());
          leave.await();
          left.complete(second.leave());
        });
    Token old = next(terms);
    leave.countDown();
    assertEquals(Handover.COMPLETE, left.get(SOON.toSeconds(), TimeUnit.SECONDS));
    terms.clear();
    first.shards("group", 1).whileOwner((shard, term) -> terms.add(term.token()));
    assertTrue(next(terms).compareTo(old) > 0);
    assertEquals(
        Optional.of(first.self().name()),
        first.shards("group", 1).ownerOf("key").toCompletableFuture().join());
  }

  @Test
  void aProgramThatNeverClosesItsNodeHandsOverAfterSigterm() throws Exception {
    Swarm parent =
        start("parent", it -> it.quorum(Quorum.majorityOf(2)).lease(Duration.ofSeconds(2)));
    BlockingQueue<Token> terms = terms(parent);
    CompletableFuture<DownReason> down = new CompletableFuture<>();
    parent.subscribe(event -> {
      if (event instanceof SwarmEvent.NodeDown gone) {
        down.complete(gone.reason());
      }
    });
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Forgetful.class.getName(),
                Integer.toString(epmdPort))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      BufferedReader output = child.inputReader(StandardCharsets.UTF_8);
      Token last = Token.parse(output.readLine());
      child.toHandle().destroy();
      assertTrue(child.waitFor(SOON.toSeconds(), TimeUnit.SECONDS));

      // One of two voters could never win, had the child not handed over its seat.
      Token own = next(terms);
      while (own.compareTo(last) < 0) {
        own = next(terms);
      }
      assertEquals(DownReason.LEFT, down.get(SOON.toSeconds(), TimeUnit.SECONDS));
      assertEquals(List.of(), parent.topology().voters().missing());
      assertEquals(1, parent.topology().voters().seats().size());
      assertEquals(1, parent.counter("goodbyes").value());
    } finally {
      child.destroyForcibly();
    }
  }

  @Test
  void aReadyNodeHasTheDataAndALeavingOnePassesItOn() throws Exception {
    Swarm first = start("first", it -> it);
    SharedMap<Integer, String> map = first.map("m", Integer.class, String.class);
    for (int i = 0; i < 500; i++) {
      map.put(i, "x".repeat(10_000));
    }
    map.put(500, "last").toCompletableFuture().join();
    Swarm second = start("second", it -> it);
    second.awaitReady(SOON);
    assertEquals(501, second.map("m", Integer.class, String.class).size());

    Swarm third = start("third", it -> it);
    CompletableFuture<Handover> other = CompletableFuture.supplyAsync(first::leave);
    assertEquals(Handover.COMPLETE, second.leave());
    assertEquals(Handover.COMPLETE, other.get());
    assertFalse(first.readiness().isReady());
    third.awaitReady(SOON);
    assertEquals(501, third.map("m", Integer.class, String.class).size());
  }

  @Test
  void aTaskThatDoesNotEndIsReportedAfterTheTimeout() throws Exception {
    Swarm swarm =
        start(
            "stuck",
            it -> it.discoveryGrace(Duration.ofMillis(1)).leaveTimeout(Duration.ofSeconds(1)));
    Semaphore started = new Semaphore(0);
    Semaphore mayEnd = new Semaphore(0);
    swarm
        .topology()
        .whileCommander(term -> {
          started.release();
          mayEnd.acquireUninterruptibly();
        });
    started.acquire();
    Handover handover = swarm.leave();
    mayEnd.release();
    assertTrue(handover.missed().toString().contains("one still runs"), handover.toString());
    assertEquals(handover, swarm.leave());
  }

  @Test
  void awaitReadySaysWhatIsMissing() {
    Swarm swarm = start("alone", it -> it.quorum(Quorum.majorityOf(3)).joinOnly(true));
    SwarmException late =
        assertThrows(SwarmException.class, () -> swarm.awaitReady(Duration.ofMillis(50)));
    assertTrue(late.getMessage().contains("join-only"), late.getMessage());
  }

  /** A store in memory. */
  static final class Store implements LeaseStore {
    private StoredLease lease = new StoredLease("0", "", 1, Duration.ZERO);

    @Override
    public String name() {
      return "the test's lease";
    }

    @Override
    public synchronized StoredLease read(Duration timeout) {
      return lease;
    }

    @Override
    public synchronized Optional<StoredLease> write(StoredLease next, Duration timeout) {
      if (!next.version().equals(lease.version())) {
        return Optional.empty();
      }
      String version = Long.toString(Long.parseLong(lease.version()) + 1);
      lease = next.withVersion(version);
      return Optional.of(lease);
    }
  }

  @Test
  void aLockOutlastsAllNodesInTheLeaseStore() throws Exception {
    Store store = new Store();
    assertTheMinimumOutlastsARestart(it -> it.leases(store));
  }

  @Test
  void aLockOutlastsAllNodesOnDisk(@TempDir Path directory) throws Exception {
    assertTheMinimumOutlastsARestart(it -> it.dataDirectory(directory));
  }

  private void assertTheMinimumOutlastsARestart(UnaryOperator<SwarmBuilder> memory)
      throws InterruptedException {
    UnaryOperator<SwarmBuilder> settings =
        it -> memory.apply(it.discoveryGrace(Duration.ofMillis(100)));
    Swarm first = start("first", settings);
    first.lock("job").atLeast(Duration.ofHours(1)).acquire(SOON).close();
    Token before = first.lock("other").acquire(SOON).token();
    assertEquals(List.of(), first.leave().missed());
    nodes.clear();

    Swarm second = start("first", settings);
    assertTrue(second.lock("other").acquire(SOON).token().compareTo(before) > 0);
    assertEquals(Optional.empty(), second.lock("job").tryAcquire());
  }

  @Test
  void threadsOfAllNodesTakeTurnsWhileTheCommanderLeaves() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      start(
          name,
          it ->
              it.quorum(Quorum.majorityOf(3))
                  .lease(Duration.ofSeconds(2))
                  .discoveryGrace(Duration.ofMillis(100)));
    }
    for (Swarm swarm : nodes) {
      swarm.awaitReady(SOON);
    }
    Swarm leaving = nodes.get(0);
    leaving.lock("count").acquire(SOON).close();
    List<Token> tokens = Collections.synchronizedList(new ArrayList<>());
    AtomicInteger inside = new AtomicInteger();
    List<FutureTask<Integer>> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      NamedLock lock = nodes.get(1 + i % 2).lock("count").atMost(SOON);
      threads.add(new FutureTask<>(() -> mostInside(lock, inside, tokens)));
      new Thread(threads.get(i)).start();
    }
    assertEquals(List.of(), leaving.leave().missed());
    for (FutureTask<Integer> thread : threads) {
      assertEquals(1, thread.get());
    }
    assertEquals(tokens.stream().distinct().sorted().toList(), tokens);

    Lease held = nodes.get(1).lock("count").acquire(SOON);
    FutureTask<Lease> waiter = new FutureTask<>(() -> nodes.get(2).lock("count").acquire(SOON));
    Thread waiting = new Thread(waiter);
    waiting.start();
    waiting.interrupt();
    Throwable cause = assertThrows(ExecutionException.class, waiter::get).getCause();
    assertTrue(cause instanceof InterruptedException, () -> String.valueOf(cause));
    held.close();
    nodes.get(1).lock("count").acquire(SOON).close();
  }

  private static int mostInside(NamedLock lock, AtomicInteger inside, List<Token> tokens)
      throws InterruptedException {
    int most = 0;
    for (int turn = 0; turn < 25; turn++) {
      try (Lease lease = lock.acquire(SOON)) {
        most = Math.max(most, inside.incrementAndGet());
        tokens.add(lease.token());
        inside.decrementAndGet();
      }
    }
    return most;
  }

  @Test
  void aStoredLeaseIsReleasedAtClose() throws Exception {
    Store store = new Store();
    Swarm first = start("first", it -> it.leases(store).lease(Duration.ofHours(1)));
    Token before = next(terms(first));
    BlockingQueue<Token> later = terms(start("second", it -> it.leases(store)));
    assertEquals(Handover.COMPLETE, first.leave());
    assertTrue(next(later).compareTo(before) > 0);
  }

  @Test
  void settingsThatCannotWorkAreRefused() {
    SwarmBuilder builder = node("wrong", epmdPort);
    assertThrows(IllegalArgumentException.class, () -> builder.lease(Duration.ofMillis(99)));
    assertThrows(IllegalArgumentException.class, () -> builder.leaveTimeout(Duration.ZERO));
    for (String name : List.of("", " prod", "a\nb", "x".repeat(65))) {
      assertThrows(IllegalArgumentException.class, () -> builder.swarmName(name));
    }
    builder.leases(new Store()).quorum(Quorum.majorityOf(3));
    assertThrows(IllegalArgumentException.class, builder::start);
  }

  @Test
  void connectingToAnotherSwarmFailsWithTheReason() {
    start("prod", it -> it.swarmName("prod"));
    CompletionException refused =
        assertThrows(
            CompletionException.class, () -> start("staging", it -> it.swarmName("staging")));
    assertTrue(
        refused.getMessage().contains("belongs to the swarm \"prod\""), refused.getMessage());
    assertEquals(1, nodes.get(0).topology().nodeCount());
  }
}
