package dev.starling.server.http.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SentMessagesBoundsTest {
  private final EventLog events = new EventLog(1);
  private final SentMessages sent = new SentMessages(1, 3_000_000, events);

  private String add(Priority priority, Value body) {
    return sent.add("b@h", priority, body, SendOutcome.SENT, new CompletableFuture<>());
  }

  @Test
  void positionsDisplaceNoOrderAndCauseNoEvent() {
    String order = add(Priority.CRITICAL, Value.of("stop"));
    for (int i = 0; i <= SentMessages.MAX_OF_A_KIND; i++) {
      add(Priority.LOW, Value.of(i));
    }

    assertEquals(order, sent.plain().findFirst().orElseThrow().id());
    assertEquals(1 + SentMessages.MAX_OF_A_KIND, sent.plain().count());
    assertEquals(0, events.last());
  }

  @Test
  void bodiesAreBoundedAndOneLargeBodyDisplacesNothing() {
    add(Priority.CRITICAL, Value.of("stop"));
    add(Priority.CRITICAL, Value.of("x".repeat(1_000_000)));
    assertEquals(2, sent.plain().count());
    assertNull(sent.plain().toList().getLast().body());

    for (int i = 0; i < 20; i++) {
      sent.addStored("id" + i, null, Value.of("x".repeat(100_000)));
    }
    assertTrue(sent.storedById().size() <= 10 && sent.storedById().containsKey("id19"));
  }
}
