package dev.starling.testkit.members;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When {@code promote} with {@code COMMANDER} completes. */
class PromotionTest {
  private VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  private String commander() {
    return swarm.node("a").topology().commander().map(Commander::node).orElse("");
  }

  private CompletableFuture<Void> promote(String node) {
    return swarm.node("a").topology().promote(node, Role.COMMANDER).toCompletableFuture();
  }

  private Duration timeToPromote(String node) {
    Duration before = swarm.elapsed();
    promote(node).join();
    return swarm.elapsed().minus(before);
  }

  @ParameterizedTest
  @CsvSource({"false,1", "false,200", "true,1", "true,200"})
  void aListenerPromotesANewMemberWhichThenCommands(boolean votes, int roundTripMillis) {
    swarm = new VirtualSwarm(1, true, votes ? Quorum.majorityOf(3) : Quorum.ONE);
    swarm.add("a", "b", "new");
    swarm.link("new").roundTrip(ofMillis(roundTripMillis));
    swarm.start("a", "b");
    swarm.advance(ofSeconds(15));
    List<String> seen = new ArrayList<>();
    swarm
        .node("a")
        .subscribe(event -> {
          if (event instanceof SwarmEvent.NodeUp up) {
            var _ = promote(up.node()).thenRun(() -> seen.add(commander()));
          }
        });
    swarm.start("new");
    swarm.advance(ofSeconds(15));
    assertEquals(List.of("new"), seen);
  }

  @Test
  void itCompletesAtOnceWithoutAQuorum() {
    swarm.add("a");
    swarm.start("a");
    assertTrue(timeToPromote("a").toMillis() < 10);
  }

  @Test
  void itCompletesAfterTwoLeasesIfThatNodeCannotWin() {
    swarm.add("a", "b", "c");
    swarm.start("a", "b");
    swarm.advance(ofSeconds(15));
    swarm.start("c");
    swarm.advance(ofSeconds(5));
    swarm.stop("c");
    assertEquals(10, timeToPromote("c").toSeconds());
    assertNotEquals("c", commander());
  }
}
