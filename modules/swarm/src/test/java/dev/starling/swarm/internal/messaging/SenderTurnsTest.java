package dev.starling.swarm.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One sender floods a node, whose program uses handlers or the inbox for clients. */
class SenderTurnsTest implements MessageInbox.Outcomes {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> handled = new ArrayList<>();
  private long nowNanos;
  private long numbers;
  private Consumer<String> work = text -> {};
  private final MessageInbox inbox =
      new MessageInbox(
          tasks::add, 1L << 30, this, Duration.ofDays(1), () -> nowNanos, NoHost.create());
  private final Handlers stored =
      inbox.takeStored(() -> 0, Runnable::run, (message, verdict) -> {});

  @Override
  public void handled(List<Long> confirmed) {}

  @Override
  public void failed(List<Long> numbers) {}

  @Override
  public void expired(List<Long> dropped) {}

  /** Returns what lets the program take all messages. */
  private Runnable program(boolean isClient) {
    return program(isClient, 3);
  }

  private Runnable program(boolean isClient, int limit) {
    if (!isClient) {
      inbox.subscribe(this::handle);
      return () -> tasks.remove().run();
    }
    ClientInbox held = inbox.hold(stalled -> {});
    return () -> {
      for (var page = held.read(limit); !page.isEmpty(); page = held.read(limit)) {
        for (ClientInbox.Entry entry : page) {
          handle(entry.message());
          assertTrue(held.delete(entry.id()));
        }
      }
    };
  }

  private void handle(MessageReceived message) {
    String text = message.body().as(String.class);
    handled.add(text);
    work.accept(text);
  }

