package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

class MessageTraceTest {
  private static final String A = "traced-a@10.0.0.1";
  private static final String B = "traced-b@10.0.0.2";
  private static final String C = "traced-c@10.0.0.3";

  private final List<String> lines = new ArrayList<>();

  private Logger recording(String peer) {
    Logger logger = Logger.getLogger("dev.starling.trace." + peer);
    logger.setFilter(entry -> {
      lines.add(new SimpleFormatter().formatMessage(entry));
      return false;
    });
    return logger;
  }

  private static VirtualSwarm run() {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add(A, B, C);
    swarm.start(A, B, C);
    swarm.advance(Duration.ofSeconds(10));
    swarm.node(A).map("secret", String.class, String.class).put("secret", "secret".repeat(2_000));
    swarm.advance(Duration.ofMillis(2_500));
    return swarm;
  }

  private List<String> messages(String start, String peer) {
    return lines.stream()
        .filter(line -> line.startsWith(start) && line.contains(peer))
        .map(line -> line.replace(start, "").replace(peer, ""))
        .sorted()
        .toList();
  }

  @Test
  void bothEndsShowTheSameMessagesWithoutTheirContentAndNothingElseChanges() {
    String untraced = run().fingerprint();
    List<Logger> loggers = List.of(recording(A), recording(B));
    loggers.forEach(logger -> logger.setLevel(Level.FINE));
    try {
      assertEquals(untraced, run().fingerprint());
    } finally {
      loggers.forEach(logger -> logger.setLevel(null));
    }

    List<String> sent = messages(A + ": sends ", " to " + B);
    assertEquals(sent, messages(B + ": receives ", " from " + A));
    assertTrue(sent.stream().anyMatch(line -> line.startsWith("hello, ")), sent.toString());
    assertTrue(
        sent.stream().anyMatch(line -> line.matches(".*, 12[0-9]{3} bytes")), sent.toString());
    lines.forEach(line ->
        assertTrue(
            line.matches(
                "[^ ]+: (sends|receives) [a-z_]+ (to|from) traced-[ab][^ ]+, [0-9]+ bytes"),
            line));
    assertNull(LogManager.getLogManager().getLogger("dev.starling.trace." + C));
  }

  @Test
  void followsTheLevelWhileTheConnectionLasts() {
    VirtualSwarm swarm = run();
    Logger logger = recording(B);
    for (boolean isOn : List.of(true, false, true, false)) {
      lines.clear();
      logger.setLevel(isOn ? Level.FINE : null);
      swarm.advance(Duration.ofSeconds(3));
      assertEquals(isOn, !lines.isEmpty());
    }
  }
}
