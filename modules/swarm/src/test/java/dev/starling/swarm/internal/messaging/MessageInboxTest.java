package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MessageInboxTest {
  private final Queue<Runnable> later = new ArrayDeque<>();
  private final List<Long> heard = new ArrayList<>();

  private static final class NoOutcomes implements MessageInbox.Outcomes {
    @Override
    public void handled(List<Long> numbers) {}

    @Override
    public void failed(List<Long> numbers) {}

    @Override
    public void expired(List<Long> numbers) {}
  }

  @Test
  void onlyFurtherCriticalMessagesWaitForTheEndOfTheirRow() {
    MessageInbox inbox =
        new MessageInbox(
            Runnable::run,
            1_000_000,
            new NoOutcomes(),
            Duration.ofDays(1),
            () -> 0,
            NoHost.create());
    inbox.subscribe(message -> heard.add(message.number()));
    inbox.add(
        new MessageReceived(0, 1, "b", Priority.HIGH, false, Value.of("x"), null, null),
        later::add);
    inbox.add(
        new MessageReceived(0, 2, "b", Priority.CRITICAL, false, Value.of("x"), null, null),
        later::add);
    inbox.add(
        new MessageReceived(0, 3, "b", Priority.CRITICAL, false, Value.of("x"), null, null),
        later::add);
    assertEquals(List.of(1L, 2L), heard);
    assertEquals(1, later.size());
    later.remove().run();
    assertEquals(List.of(1L, 2L, 3L), heard);
  }

  @Test
  @Tag("slow")
  void boundsTheMemoryOfWaitingMessages() {
    MessageInbox inbox =
        new MessageInbox(
            later::add, 1_000_000, new NoOutcomes(), Duration.ofDays(1), () -> 0, NoHost.create());
    inbox.subscribe(message -> heard.add(message.number()));
    Value large = Value.of("я".repeat(119_000));
    for (int i = 0; i < 1_000; i++) {
      inbox.add(new MessageReceived(0, i, "b", Priority.NORMAL, false, large, null, null));
    }
    assertEquals(996, inbox.unhandled());
    later.remove().run();
    assertEquals(List.of(0L, 1L, 2L, 3L), heard);
    inbox.add(new MessageReceived(0, 1_000, "b", Priority.NORMAL, false, large, null, null));
    later.remove().run();
    assertEquals(5, heard.size());
  }

  @Test
  void logsAHandlerThatDoesNotReturn() throws Exception {
    long[] nowNanos = {0};
    MessageInbox inbox =
        new MessageInbox(
            Runnable::run,
            1_000_000,
            new NoOutcomes(),
            Duration.ofDays(1),
            () -> nowNanos[0],
            NoHost.create());
    CompletableFuture<String> logged = new CompletableFuture<>();
    Logger logger = Logger.getLogger("dev.starling.messages");
    Handler recorder =
        new StreamHandler() {
          @Override
          public void publish(LogRecord line) {
            logged.complete(line.getMessage());
          }
        };
    logger.addHandler(recorder);
    try {
      inbox.subscribe(message -> {
        nowNanos[0] += TimeUnit.MINUTES.toNanos(1);
        inbox.expire();
      });
      inbox.add(new MessageReceived(0, 1, "b", Priority.NORMAL, false, Value.of("x"), null, null));
      assertTrue(logged.get(10, TimeUnit.SECONDS).contains("message handler has been busy"));
    } finally {
      logger.removeHandler(recorder);
    }
  }

  @Test
  void aLaterHandlerReceivesNoOldMessages() {
    MessageInbox inbox =
        new MessageInbox(
            later::add, 1_000_000, new NoOutcomes(), Duration.ofDays(1), () -> 0, NoHost.create());
    Subscription first = inbox.subscribe(message -> {});
    inbox.add(new MessageReceived(0, 1, "b", Priority.NORMAL, false, Value.of("old"), null, null));
    inbox.add(
        new MessageReceived(0, 2, "b", Priority.CRITICAL, false, Value.of("critical"), null, null));
    first.close();
    later.remove().run();

    inbox.subscribe(message -> heard.add(message.number()));
    later.remove().run();

    assertEquals(List.of(2L), heard);
    assertEquals(1, inbox.unhandled());
  }
}
