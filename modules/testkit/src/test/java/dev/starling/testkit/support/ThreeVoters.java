package dev.starling.testkit.support;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The voters a, b and c, of which a commands, and a map of numbers. */
public abstract class ThreeVoters {
  public static final Duration WAIT = ofSeconds(60);

  public final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  @BeforeEach
  void elect() {
    swarm.add("a", "b", "c");
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
  }

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  public SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  public NamedLock lock(String node) {
    return swarm.node(node).lock("n");
  }

  public int read(String node) {
    return map(node).get("n").orElse(0);
  }

  public void write(SharedMap<String, Integer> map, int value) {
    await(map.put("n", value));
  }

  /** Adds under a plain lease. */
  public void add(String node, int amount) {
    Lease lease = await(lock(node).acquireAsync(WAIT));
    write(map(node), read(node) + amount);
    lease.close();
    assertTrue(await(lease.handedOver()));
  }

  public <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertTrue(swarm.advanceUntil(future::isDone, Duration.ofMinutes(5)));
    return future.join();
  }

  public void isolate(String node) {
    swarm.nodes().stream()
        .filter(other -> !other.equals(node))
        .forEach(other -> swarm.cut(node, other));
  }

  public void heal() {
    swarm.healAll();
    swarm.advance(ofSeconds(45));
  }

  /** Writes what the link of a node needs 40 s for. */
  public void overload(String slow, String writer) {
    swarm.link(slow).rate(128_000);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 50; i++) {
      byte[] bytes = new byte[slow.equals(writer) ? 5_000 : 10_000];
      random.nextBytes(bytes);
      var unused = swarm.node(writer).map("bulk", Integer.class, byte[].class).put(i, bytes);
    }
    swarm.advance(ofSeconds(1));
  }

  public boolean hasProblem(String node, String code) {
    return swarm.node(node).problems().stream().anyMatch(problem -> problem.code().equals(code));
  }
}
