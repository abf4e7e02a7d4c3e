package dev.starling.swarm.internal.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventHubTest {
  private final ExecutorService executor = Executors.newCachedThreadPool();

  @AfterEach
  void end() {
    executor.shutdownNow();
  }

  @Test
  void deliversAllEventsInOrderToEachListener() throws Exception {
    EventHub hub = new EventHub(executor, 10_000_000);
    int count = 5_000;
    CountDownLatch done = new CountDownLatch(2 * count);
    List<Long> first = new ArrayList<>();
    List<Long> second = new ArrayList<>();
    hub.subscribe(event -> record(first, event, done));
    hub.subscribe(event -> record(second, event, done));
    List<Long> expected = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      hub.emit(event(i));
      expected.add(i);
    }
    assertTrue(done.await(10, TimeUnit.SECONDS));
    assertEquals(expected, first);
    assertEquals(expected, second);
    assertEquals(0, hub.dropped());
  }

  @Test
  void ignoresEventsAfterTheExecutorWasShutDown() {
    List<SwarmEvent> received = new ArrayList<>();
    ExecutorService ended = Executors.newCachedThreadPool();
    ended.shutdown();
    EventHub hub = new EventHub(ended, 10_000_000);
    hub.subscribe(received::add);

    hub.emit(event(1));
    hub.emit(event(2));

    assertEquals(List.of(), received);
  }

  @Test
  void aSlowListenerLosesOnlyItsOwnEvents() throws Exception {
    EventHub hub = new EventHub(executor, 10_000_000);
    CountDownLatch stalled = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    hub.subscribe(event -> {
      stalled.countDown();
      await(release);
    });
    hub.emit(event(-1));
    assertTrue(stalled.await(10, TimeUnit.SECONDS));

    int excess = 500;
    int batch = 100;
    List<Long> heard = new ArrayList<>();
    CountDownLatch[] batches = new CountDownLatch[(EventHub.MAX_WAITING + excess) / batch];
    for (int i = 0; i < batches.length; i++) {
      batches[i] = new CountDownLatch(batch);
    }
    hub.subscribe(event -> record(heard, event, batches[(int) event.atMillis() / batch]));
    for (int i = 0; i < batches.length; i++) {
      for (int j = 0; j < batch; j++) {
        hub.emit(event((long) i * batch + j));
      }
      assertTrue(batches[i].await(10, TimeUnit.SECONDS), "the other listener hears batch " + i);
    }
    assertEquals(EventHub.MAX_WAITING + excess, heard.size());
    assertEquals(excess, hub.dropped());
    release.countDown();
  }

  @Test
  void boundsTheMemoryOfWaitingEvents() {
    List<Runnable> later = new ArrayList<>();
    EventHub hub = new EventHub(later::add, 1_000_000);
    List<SwarmEvent> heard = new ArrayList<>();
    hub.subscribe(heard::add);
    hub.subscribe(event -> {});
    Value large = Value.of("я".repeat(100_000));
    for (int i = 0; i < 10; i++) {
      hub.emit(new SwarmEvent.MessageReceived(i, i, "b", null, false, large, null, null));
    }
    hub.emit(event(10));
    assertEquals(2 * 7, hub.dropped());
    later.get(0).run();
    assertEquals(5, heard.size());
    assertEquals(new SwarmEvent.EventsMissed(4, 7), heard.get(4));
  }

  @Test
  void deliversFurtherEventsToAListenerThatThrows() {
    EventHub hub = new EventHub(Runnable::run, 10_000_000);
    List<Long> heard = new ArrayList<>();
    hub.subscribe(event -> {
      heard.add(event.atMillis());
      throwUnchecked(
          switch ((int) event.atMillis()) {
            case 0 -> new IllegalStateException("on purpose");
            case 1 -> new StackOverflowError("on purpose");
            case 2 -> new NoClassDefFoundError("on purpose");
            default -> new java.io.IOException("on purpose");
          });
    });
    for (int i = 0; i < 5; i++) {
      hub.emit(event(i));
    }
    assertEquals(List.of(0L, 1L, 2L, 3L, 4L), heard);
    assertEquals(5, hub.failed());
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void throwUnchecked(Throwable thrown) throws T {
    throw (T) thrown;
  }

  @Test
  void reportsHowManyEventsASlowListenerMissed() {
    Queue<Runnable> later = new ArrayDeque<>();
    EventHub hub = new EventHub(later::add, 10_000_000);
    List<SwarmEvent> heard = new ArrayList<>();
    hub.subscribe(event -> {
      heard.add(event);
      if (event instanceof SwarmEvent.EventsMissed) {
        hub.emit(event(-1));
      }
    });
    int missed = 2_345;
    for (int i = 0; i < EventHub.MAX_WAITING + missed; i++) {
      hub.emit(event(i));
    }
    later.remove().run();

    assertEquals(EventHub.MAX_WAITING + 2, heard.size());
    assertEquals(event(EventHub.MAX_WAITING - 1L), heard.get(EventHub.MAX_WAITING - 1));
    assertEquals(
        new SwarmEvent.EventsMissed(EventHub.MAX_WAITING, missed), heard.get(EventHub.MAX_WAITING));
    assertEquals(event(-1), heard.get(EventHub.MAX_WAITING + 1), "later events must be received");
    assertEquals(missed, hub.dropped());
  }

  @Test
  void deliversNothingAfterClose() {
    EventHub hub = new EventHub(Runnable::run, 10_000_000);
    List<SwarmEvent> heard = new ArrayList<>();
    Subscription subscription = hub.subscribe(heard::add);
    hub.emit(event(1));
    subscription.close();
    hub.emit(event(2));
    assertEquals(List.of(event(1)), heard);
  }

  private static void record(List<Long> heard, SwarmEvent event, CountDownLatch done) {
    heard.add(event.atMillis());
    done.countDown();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static SwarmEvent event(long atMillis) {
    return new SwarmEvent.NodeForgotten(atMillis, "a@127.0.0.1");
  }
}
