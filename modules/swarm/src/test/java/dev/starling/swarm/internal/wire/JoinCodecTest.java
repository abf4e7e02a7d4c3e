package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.core.message.JoinMessage;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JoinCodecTest {
  private static JoinMessage members(int count, long creation) {
    return new JoinMessage.Members(
        Collections.nCopies(count, new JoinMessage.Member("a@h", creation, 5, false, 3, Role.AUTO)),
        2);
  }

  private static boolean isAccepted(JoinMessage message) {
    return MessageCodec.receive(MessageCodec.encode(message), 0) instanceof MessageCodec.Known;
  }

  @Test
  void examplesOfThePageAreTrue() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "lifecycle.md", Map.of("join_ask", new JoinMessage.Ask(), "join_members", members(1, 9)));
  }

  @Test
  void answersBeyondTheBoundsAreRefused() {
    assertTrue(isAccepted(members(JoinMessage.MAX_MEMBERS, 9)));
    assertFalse(isAccepted(members(JoinMessage.MAX_MEMBERS + 1, 9)));
    assertFalse(isAccepted(members(1, -1)));
  }
}
