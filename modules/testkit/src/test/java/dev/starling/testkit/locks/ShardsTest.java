package dev.starling.testkit.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.ShardGroup;
import dev.starling.swarm.ShardTask;
import dev.starling.swarm.Shards;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardsTest {
  private static final Duration TWO_LEASES = ofSeconds(10);
  private static final ShardTask IDLE = (shard, term) -> {};

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final List<String> log = new ArrayList<>();
  private final List<TaskTerm> terms = new ArrayList<>();

  @BeforeEach
  void start() {
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(20));
  }

  @AfterEach
  void stop() {
    swarm.nodes().forEach(swarm::kill);
  }

  private Shards on(String node, int count) {
    return swarm.node(node).shards("g", count);
  }

  private void await(BooleanSupplier condition, Duration within) {
    assertTrue(swarm.advanceUntil(condition, within), log::toString);
  }

  private <T> T get(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    await(future::isDone, ofSeconds(1));
    return future.join();
  }

  /** Needs that long to stop. */
  private ShardTask logged(String node, Duration stop) {
    return (shard, term) -> {
      log.add(node + " starts " + shard);
      terms.add(term);
      try {
        term.sleep(Duration.ofDays(1));
      } catch (InterruptedException e) {
        term.sleep(stop);
      }
      log.add(node + " stops " + shard);
    };
  }

  @Test
  void theHashIsThatOfZlib() {
    // The check value of CRC-32 is 0xCBF43926.
    assertEquals(0xCBF43926L % 1_000, ShardGroup.shardOf("123456789", 1_000));
    assertEquals(0x126, ShardGroup.shardOf("123456789", 1_024));
  }

  @Test
  void anyNodeKnowsTheOwners() {
    assertEquals(Optional.empty(), get(on("c", 5).ownerOf("key")));
    on("a", 5).whileOwner(IDLE);
    swarm.advance(ofSeconds(1));
    on("b", 5).whileOwner(IDLE);
    swarm.advance(ofSeconds(1));
    ShardGroup expected = new ShardGroup("g", 5, Map.of("a", List.of(0, 1, 2), "b", List.of(3, 4)));
    assertEquals(List.of(expected), get(swarm.node("c").shardGroups()));
    assertEquals(expected.ownerOf("key"), get(on("c", 5).ownerOf("key")));
    assertEquals(List.of(3, 4), on("b", 5).owned());
    assertEquals(List.of(), on("c", 5).owned());
  }

  @Test
  void theOldOwnerStopsFirst() {
    on("a", 2).whileOwner(logged("a", ofSeconds(3)));
    swarm.advance(ofSeconds(1));
    Subscription second = on("b", 2).whileOwner(logged("b", ofSeconds(1)));
    swarm.advance(ofSeconds(4));
    second.close();
    swarm.advance(ofSeconds(2));
    assertEquals(
        List.of("a starts 0", "a starts 1", "a stops 1", "b starts 1", "b stops 1", "a starts 1"),
        log);
    assertTrue(terms.get(1).token().compareTo(terms.get(2).token()) < 0);
    assertTrue(terms.get(2).token().compareTo(terms.get(3).token()) < 0);
  }

  @Test
  void leavingIsAHandover() {
    on("a", 1).whileOwner(logged("a", ofMillis(500)));
    swarm.advance(ofSeconds(1));
    on("b", 1).whileOwner(logged("b", Duration.ZERO));
    swarm.advance(ofSeconds(1));
    assertEquals(List.of(), swarm.node("a").leave().missed());
    await(() -> log.equals(List.of("a starts 0", "a stops 0", "b starts 0")), ofMillis(200));
  }

  @Test
  void aTaskThatIgnoresItsInterruptionBlocksNoShard() {
    on("a", 2).whileOwner(logged("a", Duration.ofDays(1)));
    swarm.advance(ofSeconds(1));
    Subscription second = on("b", 2).whileOwner(logged("b", Duration.ZERO));
    swarm.advance(ofSeconds(5));
    assertEquals(List.of("a starts 0", "a starts 1"), log);
    assertFalse(terms.get(1).isCurrent());
    await(() -> log.contains("b starts 1"), ofSeconds(5));
    second.close();
    await(() -> terms.size() == 4, ofSeconds(1));
    assertEquals("a starts 1", log.get(log.size() - 1));
    assertFalse(terms.get(1).isCurrent());
  }

  @Test
  void theDeathOfTheCommanderMovesOnlyItsShards() {
    swarm.nodes().forEach(node -> on(node, 3).whileOwner(logged(node, Duration.ZERO)));
    swarm.advance(ofSeconds(2));
    String commander = swarm.node("a").topology().commander().orElseThrow().node();
    int shard = on(commander, 3).owned().get(0);
    log.clear();
    swarm.kill(commander);
    swarm.advance(TWO_LEASES);
    assertEquals(1, log.size(), log::toString);
    assertTrue(log.get(0).endsWith(" starts " + shard), log::toString);
  }

  @Test
  void aNodeThatCannotHearTheCommanderLosesItsShards() {
    String commander = swarm.node("a").topology().commander().orElseThrow().node();
    String deaf = commander.equals("c") ? "b" : "c";
    on(commander, 2).whileOwner(IDLE);
    on(deaf, 2).whileOwner(IDLE);
    swarm.advance(ofSeconds(2));
    swarm.cutOneWay(commander, deaf);
    await(() -> on(commander, 2).owned().size() == 2, TWO_LEASES);
    assertEquals(List.of(), on(deaf, 2).owned());
  }

  @Test
  void failedTasksStartAgainAfterTheirResourcesAreClosed() {
    ShardTask failing =
        (shard, term) -> {
          log.add("start");
          term.closeAtEnd(() -> log.add("close"));
          throw new IllegalStateException("planted");
        };
    Subscription task = on("a", 1).whileOwner(failing);
    await(() -> log.size() >= 4, ofSeconds(3));
    assertEquals(List.of("start", "close", "start", "close"), log);
    task.close();
    log.clear();
    swarm
        .nodes()
        .forEach(node -> swarm.node(node).topology().whileCommander(term -> failing.run(0, term)));
    await(() -> log.size() >= 4, ofSeconds(3));
  }

  @Test
  void anotherCountWaitsUntilTheOldOneIsGone() {
    on("a", 2).whileOwner(logged("a", ofSeconds(1)));
    assertThrows(IllegalStateException.class, () -> on("a", 3).whileOwner(IDLE));
    swarm.advance(ofSeconds(1));
    on("b", 1).whileOwner(logged("b", Duration.ZERO));
    swarm.advance(ofSeconds(20));
    Problem problem = swarm.node("b").problems().get(0);
    assertEquals(Problem.Kind.SHARDS, problem.kind());
    assertTrue(problem.text().contains("a count of 1, and a has 2"), problem::text);
    assertEquals(
        "java.lang.IllegalStateException: the group \"g\" has 2 shards, not 1",
        assertThrows(CompletionException.class, () -> get(on("b", 1).ownerOf("key"))).getMessage());
    swarm.leave("a");
    await(() -> log.size() == 5, ofSeconds(1));
    assertEquals("b starts 0", log.get(4));
    assertTrue(swarm.node("b").problems().stream().noneMatch(p -> p.kind() == Problem.Kind.SHARDS));
  }

  @Test
  void shardsHaveTheirOwnNamesAndRoom() {
    for (String node : swarm.nodes()) {
      for (int i = 0; i < 64; i++) {
        swarm.node(node).shards("x".repeat(126) + i, 1).whileOwner(IDLE);
      }
    }
    assertThrows(IllegalStateException.class, () -> on("a", 1).whileOwner(IDLE));
    swarm.add("d");
    swarm.start("d");
    for (int i = 0; i < 4; i++) {
      swarm.node("d").shards("y".repeat(126) + i, 1).whileOwner(IDLE);
    }
    await(
        () -> swarm.node("d").problems().stream().anyMatch(p -> p.text().contains("no room")),
        ofSeconds(10));
    String name = "x".repeat(126) + 0;
    assertTrue(swarm.node("a").lock(name).tryAcquire().isPresent());
    assertEquals(List.of(name), get(swarm.node("b").locks()).stream().map(HeldLock::name).toList());
  }

  @Test
  void withoutVotersEachSideOfAPartitionOwnsAllUntilTheyMeet() {
    VirtualSwarm plain = new VirtualSwarm(1, true, Quorum.ONE);
    plain.add("a", "b");
    plain.start("a", "b");
    Shards a = plain.node("a").shards("g", 2);
    Shards b = plain.node("b").shards("g", 2);
    a.whileOwner(IDLE);
    b.whileOwner(IDLE);
    BooleanSupplier even = () -> a.owned().size() == 1 && b.owned().size() == 1;
    assertTrue(plain.advanceUntil(even, ofSeconds(30)));
    plain.cut("a", "b");
    assertTrue(plain.advanceUntil(() -> a.owned().size() + b.owned().size() == 4, ofSeconds(60)));
    plain.heal("a", "b");
    assertTrue(
        plain.advanceUntil(
            () -> even.getAsBoolean() && !a.owned().equals(b.owned()), ofSeconds(60)));
  }

  @Test
  void unusableNamesAndCountsAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> on("a", 0));
    assertThrows(IllegalArgumentException.class, () -> on("a", 1_025));
    assertThrows(IllegalArgumentException.class, () -> swarm.node("a").shards("", 1));
    assertThrows(IllegalArgumentException.class, () -> swarm.node("a").shards("a\tb", 1));
  }
}
