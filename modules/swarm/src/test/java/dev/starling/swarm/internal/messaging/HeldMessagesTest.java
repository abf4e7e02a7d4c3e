package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.outbox.Handlers;
import dev.starling.swarm.internal.host.ClientInbox;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final Value LARGE = Value.of("я".repeat(500_000));

  private final List<Long> handled = new ArrayList<>();
  private final List<Long> expired = new ArrayList<>();
  private final List<Boolean> stalls = new ArrayList<>();
  private long nowNanos;
  private final MessageInbox inbox = newInbox();

  private MessageInbox newInbox() {
    MessageInbox.Outcomes outcomes =
        new MessageInbox.Outcomes() {
          @Override
          public void handled(List<Long> numbers) {
            handled.addAll(numbers);
          }

          @Override
          public void failed(List<Long> numbers) {}

          @Override
          public void expired(List<Long> numbers) {
            expired.addAll(numbers);
          }
        };
    return new MessageInbox(
        Runnable::run, 10_500_000, outcomes, DEADLINE, () -> nowNanos, NoHost.create());
  }

  private static MessageReceived message(long number, Priority priority, Value body) {
    return new MessageReceived(0, number, "b", priority, false, body, null, null);
  }

  private static List<Long> numbers(List<ClientInbox.Entry> entries) {
    return entries.stream().map(entry -> entry.message().number()).toList();
  }

  private void pass(Duration time) {
    nowNanos += time.toNanos();
    inbox.expire();
  }

  @Test
  void takesWhatArrivedBeforeItOpenedAndNoHandlerAcknowledges() {
    inbox.add(message(1, Priority.CRITICAL, Value.NULL));
    ClientInbox held = inbox.hold(stalls::add);
    inbox.subscribe(message -> {});
    inbox.add(message(2, Priority.HIGH, Value.NULL));
    inbox.add(message(3, Priority.CRITICAL, Value.NULL));

    assertEquals(List.of(1L, 3L, 2L), numbers(held.read(9)));
    assertEquals(List.of(), handled);
    held.read(9).forEach(entry -> held.delete(entry.id()));
    assertEquals(List.of(1L, 3L), handled);
    assertFalse(held.filled().isDone());
  }

  @Test
  void anIdOfAnEarlierRunDeletesNothing() {
    MessageInbox earlier = newInbox();
    earlier.add(message(1, Priority.CRITICAL, Value.NULL));
    inbox.add(message(1, Priority.CRITICAL, Value.NULL));

    assertFalse(inbox.hold(stalls::add).delete(earlier.hold(stalls::add).read(1).get(0).id()));
  }

  @Test
  void reportsAStallUntilTheMessageIsDeleted() {
    ClientInbox held = inbox.hold(stalls::add);
    inbox.add(message(1, Priority.CRITICAL, Value.NULL));
    pass(HeldMessages.STALL.minusMillis(1));
    assertEquals(List.of(), stalls);
    pass(Duration.ofMillis(1));
    held.delete(held.read(1).get(0).id());
    pass(Duration.ZERO);

    assertEquals(List.of(true, false), stalls);
  }

  @Test
  void boundsTheNumberOfMessages() {
    ClientInbox held = inbox.hold(stalls::add);
    for (int i = 0; i <= MessageInbox.MAX_WAITING; i++) {
      inbox.add(message(i, Priority.HIGH, Value.NULL));
    }

    assertEquals(1, inbox.unhandled());
    assertEquals(List.of(1L), numbers(held.read(1)));
  }

  @Test
  void boundsMemoryAndAnswers() {
    ClientInbox held = inbox.hold(stalls::add);
    for (int i = 0; i < 12; i++) {
      inbox.add(message(i, Priority.HIGH, LARGE));
    }

    assertEquals(List.of(2L, 3L, 4L, 5L, 6L), numbers(held.read(100)));
  }

  @Test
  void aClientHasOneDeadlineToReadAndOneToDelete() {
    ClientInbox held = inbox.hold(stalls::add);
    inbox.add(message(1, Priority.CRITICAL, Value.NULL));
    inbox.add(message(2, Priority.CRITICAL, Value.NULL));
    pass(DEADLINE.minusMillis(1));
    held.read(1);
    assertEquals(List.of(), expired);
    pass(Duration.ofMillis(1));
    assertEquals(List.of(1L), numbers(held.read(9)));
    pass(DEADLINE.minusMillis(1));

    assertEquals(List.of(2L, 1L), expired);
    assertEquals(List.of(), handled);
    assertEquals(2, inbox.unhandled());
  }

  @Test
  void aStoredMessageIsNotShownAfterItsLifetimeOrWithdrawal() {
    List<String> verdicts = new ArrayList<>();
    Queue<Runnable> arrivals = new ArrayDeque<>();
    Handlers core =
        inbox.takeStored(
            () -> nowNanos,
            arrivals::add,
            (message, verdict) -> verdicts.add(message.number() + " " + verdict));
    for (int number = 1; number <= 4; number++) {
      core.offer(message(number, Priority.CRITICAL, Value.NULL), number == 3 ? 5 : 6);
    }
    ClientInbox held = inbox.hold(stalls::add);
    inbox.subscribe(message -> {});
    arrivals.forEach(Runnable::run);
    assertEquals(List.of(1L, 2L, 3L, 4L), numbers(held.peek(9)));
    ClientInbox.Entry first = held.read(1).get(0);

    core.withdraw(1);
    assertFalse(held.delete(first.id()));
    core.withdraw(2);
    nowNanos = 5;
    assertEquals(Duration.ofNanos(1), held.peek(1).get(0).remaining());
    held.read(9).forEach(entry -> held.delete(entry.id()));

    assertEquals(List.of("1 UNSURE", "2 SKIPPED", "4 HANDLED"), verdicts);
    assertFalse(held.filled().isDone());
    pass(DEADLINE);
    assertEquals(List.of(), stalls);
  }
}
