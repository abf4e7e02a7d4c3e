package dev.starling.swarm.internal.outbox;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UsageTest {
  @Test
  void theGaugeFollowsADiskThatIsSmallerThanTheSetting() {
    Usage usage = new Usage(OutboxLimits.forHeap(1L << 30).withLimit(2 << 20));
    for (int i = 0; i < 10_000; i++) {
      usage.count(new Letter(new LetterId(1, i), "base@h", 20, 0, 1, 1), 1);
    }
    usage.follow(9_900_000, 0);
    assertEquals(80, usage.percent());
    usage.follow(Long.MAX_VALUE, 0);
    assertEquals(9, usage.percent());
  }

  @Test
  void aRefusalExplainsALimitThatHasShrunk() {
    Usage usage = new Usage(new OutboxLimits(1 << 30, 100, 100, 1 << 20));
    Letter letter = new Letter(new LetterId(1, 1), "truck@h", 100_000, 0, 1, 1);
    usage.count(letter, 1);
    usage.follow(0, 0);

    String text = requireNonNull(usage.refusal(letter)).toString();

    assertTrue(text.contains("for which 1 message waits"), text);
    assertTrue(text.matches(".*takes \\d+ bytes, and its disk can now spare only \\d+;.*"), text);
  }

  @Test
  void receiversWithoutABacklogAllGetRoomAndLeaveMostOfTheFreeSpace() {
    Usage usage = new Usage(OutboxLimits.forHeap(1L << 30));
    usage.count(new Letter(new LetterId(1, 1), "parked@h", 38 << 20, 0, 1, 1), 1);
    usage.follow(26 << 20, 0);
    for (int round = 0; round < 2; round++) {
      List<Letter> accepted = new ArrayList<>();
      for (int truck = 0; truck < 4_095; truck++) {
        Letter letter = new Letter(new LetterId(1, 2), truck + "@h", 100, 0, 1, 1);
        int before = accepted.size();
        while (usage.refusal(letter) == null) {
          usage.count(letter, 1);
          accepted.add(letter);
        }
        assertTrue(accepted.size() - before >= (truck == 0 ? 40 : 1), "truck " + truck);
      }
      assertTrue(accepted.size() * 740 < (26 << 20) / 3, accepted.size() + " accepted");
      accepted.forEach(letter -> usage.count(letter, -1));
    }
  }
}