  private void receive(String from, String kind, int count) {
    Priority priority = kind.equals("high") ? Priority.HIGH : Priority.CRITICAL;
    for (int i = 0; i < count; i++) {
      var message =
          new MessageReceived(0, ++numbers, from, priority, false, Value.of(from + i), null, null);
      if (kind.equals("stored")) {
        stored.offer(message, TimeUnit.HOURS.toNanos(12));
      } else {
        inbox.add(message);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false,critical",
    "false,stored",
    "false,high",
    "true,critical",
    "true,stored",
    "true,high"
  })
  void messagesKeepTheOrderOfArrivalUnlessASenderFloods(boolean isClient, String kind) {
    Runnable program = program(isClient);
    for (int round = 0; round < 2; round++) {
      receive("a", kind, 3);
      receive("b", kind, 2);
      receive("a", kind, 1);
      assertEquals(List.of("a0", "a1", "a2", "b0", "b1", "a0"), after(9, program));

      receive("a", kind, 200);
      receive("b", kind, 1);
      assertEquals(200, after(4, program).indexOf("b0"));

      receive("a", kind, 100);
      receive("b", kind, 2);
      receive("c", kind, 2);
      assertEquals(List.of("b0", "b1", "a0", "c0", "a1", "c1"), after(5, program).subList(0, 6));

      receive("a", kind, 99);
      receive("b", kind, 2);
      assertEquals(List.of("a0", "b0", "a1", "b1", "a2"), after(5, program).subList(0, 5));
    }
  }

  @ParameterizedTest
  @CsvSource({"false,critical", "false,stored", "true,critical", "true,stored"})
  void aMessageDoesNotExpireBehindTheShortBacklogOfAnotherSender(boolean isClient, String kind) {
    Runnable program = program(isClient);
    for (int round = 0; round < 4; round++) {
      boolean halfIsOver = round % 2 == 1;
      receive("a", kind, 90);
      receive("b", kind, 1);
      int seconds = (halfIsOver ? 12 : 11) * 3_600;
      assertEquals(halfIsOver ? 1 : 90, after(seconds, program).indexOf("b0"));
    }
  }

  /** Returns what a program handles if it is late by some seconds. */
  private List<String> after(int seconds, Runnable program) {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    inbox.expire();
    handled.clear();
    program.run();
    return handled;
  }

  @ParameterizedTest
  @CsvSource({"false,high", "false,stored", "true,high", "true,stored"})
  void anUploadToASlowProgramLetsTheReadingsOfItsSenderThrough(boolean isClient, String kind) {
    Runnable program = program(isClient, 1);
    int[] pieces = {0};
    work =
        text -> {
          nowNanos += text.equals("piece") ? 200_000_000 : 1_000_000;
          if (text.equals("piece") && ++pieces[0] < 100) {
            receivePiece();
            receive("a", kind, 1);
          }
        };
    for (int round = 0; round < 2; round++) {
      pieces[0] = 0;
      receivePiece();
      receivePiece();
      int lastPiece = after(0, program).lastIndexOf("piece");
      assertTrue(handled.size() - lastPiece < 5, handled::toString);

      receive("b", kind, 1);
      for (int i = 0; i < 20; i++) {
        receivePiece();
      }
      assertEquals(20, after(0, program).indexOf("b0"), "a burst is no lasting backlog");
    }
  }

  @Test
  void aStoredMessageThatAClientNeverDeletesDoesNotStopAnUpload() {
    ClientInbox held = inbox.hold(stalled -> {});
    receive("b", "stored", 1);
    receivePiece();
    int pieces = 0;
    for (int i = 0; i < 100; i++) {
      ClientInbox.Entry first = held.read(1).get(0);
      nowNanos += 200_000_000;
      if (first.message().from().equals("a")) {
        receivePiece();
        assertTrue(held.delete(first.id()));
        pieces++;
      }
    }
    assertTrue(pieces > 50 && pieces < 100, pieces + " pieces");
  }

  private void receivePiece() {
    inbox.add(
        new MessageReceived(
            0, ++numbers, "a", Priority.CRITICAL, false, Value.of("piece"), null, null));
  }

  @Test
  void aClientThatReadsMoreThanItDeletesSeesTheOrderOfArrival() {
    ClientInbox held = inbox.hold(stalled -> {});
    List<String> senders = List.of("a", "a", "b", "a", "c", "b", "a");
    senders.forEach(from -> receive(from, "critical", 1));
    for (int i = 0; i < 3; i++) {
      assertEquals(senders, held.read(9).stream().map(each -> each.message().from()).toList());
    }
    for (String from : senders) {
      ClientInbox.Entry first = held.read(4).get(0);
      assertEquals(from, first.message().from());
      assertTrue(held.delete(first.id()));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullQueueCostsOnlyTheSenderThatHasFilledIt(boolean isClient) {
    Runnable program = program(isClient);
    receive("b", "high", 1);
    receive("a", "high", 10_100);
    receive("c", "high", 2);
    program.run();
    assertEquals(10_000, handled.size());
    assertTrue(handled.subList(0, 5).containsAll(List.of("b0", "c0", "c1")));
  }

  @ParameterizedTest
  @CsvSource({"false,4,200", "false,5,3", "true,4,200", "true,5,3"})
  void onlyALastingCriticalFloodLetsStoredMessagesOfOthersPass(
      boolean isClient, int seconds, int place) {
    Runnable program = program(isClient);
    receive("a", "critical", 200);
    receive("b", "stored", 1);
    nowNanos = TimeUnit.SECONDS.toNanos(seconds);
    inbox.expire();
    program.run();
    assertEquals(place, handled.indexOf("b0"));
  }

  @Test
  void aMessageThatAClientNeverDeletesHoldsUpOnlyItsSender() {
    ClientInbox held = inbox.hold(stalled -> {});
    receive("a", "stored", 2);
    receive("b", "stored", 1);
    assertEquals(
        List.of("a0", "a0", "b0"),
        Stream.generate(() -> held.read(1).get(0).message().body().as(String.class))
            .limit(3)
            .toList());
  }

  @Test
  void aFailureInTheHandoverHoldsBackOnlyWhatCouldNotBeConfirmed() {
    Runnable program = program(false);
    inbox.subscribe(message -> assertEquals("b", message.from()));
    inbox.beginLeaving();
    receive("a", "critical", 2);
    receive("b", "critical", 2);
    program.run();
    assertEquals(List.of("a0", "b0", "b1"), handled);
    assertEquals(2, inbox.end());
  }

  @Test
  void aStartThatStandsStillGetsTheStoredMessages() {
    inbox.setStarting(true);
    Runnable program = program(false);
    receive("a", "stored", 1);
    nowNanos = TimeUnit.SECONDS.toNanos(20);
    inbox.setStarting(true);
    nowNanos = TimeUnit.SECONDS.toNanos(49);
    inbox.expire();
    assertTrue(tasks.isEmpty());
    nowNanos = TimeUnit.SECONDS.toNanos(50);
    inbox.expire();
    program.run();
    assertEquals(List.of("a0"), handled);
  }

  @Test
  void aStopWaitsForAClientOnlyWhileThatIsActive() {
    ClientInbox held = inbox.hold(stalled -> {});
    receive("a", "stored", 2);
    String id = held.read(1).get(0).id();
    nowNanos = TimeUnit.SECONDS.toNanos(10);
    inbox.beginStop();
    assertEquals(List.of(), held.read(9));
    assertTrue(inbox.unfinished().remains());
    assertTrue(held.delete(id));
    assertFalse(inbox.unfinished().remains());
    receive("a", "critical", 1);
    assertTrue(inbox.unfinished().remains());
    nowNanos = TimeUnit.SECONDS.toNanos(13);
    assertFalse(inbox.unfinished().remains());
  }
}
