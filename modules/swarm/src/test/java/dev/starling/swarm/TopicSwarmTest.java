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
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topics between real nodes, where threads and sockets matter. */
class TopicSwarmTest {
  private static final String B = "b@127.0.0.1";
  private static final int BURST = Boolean.getBoolean("starling.long") ? 300_000 : 20_000;

  private Swarm a;
  private Swarm b;

  @BeforeEach
  void start() throws IOException {
    int epmdPort;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      epmdPort = socket.getLocalPort();
    }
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
    Receipt last = new Receipt(new TreeMap<>());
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
  void aCriticalMessageWithoutAHandlerDoesNotDelayReceipts() throws Exception {
    b.topic("texts", String.class).subscribe(text -> {});
    await(a.connect(B));
    Dispatch unhandled = a.comms().send(B, Value.of(1), Priority.CRITICAL);

    Receipt receipt = await(a.topic("texts", String.class).publish("x", Priority.CRITICAL));

    assertEquals(Set.of(B), receipt.delivered());
    assertFalse(unhandled.completion().toCompletableFuture().isDone());
  }
}
