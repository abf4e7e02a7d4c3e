package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.Problem;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.Message;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RosterCodecTest {
  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "leaves.md",
        Map.of(
            "roster",
            new RosterMessage.Changes(
                List.of(leaf("t@h", 9, 7), leaf("u@h", 8, 6).gone(DownReason.LEFT))),
            "problems",
            problems(1, "full"),
            "roster_follow",
            new RosterMessage.Follow()));
  }

  @Test
  void aHelloCarriesAnyOrderedPaceAndTheBaseCapsIt() {
    Duration day = Duration.ofDays(1);
    LeafPace slow = new LeafPace(day, day, day, day);

    assertEquals(new MessageCodec.Known(hello(slow)), receive(hello(slow)));
    assertEquals(LeafPace.SLOWEST, slow.capped());
    assertFalse(
        receive(hello(new LeafPace(Duration.ZERO, day, day, day))) instanceof MessageCodec.Known);
    assertFalse(
        receive(hello(new LeafPace(day, Duration.ofHours(1), day, day)))
            instanceof MessageCodec.Known);
  }

  @Test
  void problemsBeyondTheirBoundsAreRefused() {
    Message largest = problems(8, "x".repeat(400));
    assertEquals(new MessageCodec.Known(largest), receive(largest));
    assertFalse(receive(problems(9, "x")) instanceof MessageCodec.Known);
    assertFalse(receive(problems(1, "x".repeat(401))) instanceof MessageCodec.Known);
    assertFalse(receive(new ProblemMessage(List.of(), -1)) instanceof MessageCodec.Known);
  }

  private static Message problems(int count, String text) {
    return new ProblemMessage(
        Collections.nCopies(count, new ProblemMessage.Entry(5, Problem.Kind.DISK, "/d", text)), 0);
  }

  private static RosterEntry leaf(String node, long creation, long incarnation) {
    return new RosterEntry(
        node, creation, incarnation, true, "b@h", null, RosterEntry.State.HEALTHY, null);
  }

  private static Message hello(LeafPace pace) {
    return new SessionMessage.Hello(1, OptionalLong.empty(), "test", List.of(), "", null, pace);
  }

  private static MessageCodec.Decoded receive(Message message) {
    return MessageCodec.receive(MessageCodec.encode(message), 0);
  }

  @Test
  void theExampleOfARefusalIsCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "door.md", Map.of("refused_by_rights", new SessionMessage.Refused("why")));
  }
}
