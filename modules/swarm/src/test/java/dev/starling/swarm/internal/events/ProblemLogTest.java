package dev.starling.swarm.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Problem;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

class ProblemLogTest {
  @Test
  void eachReasonWhyAnAddressFailsIsLoggedOnce() throws InterruptedException {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    Logger logger = Logger.getLogger("dev.starling.problems");
    logger.setFilter(entry -> {
      String text = new SimpleFormatter().formatMessage(entry);
      return !text.contains("depot:443") || !lines.add(text);
    });
    try {
      ProblemLog log = new ProblemLog("a@h", () -> 0);
      List<Problem> before = List.of();
      for (String why : List.of("unknown host", "refused", "unknown host", "certificate")) {
        List<Problem> now = List.of(new Problem(0, Problem.Kind.PEER, "peer", "depot:443", why));
        log.log(before, now);
        before = now;
      }

      for (String why : List.of("unknown host", "refused", "certificate")) {
        assertEquals("a@h: depot:443: " + why, lines.poll(60, TimeUnit.SECONDS));
      }
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void aCauseWithoutAnEventIsNotSilencedWithThoseOfItsKind() throws InterruptedException {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    Logger logger = Logger.getLogger("dev.starling.problems");
    logger.setFilter(entry -> {
      String text = new SimpleFormatter().formatMessage(entry);
      return !text.contains("truck@h") || !lines.add(text);
    });
    try {
      new ProblemLog("a@h", () -> 0)
          .log(
              List.of(),
              List.of(
                  new Problem(0, Problem.Kind.PEER, "peer", "truck@h", "no answer"),
                  new Problem(0, Problem.Kind.PEER, "link-overloaded", "truck@h", "full")));

      assertEquals("a@h: truck@h [link-overloaded]: full", lines.poll(60, TimeUnit.SECONDS));
    } finally {
      logger.setFilter(null);
    }
  }
}
