package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.CriticalAck;
import dev.starling.core.message.CommsMessage.Topical;
import dev.starling.core.message.Message;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TopicCodecTest {
  private static final Topical ACK = new Topical(new CriticalAck(7, 8, 3, 3, Set.of(2L), 0));

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "topics.md", Map.of("topic", ACK, "topic_sync", new CommsMessage.TopicSync(1, 9, 2, true)));
  }

  @Test
  void aRelayedMessageOfATopicIsDecodedAsItWasSent() {
    Message relayed = new CommsMessage.Relayed("a@h", 7, 1, "b@h", 1, ACK);
    assertEquals(new MessageCodec.Known(relayed), receive(relayed));
  }

  @Test
  void nestingAndLongListsAreMalformed() {
    assertInstanceOf(MessageCodec.Malformed.class, receive(new Topical(ACK)));
    Set<Long> many = LongStream.rangeClosed(1, 1_025).boxed().collect(Collectors.toSet());
    assertInstanceOf(
        MessageCodec.Malformed.class, receive(new Topical(new CriticalAck(7, 8, 3, 3, many, 0))));
  }

  private static MessageCodec.Decoded receive(Message message) {
    return MessageCodec.receive(MessageCodec.encode(message), 0);
  }
}
