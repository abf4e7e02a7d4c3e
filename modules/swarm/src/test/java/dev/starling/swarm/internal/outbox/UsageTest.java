package dev.starling.swarm.internal.outbox;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import org.junit.jupiter.api.Test;

class UsageTest {
  @Test
  void aRefusalExplainsALimitThatHasShrunk() {
    Usage usage = new Usage(new OutboxLimits(1 << 30, 100, 100, 1 << 20, true));
    Letter letter = new Letter(new LetterId(1, 1), "truck@h", 100_000, 0, 1, 1);
    usage.count(letter, 1);
    usage.follow(0, 0);

    String text = requireNonNull(usage.refusal(letter)).toString();

    assertTrue(text.contains("for which 1 message waits"), text);
    assertTrue(text.matches(".*takes \\d+ bytes, and its disk can now spare only \\d+;.*"), text);
  }
}
