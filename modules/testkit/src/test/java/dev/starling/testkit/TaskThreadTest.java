package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks of a simulated commander that do not return by themselves. */
class TaskThreadTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final VirtualSwarm swarm = new VirtualSwarm(1, false, Quorum.ONE);
  private final List<String> log = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  @BeforeEach
  void startTwoNodes() {
    swarm.add("a", "b");
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.advance(Duration.ofSeconds(10));
    }
  }

  private Subscription loop(String node, Duration pause) {
    VirtualNode self = swarm.node(node);
    return self.topology()
        .whileCommander(term -> {
          threads.add(Thread.currentThread());
          try {
            while (term.isCurrent()) {
              log.add(node);
              var unused = self.counter("rounds").add(1);
              term.sleep(pause);
            }
          } catch (InterruptedException e) {
            log.add("interrupted");
          }
        });
  }

  @Test
  void aLoopRunsInVirtualTimeAndMovesAfterAKill() throws InterruptedException {
    loop("a", Duration.ofSeconds(10));
    loop("b", Duration.ofSeconds(10));
    swarm.advance(Duration.ofSeconds(25));
    swarm.kill("a");
    swarm.advance(Duration.ofSeconds(15));

    assertEquals(List.of("a", "a", "a", "b", "b"), log);
    assertEquals(5, swarm.node("b").counter("rounds").value());
    threads.get(0).join(60_000);
    assertFalse(threads.get(0).isAlive(), "the thread ends with its process");
  }

  @Test
  void theEndOfATaskInterruptsItsSleep() {
    Subscription task = loop("a", HOUR);
    swarm.advance(Duration.ofSeconds(2));
    task.close();
    swarm.advance(Duration.ofSeconds(2));
    assertEquals(List.of("a", "interrupted"), log);
  }

  @Test
  void aSuspendedProcessRunsNoTask() {
    loop("a", Duration.ofSeconds(2));
    assertTrue(swarm.advanceUntil(() -> !log.isEmpty(), HOUR));
    swarm.stop("a");
    swarm.advance(Duration.ofSeconds(3));
    assertEquals(List.of("a"), log);
    swarm.resume("a");
    swarm.advance(Duration.ofSeconds(1));
    assertEquals(List.of("a", "a"), log);
  }

  @Test
  @Tag("slow")
  void aTaskThatSleepsInRealTimeFailsTheTest() {
    assertFails("waits in real time", term -> Thread.sleep(HOUR.toMillis()));
  }

  @Test
  void aLoopWithoutAPauseFailsTheTest() {
    assertFails(
        "loops without a pause",
        term -> {
          while (term.isCurrent()) {
            Thread.onSpinWait();
          }
        });
  }

  private void assertFails(String fault, CommanderTask task) {
    swarm.node("a").topology().whileCommander(task);
    String message =
        assertThrows(AssertionError.class, () -> swarm.advance(Duration.ofSeconds(5))).getMessage();
    assertTrue(message.contains(fault) && message.contains("term.sleep(duration)"), message);
  }
}
