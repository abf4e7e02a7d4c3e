package dev.starling.swarm.internal.messaging;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.swarm.internal.events.Unfinished;
import dev.starling.swarm.internal.host.ClientInbox;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What starts, is awaited and is confirmed while a node stops. */
class InboxStopTest {
  private final InboxBench bench = new InboxBench(false);
  private final MessageInbox inbox = bench.inbox;

  @Test
  void aStopFinishesOnlyTheFreshMessagesThatHaveArrived() {
    bench.onMessage(number -> {});
    bench.receive(2, Priority.CRITICAL);
    bench.receiveStored();
    inbox.beginStop();
    inbox.setStarting(false);
    inbox.refuseLater();
    bench.receive(1, Priority.CRITICAL);
    Unfinished unfinished = inbox.unfinished();
    assertTrue(unfinished.remains());

    assertEquals(List.of(1L, 2L), bench.run());
    assertFalse(unfinished.remains());
    assertEquals(1, inbox.end());
    assertEquals(1, inbox.unhandled());
    assertEquals(List.of(), bench.verdicts);
  }

  @Test
  void theEndConfirmsWhatWasHandledAndNothingAfterIt() {
    List<Long> confirmedAtEnd = new ArrayList<>();
    bench.onMessage(number -> {
      if (number == 2) {
        inbox.end();
        confirmedAtEnd.addAll(bench.confirmed);
        bench.receive(1, Priority.CRITICAL);
      }
    });
    bench.receive(3, Priority.CRITICAL);
    assertEquals(List.of(1L, 2L), bench.run());
    assertEquals(List.of(1L), confirmedAtEnd);
    assertEquals(List.of(1L), bench.confirmed);
  }

  @Test
  void aStopAwaitsEachRunningHandlerForAsLongAsItsPatienceLasts() {
    List<Boolean> awaited = new ArrayList<>();
    bench.onMessage(number -> {
      Unfinished patient = inbox.running(ofSeconds(5));
      awaited.add(remains(patient));
      bench.pass(ofSeconds(5));
      awaited.add(remains(patient));
      awaited.add(remains(inbox.unfinished()));
    });
    bench.receive(1, Priority.CRITICAL);
    bench.receiveStored();
    bench.run();
    assertEquals(List.of(true, false, true, true, false, true), awaited);
  }

  /** Asks on another thread, since a handler that stops its node does not wait for itself. */
  private static boolean remains(Unfinished work) {
    return CompletableFuture.supplyAsync(work::remains).join();
  }

  @Test
  void aStopWaitsForAClientAsLongAsThatKeepsDeleting() {
    HeldMessages held = inbox.hold(stalled -> {});
    bench.receive(3, Priority.CRITICAL);
    Unfinished unfinished = inbox.unfinished();
    for (ClientInbox.Entry entry : held.read(3)) {
      bench.pass(ofSeconds(19));
      assertTrue(unfinished.remains());
      assertTrue(held.delete(entry.id()));
    }
    assertFalse(unfinished.remains());
  }
}
