package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Quorum;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A node is cut off from the other two voters, and a new process takes the name of one. The real
 * voters may choose the next holder, so that process must not confirm the writes of this one.
 */
class TwinVotersTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final List<String> followers = new ArrayList<>(List.of("a", "b", "c"));
  private String commander = "";

  @BeforeEach
  void elect() {
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(15));
    commander = swarm.node("a").topology().commander().orElseThrow().node();
    followers.remove(commander);
  }

  /** Returns whether a write counts as that of a majority when only the twin has got it. */
  private boolean isConfirmedByTwin(String writer) {
    worldOf(swarm).addTwin("twin", followers.get(1));
    for (String other : List.of("a", "b", "c")) {
      if (!other.equals(writer)) {
        swarm.cut("twin", other);
        swarm.cut(writer, other);
        worldOf(swarm).reset(writer, other);
      }
    }
    worldOf(swarm).start("twin");
    SimulatedProcess twin = worldOf(swarm).requireProcess("twin");
    assertTrue(swarm.advanceUntil(() -> twin.core().overlay().hasDataOf(writer), ofSeconds(2)));
    int before = twin.core().overlay().snapshot().size();

    CompletableFuture<?> write =
        swarm
            .node(writer)
            .map("m", String.class, Integer.class)
            .withAck(Ack.MAJORITY)
            .put("k", 1)
            .toCompletableFuture();
    swarm.advance(ofMillis(500));

    assertEquals(before + 1, twin.core().overlay().snapshot().size(), "the twin has the write");
    return write.isDone() && !write.isCompletedExceptionally();
  }

  private boolean holdsAny(String node) {
    SimulatedProcess process = worldOf(swarm).requireProcess(node);
    return process.core().locks().holdsAny(process.now());
  }

  @Test
  void aTwinCountsForANodeThatHoldsNothing() {
    assertTrue(isConfirmedByTwin(followers.get(0)));
  }

  @Test
  void aTwinDoesNotCountForTheHolderOfALock() throws InterruptedException {
    String holder = followers.get(0);
    var lease = swarm.node(holder).lock("n").acquire(ofSeconds(5));

    assertFalse(isConfirmedByTwin(holder));
    assertTrue(lease.isCurrent());
  }

  @Test
  void aTwinDoesNotCountForTheOwnerOfAShard() {
    String owner = followers.get(0);
    swarm.node(owner).singleton("s", term -> {});
    assertTrue(swarm.advanceUntil(() -> holdsAny(owner), ofSeconds(15)));

    assertFalse(isConfirmedByTwin(owner));
    assertTrue(holdsAny(owner));
  }

  @Test
  void aTwinDoesNotCountForTheCommander() {
    assertFalse(isConfirmedByTwin(commander));
    assertTrue(worldOf(swarm).requireProcess(commander).core().topology().commands());
  }
}
