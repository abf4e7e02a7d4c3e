package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a program sees of the data that a lock, a shard or the command carries. */
@Tag("full")
class GrantDataTest {
  private static final Duration WAIT = ofSeconds(30);

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final SplittableRandom random = new SplittableRandom(1);
  private String leader = "";
  private String near = "";
  private String far = "";

  @BeforeEach
  void elect() {
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(15));
    leader = swarm.node("a").topology().commander().orElseThrow().node();
    List<String> others = new ArrayList<>(swarm.nodes());
    others.remove(leader);
    near = others.get(0);
    far = others.get(1);
  }

  private SharedMap<String, String> map(String node) {
    return swarm.node(node).map("m", String.class, String.class);
  }

  private NamedLock lock(String node) {
    return swarm.node(node).lock("n");
  }

  private String read(String node) {
    return map(node).get("last").orElse("nothing");
  }

  /** Writes so much that a slow link needs many seconds, and then the key that is read. */
  private void writeMuch(String node, Ack ack) {
    for (int i = 0; i < 10; i++) {
      byte[] bytes = new byte[20_000];
      random.nextBytes(bytes);
      var unused = map(node).put("k" + i, Base64.getEncoder().encodeToString(bytes));
    }
    var written = map(node).withAck(ack).put("last", node).toCompletableFuture();
    assertTrue(swarm.advanceUntil(written::isDone, WAIT));
    written.join();
  }

  @Test
  void counterUnderLockIsExact() throws InterruptedException {
    List<String> nodes = List.copyOf(swarm.nodes());
    for (int i = 0; i < 90; i++) {
      String node = nodes.get(i % 3);
      try (Lease lease = lock(node).acquire(WAIT)) {
        assertEquals(String.valueOf(i), map(node).get("n").orElse("0"), lease.toString());
        var unused = map(node).put("n", String.valueOf(i + 1));
      }
    }
  }

  @Test
  void holderThatWritesNothingIsAsFastAsOneThatOptsOut() throws InterruptedException {
    swarm.link(leader, near).roundTrip(ofMillis(100));
    swarm.link(leader, far).roundTrip(ofMillis(100));
    swarm.link(near, far).roundTrip(ofMillis(100));
    lock(near).acquire(WAIT).close();
    Duration plain = timeOf(lock(near).withoutSharedData());

    Duration carrying = timeOf(lock(near));

    assertTrue(carrying.minus(plain).toMillis() < 50, carrying + " against " + plain);
  }

  private Duration timeOf(NamedLock lock) throws InterruptedException {
    Duration start = swarm.elapsed();
    lock.acquire(WAIT).close();
    return swarm.elapsed().minus(start);
  }

  @Test
  void requestFailsAndFreesTheLockIfTheDataComesTooLate() throws InterruptedException {
    swarm.link(far).rate(64_000);
    try (Lease lease = lock(near).acquire(WAIT)) {
      writeMuch(near, Ack.LOCAL);
      assertTrue(lease.isCurrent());
    }

    LockException late = assertThrows(LockException.class, () -> lock(far).acquire(ofSeconds(3)));

    assertEquals(LockException.Reason.UNAVAILABLE, late.reason());
    assertTrue(String.valueOf(late.getMessage()).contains("shared data"), late::getMessage);
    lock(near).acquire(ofSeconds(3)).close();
    lock(far).withoutSharedData().acquire(ofSeconds(3)).close();
    assertEquals("nothing", read(far));
    lock(far).acquire(Duration.ofMinutes(5)).close();
    assertEquals(near, read(far));
  }

  @Test
  void slowReleaseKeepsTheLockBeyondOneLeaseAndShowsAProblem() throws InterruptedException {
    swarm.link(far).rate(128_000);
    Lease lease = lock(far).acquire(WAIT);
    writeMuch(far, Ack.LOCAL);
    var unused = lease.closeAsync();
    var next = lock(near).acquireAsync(Duration.ofMinutes(5));

    swarm.advance(ofSeconds(18));

    assertFalse(next.isDone());
    assertTrue(waitsForData(far));
    assertTrue(swarm.advanceUntil(next::isDone, Duration.ofMinutes(1)));
    assertTrue(next.join().isCurrent());
    assertEquals(far, read(near));
    assertFalse(waitsForData(far));
  }

  private boolean waitsForData(String node) {
    return swarm.node(node).problems().stream()
        .anyMatch(problem -> problem.code().equals("grant-waits-for-data"));
  }

  @Test
  void holderAfterACrashReadsWhatAMajorityHadAcknowledged() throws InterruptedException {
    swarm.link(far).rate(64_000);
    lock(far).acquire(WAIT).close();
    assertTrue(lock(near).atMost(ofSeconds(2)).acquire(WAIT).isCurrent());
    writeMuch(near, Ack.MAJORITY);
    swarm.kill(near);

    assertTrue(lock(far).acquire(Duration.ofMinutes(5)).isCurrent());

    assertEquals(near, read(far));
  }

  @Test
  void taskOfAShardBeginsWithTheCheckpointOfTheLastOwner() {
    swarm.link(far).rate(64_000);
    List<String> seen = new CopyOnWriteArrayList<>();
    var first = swarm.node(near).shards("g", 1).whileOwner((shard, term) -> seen.add(read(near)));
    swarm.advance(ofSeconds(2));
    swarm.node(far).shards("g", 1).whileOwner((shard, term) -> seen.add(read(far)));
    swarm.advance(ofSeconds(2));
    writeMuch(near, Ack.LOCAL);

    first.close();

    assertTrue(swarm.advanceUntil(() -> seen.size() == 2, Duration.ofMinutes(5)));
    assertEquals(List.of("nothing", near), seen);
  }

  @Test
  void taskOfTheCommanderBeginsWithTheCheckpointOfTheLastOne() {
    swarm.link(far).rate(64_000);
    List<String> seen = new CopyOnWriteArrayList<>();
    swarm.node(far).topology().whileCommander(term -> seen.add(read(far)));
    writeMuch(leader, Ack.MAJORITY);

    var unused = swarm.node(leader).topology().promote(far, Role.COMMANDER);

    assertTrue(swarm.advanceUntil(() -> !seen.isEmpty(), Duration.ofMinutes(5)));
    assertEquals(List.of(leader), seen);
  }

  @Test
  void aGrantAtTheEndOfTheWaitHasTimeToGetItsData() throws Exception {
    swarm.link(leader, near).roundTrip(Duration.ofMillis(10));
    swarm.link(leader, far).roundTrip(Duration.ofMillis(10));
    swarm.link(near, far).roundTrip(Duration.ofMillis(80));
    Set<String> outcomes = new TreeSet<>();
    for (int waitMillis = 100; waitMillis < 220; waitMillis += 8) {
      Lease first = lock(near).acquire(WAIT);
      var second = lock(far).acquireAsync(Duration.ofMillis(waitMillis)).toCompletableFuture();
      swarm.advance(Duration.ofMillis(100));
      var unusedWrite = map(near).put("last", "v" + waitMillis);
      var unusedClose = first.closeAsync();
      swarm.advance(ofSeconds(2));
      try {
        second.join().close();
        outcomes.add("granted");
      } catch (CompletionException e) {
        outcomes.add(((LockException) e.getCause()).reason().name());
      }
    }

    assertEquals(Set.of("TAKEN", "granted"), outcomes);
  }

  @Test
  void aNodeThatCannotCatchUpLeavesItsShardsToTheOthersUntilItCan() {
    swarm.add("d");
    swarm.start("d");
    swarm.advance(ofSeconds(15));
    swarm.cut("d", near);
    swarm.cut("d", far);
    swarm.advance(ofSeconds(30));
    Map<Integer, String> running = new ConcurrentHashMap<>();
    for (String node : swarm.nodes()) {
      var unused =
          swarm
              .node(node)
              .shards("g", 8)
              .whileOwner((shard, term) -> {
                running.put(shard, node);
                try {
                  term.sleep(Duration.ofDays(1));
                } finally {
                  running.remove(shard, node);
                }
              });
    }
    swarm.advance(ofSeconds(90));
    assertEquals(8, running.size(), running.toString());

    swarm.healAll();
    swarm.advance(ofSeconds(60));
    assertEquals(Set.of("a", "b", "c", "d"), Set.copyOf(running.values()));
    swarm.nodes().forEach(swarm::kill);
  }
}
