package dev.starling.testkit.durable;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node reports if it stops after all its members. To it, a dead proxy looks like a kill. */
class StrandedWritesTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  private void start(Consumer<SwarmBuilder> settingsOfA) {
    swarm.add("a", "b", "c");
    swarm.configure("a", settingsOfA);
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(20));
    write();
  }

  private void start() {
    start(node -> {});
  }

  private SharedMap<String, Long> map() {
    return swarm.node("a").map("m", String.class, Long.class);
  }

  private void write() {
    var unused = map().put("k", swarm.elapsed().toNanos());
    swarm.advance(ofSeconds(2));
  }

  private void others(Consumer<String> action) {
    List.of("b", "c").forEach(action);
    swarm.advance(ofSeconds(3));
  }

  private void assertReported() {
    String missed = swarm.node("a").leave().missed().toString();
    assertTrue(missed.contains("vanished without leaving"), missed);
  }

  private void assertComplete() {
    assertEquals(List.of(), swarm.node("a").leave().missed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "remove", "count"})
  void aWriteAfterTheMembersHaveVanishedIsReported(String kind) {
    start();
    others(swarm::kill);
    var unused =
        switch (kind) {
          case "put" -> map().put("k", 0L);
          case "remove" -> map().remove("k");
          default -> swarm.node("a").counter("n").add(1);
        };
    assertReported();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 50})
  void soIsAWriteIntoASilentNetwork(int seconds) {
    start();
    others(node -> swarm.cut("a", node));
    write();
    swarm.advance(ofSeconds(seconds));
    assertReported();
  }

  @Test
  void soIsAWriteOfALeaf() {
    start(node -> node.leaf(true));
    others(swarm::kill);
    write();
    swarm.advance(ofSeconds(35));
    assertReported();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void membersThatHaveReturnedCountByTheirLastEnd(boolean vanishAgain) {
    start();
    for (int round = 0; round < 2; round++) {
      others(swarm::kill);
      write();
      others(swarm::start);
    }
    others(vanishAgain ? swarm::kill : node -> swarm.node(node).close());
    write();
    assertEquals(!vanishAgain, swarm.node("a").leave().isComplete());
  }

  @Test
  void theNodesOwnChoresAreNoWrites() {
    start();
    var unused = map().put("brief", 1L, ofSeconds(10));
    swarm
        .nodes()
        .forEach(node -> {
          var unusedToo = swarm.node(node).counter("n").add(1);
        });
    swarm.advance(ofSeconds(2));
    others(swarm::kill);
    swarm.advance(ofSeconds(40));
    assertComplete();
  }

  @Test
  void aMemberThatStaysIsEnough() {
    start();
    swarm.kill("b");
    write();
    assertComplete();
  }

  @Test
  void soIsAMemberThatHasLeftWithTheWrites() {
    start();
    swarm.kill("b");
    write();
    swarm.node("c").close();
    swarm.advance(ofSeconds(1));
    assertComplete();
  }

  @Test
  void soIsADisk() {
    start(node -> node.dataDirectory(Path.of("data")));
    others(swarm::kill);
    write();
    assertComplete();
  }

  @Test
  void afterAMinuteTheNodeIsAlone() {
    start();
    others(swarm::kill);
    write();
    swarm.advance(ofSeconds(56));
    assertComplete();
  }

  @Test
  void leavesMayVanish() {
    start();
    others(swarm::leave);
    swarm.configure("b", node -> node.leaf(true));
    swarm.start("b");
    swarm.advance(ofSeconds(10));
    assertTrue(swarm.node("a").monitor().isLeaf("b"));
    swarm.kill("b");
    swarm.advance(ofSeconds(35));
    write();
    assertComplete();
  }
}
