package dev.starling.testkit.members;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A swarm that wants three voters has fewer. */
class FewVotersTest {
  private static final List<String> NODES = List.of("a", "b", "c");

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  private void found(boolean disks) {
    for (String node : NODES) {
      swarm.add(node);
      if (disks) {
        swarm.configure(node, it -> it.dataDirectory(Path.of("data")));
      }
      swarm.start(node);
      assertQuietFor(ofSeconds(90));
    }
  }

  private List<String> reports() {
    return swarm.nodes().stream()
        .filter(node -> swarm.node(node).isAlive())
        .flatMap(node -> swarm.node(node).problems().stream())
        .filter(problem -> problem.code().equals("too-few-voters"))
        .map(Problem::text)
        .toList();
  }

  private void assertQuietFor(Duration time) {
    assertFalse(swarm.advanceUntil(() -> !reports().isEmpty(), time), () -> "" + reports());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void aSlowStartAndASlowRolloutRaiseNoAlarm(boolean disks) {
    found(disks);
    for (String node : NODES) {
      swarm.leave(node);
      assertQuietFor(ofSeconds(90));
      swarm.start(node);
      assertQuietFor(ofSeconds(15));
    }
    assertQuietFor(ofMinutes(5));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSingleVoterIsReportedUntilTheOthersReturn(boolean disks) {
    found(disks);
    swarm.leave("c");
    swarm.leave("b");
    swarm.advance(ofSeconds(35));
    assertEquals(1, reports().size());
    assertTrue(reports().get(0).contains("1 of the 3 voters that it wants: a."), reports().get(0));

    swarm.start("b");
    swarm.advance(ofSeconds(20));
    assertTrue(reports().get(0).contains("2 of the 3 voters"), reports().get(0));
    swarm.start("c");
    swarm.advance(ofSeconds(20));
    assertEquals(List.of(), reports());
  }

  @Test
  void twoVotersAreReportedUntilTheyAreWanted() {
    found(false);
    swarm.leave("c");
    swarm.advance(ofSeconds(125));
    assertEquals(2, reports().size());
    swarm.node("a").topology().setVoters(2).toCompletableFuture().join();
    swarm.advance(ofSeconds(5));
    assertEquals(List.of(), reports());
  }

  @Test
  void theAdviceToResetNamesWhatIsLost() {
    found(true);
    swarm.leave("c");
    swarm.leave("b");
    swarm.start("b");
    swarm.advance(ofSeconds(20));
    swarm.cutPower("a");
    swarm.advance(ofMinutes(1));
    String advice = swarm.node("b").topology().voters().whyNoCommander();
    assertTrue(advice.contains("voters reset"), advice);
    assertTrue(advice.contains("confirmed writes can vanish, removed keys can return"), advice);
  }
}
