package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.outbox.Handlers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredTurnsTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBacklogTakesTurnsWithOtherMessagesAndIsNotAcknowledgedAsCritical(boolean byClient) {
    Queue<Runnable> tasks = new ArrayDeque<>();
    List<Long> acknowledged = new ArrayList<>();
    MessageInbox.Outcomes outcomes =
        new MessageInbox.Outcomes() {
          @Override
          public void handled(List<Long> numbers) {
            acknowledged.addAll(numbers);
          }

          @Override
          public void failed(List<Long> numbers) {}

          @Override
          public void expired(List<Long> numbers) {}
        };
    MessageInbox inbox =
        new MessageInbox(
            tasks::add, 1 << 20, outcomes, Duration.ofDays(1), () -> 0, NoHost.create());
    Handlers stored = inbox.takeStored(() -> 0, Runnable::run, (message, verdict) -> {});
    List<Long> handled = new ArrayList<>();
    HeldMessages held = byClient ? inbox.hold(stalled -> {}) : null;
    if (held == null) {
      inbox.subscribe(message -> handled.add(message.number()));
    }
    for (long number = 1; number <= 3; number++) {
      stored.offer(message(number, Priority.CRITICAL), 1);
    }
    inbox.add(message(4, Priority.HIGH));
    inbox.add(message(5, Priority.LOW));
    inbox.add(message(6, Priority.CRITICAL));

    List.copyOf(tasks).forEach(Runnable::run);
    for (int left = 6; held != null && left > 0; left--) {
      var entry = held.read(1).get(0);
      handled.add(entry.message().number());
      held.delete(entry.id());
    }
    assertEquals(List.of(6L, 1L, 4L, 2L, 5L, 3L), handled);
    assertEquals(List.of(6L), acknowledged);
  }

  private static MessageReceived message(long number, Priority priority) {
    return new MessageReceived(
        0, number, "base@yard", priority, false, Value.of(number), null, null);
  }
}
