package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EventLog;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a process does not consider other nodes down after it was suspended itself. */
@Tag("full")
class StalledNodeTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @Test
  void suspendedNodeMarksNoOtherNodeAsDown() throws Exception {
    int gossip = Ports.free();
    try (Epmd epmd = Epmd.start();
        StarlingProcess a = start("a@127.0.0.1", epmd.port(), gossip);
        StarlingProcess b = start("b@127.0.0.1", epmd.port(), gossip);
        StarlingProcess c = start("c@127.0.0.1", epmd.port(), gossip);
        EventLog events = a.events()) {
      a.awaitStatus(b.name(), "healthy", SOON);
      a.awaitStatus(c.name(), "healthy", SOON);
      b.awaitStatus(a.name(), "healthy", SOON);
      c.awaitStatus(a.name(), "healthy", SOON);

      // Suspended for longer than suspect-after: the connections still exist afterwards.
      a.signal("-STOP");
      b.awaitStatus(a.name(), "suspect", SOON);
      a.signal("-CONT");
      b.awaitStatus(a.name(), "healthy", SOON);

      // Suspended for longer than down-after: the others have closed the connections.
      a.signal("-STOP");
      b.awaitStatus(a.name(), "down", SOON);
      c.awaitStatus(a.name(), "down", SOON);
      a.signal("-CONT");
      b.awaitStatus(a.name(), "healthy", SOON);
      c.awaitStatus(a.name(), "healthy", SOON);
      assertEquals("healthy", a.status(b.name()));
      assertEquals("healthy", a.status(c.name()));

      // Events are ordered: when this one arrives, the log contains all earlier ones.
      c.close();
      Await.until(
          "a reports the end of c", SOON, () -> !events.about(c.name(), "node_down").isEmpty());
      assertEquals(List.of("healthy"), statuses(events, b));
      assertEquals(List.of("healthy", "down"), statuses(events, c));
    }
  }

  private static List<String> statuses(EventLog events, StarlingProcess node) {
    return events.about(node.name(), "status_change").stream()
        .map(event -> event.get("to").asString())
        .toList();
  }

  private static StarlingProcess start(String name, int epmdPort, int gossipPort)
      throws IOException {
    return StarlingProcess.start(
        name,
        "stalled-node-test",
        epmdPort,
        "--gossip-port",
        Integer.toString(gossipPort),
        "--ping-interval",
        "200ms",
        "--suspect-after",
        "1s",
        "--down-after",
        "3s");
  }
}
