package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** With a lease store, updates can be lost, and the log says so. */
@Isolated
@Tag("slow")
class UpdateWarningTest {
  @Test
  void theFirstUpdateWithALeaseStoreRecommendsVoters() throws Exception {
    assertEquals(1, warningsOfUpdates(it -> it.leases(new HandoverTest.Store())));
    assertEquals(0, warningsOfUpdates(it -> it.quorum(Quorum.ONE)));
  }

  private static long warningsOfUpdates(UnaryOperator<SwarmBuilder> election) throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    StreamHandler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord entry) {
            lines.add(entry.getLevel() + " " + entry.getMessage());
          }
        };
    Logger logger = Logger.getLogger("dev.starling");
    logger.addHandler(handler);
    SwarmBuilder builder =
        Swarm.builder().name("a@127.0.0.1").cookie("warning").epmdPort(Ports.free());
    try (Swarm node = election.apply(builder.discoveryGrace(Duration.ofMillis(1))).start()) {
      SharedMap<String, Integer> map = node.map("m", String.class, Integer.class);
      map.putIfAbsent("n", 1);
      assertEquals(2, map.update("n", old -> old.orElseThrow() + 1));
      BackgroundLogger.of("dev.starling").log(System.Logger.Level.INFO, "so far");
      Await.until("the log is written", () -> lines.contains("INFO so far"));
      return lines.stream()
          .filter(it -> it.matches("WARNING .*lease store.*update.*voters.*"))
          .count();
    } finally {
      logger.removeHandler(handler);
    }
  }
}
