package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** User code that blocks or throws must not affect the node. */
class UserCodeTest {
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";
  private static final Duration CALL = Duration.ofSeconds(10);

  private final List<Swarm> nodes = new ArrayList<>();
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void close() {
    nodes.forEach(Swarm::close);
  }

  @Test
  void callbacksMayBlock() throws Exception {
    Swarm a = start("a", Duration.ofSeconds(60), null);
    Swarm b = start("b", Duration.ofSeconds(60), null);
    CountDownLatch release = new CountDownLatch(1);
    BlockingQueue<String> threads = new LinkedBlockingQueue<>();
    Runnable blocking =
        () -> {
          threads.add(Thread.currentThread().getName());
          awaitQuietly(release);
        };
    Value.Dictionary value = Value.map(Map.of("x", Value.of(1)));
    List<CompletionStage<?>> stages =
        List.of(
            a.connect(B),
            a.call(B, "starling", "nodes", List.of(), CALL),
            a.call(B, "no", "function", List.of(), CALL),
            a.overlay().updateEntity("e", value),
            a.topology().requestRole(dev.starling.core.api.Role.OBSERVER),
            a.comms().send(A, value, Priority.NORMAL).outcome(),
            a.comms().send(A, value, Priority.NORMAL).completion());
    for (CompletionStage<?> stage : stages) {
      // A stage that has completed runs the callback on the thread that attaches it.
      attach(() -> stage.whenComplete((done, failure) -> blocking.run()));
      attach(() ->
          CompletableFuture.completedFuture("x")
              .thenCompose(x -> stage)
              .handle((done, failure) -> failure)
              .thenAccept(failure -> blocking.run()));
    }
    try {
      for (int i = 0; i < 2 * stages.size(); i++) {
        String thread = threads.poll(10, TimeUnit.SECONDS);
        assertTrue(thread != null, "callback " + i + " did not run concurrently");
        assertFalse(thread.startsWith("erl-node"), thread);
      }
      await(b.call(A, "starling", "nodes", List.of(), CALL));
      assertEquals(Duration.ZERO, a.stalledFor());
    } finally {
      release.countDown();
    }
  }

  @Test
  void handlerCanWaitForACallOnTheOnlyThreadOfItsExecutor() throws Exception {
    ExecutorService single = Executors.newSingleThreadExecutor();
    try {
      Swarm a = start("a", Duration.ofSeconds(60), single);
      start("b", Duration.ofSeconds(60), null);
      CompletableFuture<Value> answer = new CompletableFuture<>();
      a.comms()
          .onMessage(message ->
              answer.complete(
                  a.call(B, "starling", "nodes", List.of(), CALL).toCompletableFuture().join()));
      a.comms().send(A, Value.of("go"), Priority.NORMAL);
      assertTrue(await(answer) instanceof Value.Sequence);
    } finally {
      single.shutdown();
    }
  }

  @Test
  void criticalMessagesWaitForTheFirstHandler() throws Exception {
    Swarm a = start("a", Duration.ofSeconds(60), null);
    Swarm b = start("b", Duration.ofSeconds(60), null);
    join(b);
    List<CompletionStage<SendOutcome>> completions = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      completions.add(b.comms().send(A, Value.of(i), Priority.CRITICAL).completion());
    }
    // The result of this call proves that the messages sent before it have arrived.
    await(b.call(A, "starling", "nodes", List.of(), CALL));
    assertTrue(completions.stream().noneMatch(stage -> stage.toCompletableFuture().isDone()));

    List<Value> handled = new ArrayList<>();
    Subscription first =
        a.comms()
            .onMessage(message -> {
              handled.add(message.body());
              throw new StackOverflowError("on purpose");
            });
    for (CompletionStage<SendOutcome> completion : completions) {
      assertEquals(SendOutcome.dropped(SendOutcome.Reason.HANDLER_FAILED), await(completion));
    }
    assertEquals(300, handled.size());
    assertTrue(a.counters().get("handlers_failed") >= 300);

    first.close();
    CompletionStage<SendOutcome> between =
        b.comms().send(A, Value.of("between"), Priority.CRITICAL).completion();
    await(b.call(A, "starling", "nodes", List.of(), CALL));
    assertFalse(between.toCompletableFuture().isDone());
    BlockingQueue<MessageReceived> second = new LinkedBlockingQueue<>();
    a.comms().onMessage(second::add);
    assertEquals(SendOutcome.DELIVERED, await(between));
    assertEquals(Value.of("between"), second.remove().body());
  }

  @Test
  @Tag("slow")
  void criticalMessagesWithoutAHandlerAreNotDelivered() throws Exception {
    Swarm a = start("a", Duration.ofMillis(300), null);
    Swarm b = start("b", Duration.ofMillis(300), null);
    join(b);
    SendOutcome expired = SendOutcome.dropped(SendOutcome.Reason.EXPIRED);
    assertEquals(expired, await(b.comms().send(A, Value.of(1), Priority.CRITICAL).completion()));
    assertEquals(expired, await(a.comms().send(A, Value.of(2), Priority.CRITICAL).completion()));

    BlockingQueue<MessageReceived> handled = new LinkedBlockingQueue<>();
    a.comms().onMessage(handled::add);
    assertEquals(
        SendOutcome.DELIVERED,
        await(b.comms().send(A, Value.of(3), Priority.CRITICAL).completion()));
    MessageReceived last = handled.remove();
    while (!handled.isEmpty()) {
      last = handled.remove();
    }
    assertEquals(Value.of(3), last.body());
  }

  /**
   * Executors that run tasks on the calling thread, which must not be the event loop, or reject
   * them.
   */
  @Test
  void worksWithAnyExecutor() throws Exception {
    Executor refusing =
        task -> {
          throw new RejectedExecutionException("on purpose");
        };
    for (Executor executor : List.<Executor>of(Runnable::run, refusing)) {
      Swarm a = start("a", Duration.ofSeconds(60), executor);
      BlockingQueue<String> threads = new LinkedBlockingQueue<>();
      a.subscribe(event -> threads.add(Thread.currentThread().getName()));
      a.comms().onMessage(message -> threads.add(Thread.currentThread().getName()));
      assertEquals(
          SendOutcome.DELIVERED,
          await(a.comms().send(A, Value.of(1), Priority.CRITICAL).completion()));
      for (int i = 0; i < 2; i++) {
        assertFalse(threads.poll(10, TimeUnit.SECONDS).startsWith("erl-node"));
      }
      nodes.remove(a);
      a.close();
    }
  }

  private Swarm start(String name, Duration criticalDeadline, @Nullable Executor executor) {
    SwarmBuilder builder =
        Swarm.builder()
            .name(name + "@127.0.0.1")
            .cookie("user-code")
            .epmdPort(epmdPort)
            .criticalDeadline(criticalDeadline);
    Swarm node = (executor == null ? builder : builder.listenerExecutor(executor)).start();
    nodes.add(node);
    return node;
  }

  /**
   * Connects to A. The result of the call arrives after the messages that A sends on connection.
   */
  private static void join(Swarm node) throws Exception {
    await(node.call(A, "starling", "nodes", List.of(), CALL));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static void attach(Runnable attachment) {
    new Thread(attachment, "attaches a callback").start();
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
