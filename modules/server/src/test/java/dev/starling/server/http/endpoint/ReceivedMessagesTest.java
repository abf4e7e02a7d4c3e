package dev.starling.server.http.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReceivedMessagesTest {
  private final ReceivedMessages messages = new ReceivedMessages(1_000_000);

  private void receive(int number, int characters) {
    Value body = Value.of("x".repeat(characters));
    messages.add(new MessageReceived(0, number, "b", null, false, body, null, null));
  }

  private List<Long> shown() {
    return messages.all().stream().map(MessageReceived::number).toList();
  }

  @Test
  void keepsFewerLargeMessages() {
    for (int i = 1; i <= 1_000; i++) {
      receive(i, 238_000);
    }
    assertEquals(List.of(1_000L, 999L, 998L, 997L), shown());
  }

  @Test
  void oversizedMessageDisplacesNoOther() {
    receive(1, 10);
    receive(2, 1_200_000);
    receive(3, 10);
    assertEquals(List.of(3L, 1L), shown());
  }
}
