package dev.starling.swarm;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics between real nodes, where threads and sockets matter. */
@Tag("slow")
class TopicSwarmTest {
  private static final String B = "b@127.0.0.1";
  private static final int BURST = Boolean.getBoolean("starling.long") ? 300_000 : 20_000;

  private Swarm a;
  private Swarm b;

  @BeforeEach
  void start() throws IOException {
    int epmdPort;
    epmdPort = Ports.free();
    b = start("b", epmdPort);
    a = start("a", epmdPort);
  }

  private static Swarm start(String name, int epmdPort) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("topics")
        .epmdPort(epmdPort)
        .bufferMemory(120 << 20)
        .leaveTimeout(Duration.ofMinutes(2))
        .start();
  }

  @AfterEach
  void close() {
    a.close();
    b.close();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, SECONDS);
  }

  private static void until(String what, BooleanSupplier condition) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - startNanos < SECONDS.toNanos(60), what);
      Thread.sleep(5);
    }
  }

  @Test
  void aBurstArrivesWholeAndInOrderEvenIfThePublisherClosesAtOnce() throws Exception {
    await(a.connect(B));
    AtomicInteger next = new AtomicInteger();
    b.topic("numbers", Integer.class).subscribe(number -> next.compareAndSet(number, number + 1));
    Topic<Integer> numbers = a.topic("numbers", Integer.class);
    for (int i = 0; i < BURST; i++) {
      numbers.publish(i);
    }
    a.close();

    until("all have arrived", () -> next.get() == BURST);
    assertEquals(BURST, a.counters().get("topic_published"));
    assertEquals(0, a.counters().get("topic_undelivered"));
    assertInstanceOf(
        SwarmException.class,
        assertThrows(ExecutionException.class, () -> await(numbers.publish(0))).getCause());
  }

  @Test
  void eachValueOfAMixedBurstKeepsItsTopicPriorityAndReceipt() throws Exception {
    await(a.connect(B));
    Map<Priority, List<String>> received = new ConcurrentHashMap<>();
    AtomicInteger arrived = new AtomicInteger();
    TopicSubscription subscription =
        b.topic("heard", String.class)
            .listen(event -> {
              if (event instanceof TopicEvent.Message<String> message) {
                received
                    .computeIfAbsent(message.priority(), none -> new ArrayList<>())
                    .add(message.value());
                arrived.incrementAndGet();
              }
            });
    await(subscription.announced());

    Map<Priority, List<String>> sent = new TreeMap<>();
    IdentityHashMap<CompletionStage<Receipt>, Map<String, SendOutcome>> expected =
        new IdentityHashMap<>();
    for (int i = 0; i < 2_000; i++) {
      boolean critical = i % 50 < 3;
      Priority priority = critical ? Priority.CRITICAL : Priority.HIGH;
      // Two of the large ones would exceed the size of a message.
      String value = i + (i / 3 == 110 ? "x".repeat(600_000) : "");
      sent.computeIfAbsent(priority, none -> new ArrayList<>()).add(value);
      expected.put(
          a.topic("heard", String.class).publish(value, priority),
          Map.of(B, critical ? SendOutcome.DELIVERED : SendOutcome.SENT));
      if (i % 20 == 0) {
        expected.put(a.topic("unheard", String.class).publish(value, priority), Map.of());
      }
    }

    for (var each : expected.entrySet()) {
      assertEquals(each.getValue(), await(each.getKey()).outcomes());
    }
    until("all have arrived", () -> arrived.get() == 2_000);
    assertEquals(sent, received);
  }

  @Test
  void aBlockedSubscriberDelaysNobodyAndLearnsWhatItMissed() throws Exception {
    await(a.connect(B));
    CompletableFuture<Void> released = new CompletableFuture<>();
    AtomicLong slow = new AtomicLong();
    AtomicLong missed = new AtomicLong();
    AtomicLong fast = new AtomicLong();
    Topic<String> texts = b.topic("texts", String.class);
    texts.subscribe(
        text -> {
          released.join();
          slow.incrementAndGet();
        },
        gap -> missed.addAndGet(gap.count()));
    texts.subscribe(text -> fast.incrementAndGet());
    b.comms().onMessage(message -> {});

    String large = "x".repeat(500_000);
    Receipt last = new Receipt(new TreeMap<>(), new TreeSet<>());
    for (int i = 1; i <= 20; i++) {
      last = await(a.topic("texts", String.class).publish(large, Priority.CRITICAL));
      long sent = i;
      until("the other subscriber has it", () -> fast.get() == sent);
    }
    assertEquals(Map.of(B, SendOutcome.Reason.NOT_TAKEN), last.failed());
    assertEquals(
        SendOutcome.DELIVERED,
        await(a.comms().send(B, Value.of(1), Priority.CRITICAL).completion()));
    released.complete(null);
    until("all are accounted for", () -> slow.get() + missed.get() == 20);
    assertTrue(slow.get() > 1);
    assertEquals(missed.get(), b.counters().get("topic_missed_slow"));
  }

  @Test
  @Tag("full")
  void aCriticalMessageWithoutAHandlerDoesNotDelayReceipts() throws Exception {
    b.topic("texts", String.class).subscribe(text -> {});
    await(a.connect(B));
    Dispatch unhandled = a.comms().send(B, Value.of(1), Priority.CRITICAL);

    Receipt receipt = await(a.topic("texts", String.class).publish("x", Priority.CRITICAL));

    assertEquals(Set.of(B), receipt.delivered());
    assertFalse(unhandled.completion().toCompletableFuture().isDone());
  }
}
