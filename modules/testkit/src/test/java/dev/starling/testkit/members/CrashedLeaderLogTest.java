package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Readiness;
import dev.starling.swarm.internal.events.ChangeLog;
import dev.starling.testkit.VirtualSwarm;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

/** What a node logs of a leader that has crashed before its start. */
class CrashedLeaderLogTest {
  @Test
  void aNewNodeDoesNotSayThatItHasLeft() throws InterruptedException {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    Logger logger = Logger.getLogger("dev.starling.changes");
    logger.setFilter(entry -> !lines.add(new SimpleFormatter().formatMessage(entry)));
    try {
      replaceLeader();
      String line;
      do {
        line = lines.poll(30, TimeUnit.SECONDS);
        assertNotNull(line);
        assertFalse(line.contains("has left"), line);
      } while (!line.contains("has no seat any more"));
      assertTrue(line.contains("crashed is not connected to this node"), line);
    } finally {
      logger.setFilter(null);
    }
  }

  private static void replaceLeader() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
    swarm.add("crashed", "b", "c", "new");
    swarm.start("crashed");
    swarm.advance(ofSeconds(1));
    swarm.start("b", "c");
    swarm.advance(ofSeconds(30));
    swarm.kill("crashed");
    swarm.start("new");
    ChangeLog log = new ChangeLog("new", () -> 0);
    var process = worldOf(swarm).requireProcess("new");
    for (int step = 0; step < 300; step++) {
      swarm.advance(ofMillis(100));
      log.handleInput(process.core(), process.now(), Readiness.READY);
    }
  }
}
