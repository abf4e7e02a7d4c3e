package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code whileCommander} and {@code watchCommander} on nodes with real connections. */
class LeadershipTest {
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  private Swarm start(String alive) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(alive + "@127.0.0.1")
        .cookie("leadership-test")
        .epmdPort(epmdPort)
        .discoveryGrace(Duration.ofMillis(100))
        .start();
  }

  @Test
  void theTaskMovesWithTheCommandAndEndsBeforeTheNodeLeaves() throws Exception {
    BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    try (Swarm a = start("a")) {
      a.topology().whileCommander(term -> record(steps, a, term));
      assertEquals("a starts", next(steps));
      try (Swarm b = start("b")) {
        b.topology().whileCommander(term -> record(steps, b, term));
        b.connect("a@127.0.0.1").toCompletableFuture().get(10, TimeUnit.SECONDS);
        awaitCommander(b, "a@127.0.0.1");
        Await.until(
            "a lists b",
            () -> a.topology().nodes().stream().filter(it -> it.birth().isPresent()).count() == 2);
        a.topology()
            .promote("b@127.0.0.1", Role.COMMANDER)
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
        // The term of a node that was alone may be replaced when it meets the first other node.
        awaitStep(steps, "b starts");
      }
      // The task of a may still have been ending when that of b started.
      awaitStep(steps, "b ends, connected: true");
      awaitStep(steps, "a starts");
    }
    assertEquals("a ends, connected: false", next(steps));
  }

  private static void record(BlockingQueue<String> steps, Swarm swarm, CommanderTerm term)
      throws InterruptedException {
    String name = swarm.self().name().substring(0, 1);
    assertEquals(term.token(), swarm.topology().commander().orElseThrow().token());
    steps.add(name + " starts");
    try {
      while (term.isCurrent()) {
        Thread.sleep(60_000);
      }
    } finally {
      steps.add(name + " ends, connected: " + !swarm.monitor().healthy().isEmpty());
    }
  }

  @Test
  void aTaskMayCloseItsOwnNode() throws Exception {
    BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    Swarm a = start("a");
    a.topology()
        .whileCommander(term -> {
          a.close();
          steps.add("closed");
          steps.add(Boolean.toString(term.isCurrent()));
        });
    assertEquals("closed", next(steps));
    assertEquals("false", next(steps));
  }

  @Test
  void aWatchBeginsWithThePresentCommander() throws Exception {
    try (Swarm a = start("a")) {
      awaitCommander(a, "a@127.0.0.1");
      BlockingQueue<Optional<Commander>> seen = new LinkedBlockingQueue<>();
      Subscription watch = a.topology().watchCommander(seen::add);
      assertEquals(a.topology().commander(), seen.poll(10, TimeUnit.SECONDS));
      watch.close();
      assertTrue(seen.isEmpty());
    }
  }

  private static void awaitCommander(Swarm swarm, String node) throws InterruptedException {
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    Subscription watch =
        swarm.topology().watchCommander(it -> seen.add(it.map(Commander::node).orElse("none")));
    awaitStep(seen, node);
    watch.close();
  }

  private static void awaitStep(BlockingQueue<String> steps, String step)
      throws InterruptedException {
    while (!next(steps).equals(step)) {
      // Skip earlier steps.
    }
  }

  private static String next(BlockingQueue<String> queue) throws InterruptedException {
    String step = queue.poll(20, TimeUnit.SECONDS);
    if (step == null) {
      throw new AssertionError("nothing within 20 s");
    }
    return step;
  }
}
