package dev.starling.simulator.scenario;

import static dev.starling.simulator.scenario.ScriptedSwarm.KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.testkit.Starts;
import java.util.Optional;
import java.util.Set;

/** Both followers are rolled back while only the leader has applied a call. It is then killed. */
public final class RollbackHistory {
  private RollbackHistory() {}

  /**
   * Throws an {@link AssertionError} if the call is lost.
   *
   * @param older the core takes the nodes of this set for those of protocol 2
   */
  public static void run(Set<String> older) {
    ScriptedSwarm swarm = new ScriptedSwarm();
    try {
      swarm.start(3);
      swarm.nodes.leave("c");
      swarm.lose("a", ScriptedSwarm::carriesAppliedDelta);
      assertEquals(Optional.empty(), swarm.map("a").putIfAbsent(KEY, 1));
      older.add("c");
      Starts.begin(swarm.nodes, "c");
      swarm.advance(ofSeconds(3));
      Runnable repeatDelta =
          () -> {
            swarm.lose("a", message -> false);
            swarm.world.reset("a", "b");
          };
      swarm.world.eventQueue().after(ofMillis(500).toNanos(), repeatDelta);
      swarm.nodes.leave("b");
      swarm.nodes.cutPower("a");
      older.add("b");
      Starts.begin(swarm.nodes, "b");
      swarm.advance(ofSeconds(20));
      assertEquals(Optional.of(1), swarm.map("b").getLatest(KEY), AtomicHistories.WRONG);
    } finally {
      swarm.end();
    }
  }
}
