package dev.starling.swarm.internal.topic;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PaceTest {
  @Test
  void aPublisherWaitsForALinkThatHasStoppedButNotForEver() {
    Pace pace = new Pace(8 * 4_096);
    Runnable stuck = pace.enter(3_500, true);
    long startNanos = System.nanoTime();

    Runnable next = pace.enter(1_000, true);

    assertTrue(System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(1));
    stuck.run();
    next.run();
    pace.awaitAtMost(0, Long.MAX_VALUE);
  }
}
