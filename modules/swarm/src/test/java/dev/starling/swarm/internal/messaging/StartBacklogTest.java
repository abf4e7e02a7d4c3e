package dev.starling.swarm.internal.messaging;

import static dev.starling.core.api.Priority.CRITICAL;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.events.BufferMemory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Critical messages that arrive while a program is still adding its handlers. */
class StartBacklogTest {
  private final InboxBench bench = new InboxBench(true);
  private final List<Long> first = new ArrayList<>();
  private final List<Long> second = new ArrayList<>();

  /** The first handler has had two messages. */
  StartBacklogTest() {
    bench.inbox.setStarting(true);
    bench.onMessage(first::add);
    bench.receive(2, CRITICAL);
    bench.run();
  }

  private void receiveFromSelf(long number) {
    bench.inbox.add(
        new MessageReceived(0, number, InboxBench.SELF, CRITICAL, false, Value.NULL, null, null));
  }

  @Test
  void eachHandlerGetsThemInOrderAndTheEndOfTheStartConfirmsThem() {
    assertEquals(List.of(1L, 2L), first);
    bench.receive(1, CRITICAL);
    bench.onMessage(second::add);
    bench.run();
    assertEquals(List.of(), bench.confirmed);

    bench.inbox.setStarting(false);

    assertEquals(List.of(1L, 2L, 3L), first);
    assertEquals(List.of(1L, 2L, 3L), second);
    assertEquals(List.of(1L, 2L, 3L), bench.confirmed);
  }

  @Test
  void aLateHandlerThatOutlastsTheStartDecidesTheOutcome() {
    bench.onMessage(number -> {
      if (number == 1) {
        throw new IllegalStateException("a failure that the test has ordered");
      }
    });
    bench.inbox.setStarting(false);
    assertEquals(List.of(), bench.confirmed);

    bench.run();

    assertEquals(List.of(1L), bench.failed);
    assertEquals(List.of(2L), bench.confirmed);
  }

  @Test
  void handlersThatAreClosedOrAddedAfterTheStartGetNone() {
    bench.onMessage(second::add).close();
    bench.inbox.setStarting(false);
    bench.onMessage(second::add);
    bench.run();

    assertEquals(List.of(), second);
    assertEquals(List.of(1L, 2L), bench.confirmed);
  }

  @Test
  void aStartThatFailsConfirmsNothing() {
    bench.inbox.beginStop();
    bench.receive(1, CRITICAL);
    bench.run();
    bench.pass(ofSeconds(40));
    bench.inbox.end();

    assertEquals(List.of(), bench.confirmed);
  }

  @Test
  void aRunnerThatEndsTheProgramConfirmsThem() {
    bench.inbox.beginRunners(() -> {});
    bench.inbox.beginStop();

    assertEquals(List.of(1L, 2L), bench.confirmed);
  }

  @Test
  void aLongStartConfirmsThemAndStillKeepsThemForLaterHandlers() {
    bench.pass(ofSeconds(29));
    bench.inbox.setStarting(true);
    bench.receiveStored();
    assertEquals(List.of(), bench.confirmed);
    bench.pass(ofSeconds(1));
    bench.receive(1, CRITICAL);
    bench.run();
    assertEquals(List.of(1L, 2L, 4L), bench.confirmed);

    bench.inbox.setStarting(true);
    bench.onMessage(second::add);
    bench.inbox.setStarting(false);
    bench.run();

    assertEquals(List.of(1L, 2L, 4L, 3L), second);
    assertEquals(List.of(1L, 2L, 4L), bench.confirmed);
  }

  @Test
  void aMessageOfTheNodeItselfIsConfirmedAtOnceAndKept() {
    receiveFromSelf(3);
    bench.run();
    assertEquals(List.of(3L), bench.confirmed);

    bench.onMessage(second::add);
    bench.run();

    assertEquals(List.of(1L, 2L, 3L), second);
  }

  @Test
  void confirmedMessagesAreKeptOnlyUpToTheLimitOfMemory() {
    for (int number = 3; number <= 1_000; number++) {
      receiveFromSelf(number);
    }
    bench.run();
    bench.onMessage(second::add);
    bench.run();

    long each = BufferMemory.bytes(bench.calls.get(2));
    assertEquals(998, bench.confirmed.size());
    assertEquals(10_000.0 / each, second.size(), 2);
  }
}
