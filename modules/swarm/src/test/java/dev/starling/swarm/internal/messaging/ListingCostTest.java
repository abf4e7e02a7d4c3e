package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListingCostTest {
  @Test
  void listingOneMessageLooksAtOneSender() {
    WaitingMessages messages = new WaitingMessages();
    for (int i = 0; i < 4_000; i++) {
      messages.add(
          new Waiting(
              new MessageReceived(
                  0, i, "truck" + i, Priority.CRITICAL, false, Value.TRUE, null, null),
              null,
              0));
    }
    for (String next : List.of("truck0", "truck1")) {
      List<String> examined = new ArrayList<>();
      messages.list(1, each -> examined.add(each.from())).forEach(messages::take);
      assertEquals(List.of(next), examined);
    }
  }
}
