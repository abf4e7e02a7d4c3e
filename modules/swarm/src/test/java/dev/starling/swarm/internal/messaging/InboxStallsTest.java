package dev.starling.swarm.internal.messaging;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.swarm.internal.host.ClientInbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What holds messages up is reported or passed, also the second time. */
class InboxStallsTest {
  private static final List<String> STALLED = List.of("handler-stalled");

  private final InboxBench bench = new InboxBench(false);

  @Test
  void aSlowHandlerIsAProblemUntilItReturns() {
    List<List<String>> seen = new ArrayList<>();
    bench.onMessage(number -> {
      bench.pass(ofSeconds(29));
      seen.add(bench.problems());
      bench.pass(ofSeconds(1));
      seen.add(bench.problems());
    });
    for (int round = 0; round < 2; round++) {
      bench.receive(1, Priority.NORMAL);
      bench.run();
      bench.pass(ofSeconds(1));
      assertEquals(List.of(), bench.problems());
    }
    assertEquals(List.of(List.of(), STALLED, List.of(), STALLED), seen);
  }

  @Test
  void aMissingHandlerIsAProblemUntilTheMessageExpires() {
    for (int round = 0; round < 2; round++) {
      bench.onMessage(number -> {}).close();
      bench.receive(1, Priority.CRITICAL);
      bench.receive(1, Priority.NORMAL);
      bench.pass(ofSeconds(29));
      assertEquals(List.of(), bench.problems());
      bench.pass(ofSeconds(1));
      assertEquals(STALLED, bench.problems());
      bench.pass(ofSeconds(30));
      assertEquals(List.of(), bench.problems());
    }
    assertEquals(List.of(1L, 3L), bench.expired);
    assertEquals(4, bench.inbox.unhandled());
  }

  @Test
  void aStoredMessageThatHasExpiredIsNoStall() {
    bench.receiveStored();
    bench.pass(InboxBench.DEADLINE);
    assertEquals(STALLED, bench.problems());
    bench.pass(InboxBench.LIFETIME);
    assertEquals(List.of(), bench.problems());
  }

  @Test
  void anOverflowIsAProblemThatPasses() {
    bench.onMessage(number -> {});
    for (int round = 0; round < 2; round++) {
      bench.receive(200, Priority.NORMAL);
      bench.run();
      bench.pass(ofSeconds(1));
      assertEquals(List.of("sender-floods"), bench.problems());
      bench.pass(Duration.ofHours(1));
      assertEquals(List.of(), bench.problems());
    }
  }

  @Test
  void aWaitingClientIsWokenForEachMessageAndDeletesItOnce() {
    HeldMessages held = bench.inbox.hold(stalled -> {});
    Runnable fresh = () -> bench.receive(1, Priority.CRITICAL);
    for (Runnable arrival : List.<Runnable>of(fresh, bench::receiveStored, fresh)) {
      CompletableFuture<Void> filled = held.filled();
      assertFalse(filled.isDone());
      arrival.run();
      assertTrue(filled.isDone());
      String id = held.read(1).get(0).id();
      assertTrue(held.delete(id));
      assertFalse(held.delete(id));
    }
    assertEquals(List.of(1L, 3L), bench.confirmed);
  }

  @Test
  void aLookAtTheInboxUsesUpNoTurn() {
    HeldMessages held = bench.inbox.hold(stalled -> {});
    long first = bench.receiveStored();
    bench.receive(1, Priority.NORMAL);
    for (int look = 0; look < 2; look++) {
      assertEquals(first, held.peek(1).get(0).message().number());
    }
  }

  @Test
  void eachLastingBacklogLetsAnotherMessagePassAfterThreeCriticalOnes() {
    HeldMessages held = bench.inbox.hold(stalled -> {});
    for (int backlog = 0; backlog < 2; backlog++) {
      bench.receive(1, Priority.NORMAL);
      bench.receive(200, Priority.CRITICAL);
      for (int second = 0; second < 20; second++) {
        bench.pass(ofSeconds(1));
      }
      held.peek(2);
      List<ClientInbox.Entry> all = held.read(1_000);
      assertEquals(
          3, all.stream().map(each -> each.message().priority()).toList().indexOf(Priority.NORMAL));
      all.forEach(each -> held.delete(each.id()));
    }
  }
}
