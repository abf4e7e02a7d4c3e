package dev.starling.testkit.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Role;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The timestamps of a job begin above those of its predecessor, whatever the clocks show. */
class JobTimestampsTest extends ThreeVoters {
  private final Map<String, TaskTerm> terms = new HashMap<>();

  private void startJob(String node) {
    swarm
        .node(node)
        .topology()
        .whileCommander(term -> {
          terms.put(node, term);
          while (true) {
            term.sleep(ofSeconds(1));
          }
        });
  }

  /** Waits for the next job, and returns its view. */
  private SharedMap<String, Integer> nextJob() {
    assertTrue(swarm.advanceUntil(() -> !terms.isEmpty(), WAIT));
    String node = terms.keySet().iterator().next();
    return map(node).guardedBy(Objects.requireNonNull(terms.remove(node)));
  }

  @ParameterizedTest
  @CsvSource({"45, false", "45, true", "3600, false"})
  @Tag("slow")
  void anOldJobLosesAfterAllClocksWereAhead(int seconds, boolean isLate) {
    swarm.nodes().forEach(node -> swarm.stepClock(node, ofSeconds(seconds)));
    swarm.advance(ofSeconds(70));
    swarm.nodes().forEach(this::startJob);
    SharedMap<String, Integer> old = nextJob();
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
    swarm.advance(ofSeconds(20));
    isolate("a");
    if (!isLate) {
      write(old, 1);
    }
    swarm.advance(ofSeconds(1));
    List.of("b", "c").forEach(node -> swarm.stepClock(node, ofSeconds(-seconds)));
    write(nextJob().withAck(Ack.MAJORITY), 2);
    swarm.stepClock("a", ofSeconds(-seconds));
    if (isLate) {
      write(old, 1);
    }
    heal();
    swarm.nodes().forEach(node -> assertEquals(2, read(node), node));
  }

  /** A write beyond the reservation would be repeated, and return after its removal. */
  @Test
  void aJobThatWritesSeldomWritesOnce() {
    List<Integer> left = new ArrayList<>();
    startJob("a");
    SharedMap<String, Integer> job = nextJob();
    for (int pause : new int[] {0, 4_900, 5_100, 60_000}) {
      swarm.advance(ofMillis(pause));
      write(job.withAck(Ack.ALL), 1);
      await(map("b").remove("n"));
      swarm.advance(ofSeconds(2));
      left.add(read("a"));
    }
    assertEquals(List.of(0, 0, 0, 0), left);
  }
}
