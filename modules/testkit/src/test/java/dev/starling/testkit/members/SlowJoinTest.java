package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new node does not take itself for the first while a listed node is admitting it. */
class SlowJoinTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.ONE);
  private final World world = worldOf(swarm);

  SlowJoinTest() {
    swarm.add("old", "new");
    swarm.link("old", "new").roundTrip(ofMillis(100));
    swarm.start("old");
    limits("old").put("speed", 80).toCompletableFuture().join();
  }

  private SharedMap<String, Integer> limits(String node) {
    return swarm.node(node).map("limits", String.class, Integer.class);
  }

  private boolean isReady() {
    return swarm.node("new").readiness().isReady();
  }

  /** The pause begins at each step of the handshake and the greeting. */
  @ParameterizedTest
  @ValueSource(ints = {0, 200, 400, 450, 500, 550, 600})
  void itWaitsForAPeerThatPausesDuringTheJoin(int afterMillis) {
    world.start("new");
    swarm.advance(ofMillis(afterMillis));
    swarm.stop("old");
    assertFalse(swarm.advanceUntil(() -> isReady() && limits("new").size() == 0, ofSeconds(50)));
    swarm.resume("old");
    assertTrue(swarm.advanceUntil(this::isReady, ofSeconds(15)));
    assertEquals(Optional.of(80), limits("new").get("speed"));
  }

  @Test
  void aPeerThatHangsForGoodDelaysTheStartByAMinute() {
    swarm.stop("old");
    world.start("new");
    assertTrue(swarm.advanceUntil(this::isReady, ofSeconds(68)));
  }

  @Test
  void aNodeThatHasStoredDataDoesNotWaitThatLongForOneThatHangs() {
    swarm.configure("new", it -> it.dataDirectory(Path.of("data")));
    swarm.start("new");
    swarm.advance(ofSeconds(5));
    swarm.kill("new");
    swarm.stop("old");
    world.start("new");
    assertTrue(swarm.advanceUntil(this::isReady, ofSeconds(18)));
    assertEquals(Optional.of(80), limits("new").get("speed"));
  }

  @Test
  void twoNewNodesDoNotWaitThatLongForOneThatHangs() {
    swarm.stop("old");
    swarm.add("other");
    world.start("new", "other");
    assertTrue(swarm.advanceUntil(this::isReady, ofSeconds(18)));
  }
}
