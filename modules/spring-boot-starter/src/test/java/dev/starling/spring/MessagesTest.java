package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.spring.internal.node.MessageLifecycle;
import dev.starling.spring.internal.node.SwarmLifecycle;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.event.EventListener;

/** The ways in which beans receive messages, while the application starts and stops. */
@Tag("slow")
class MessagesTest {
  private static final String SELF = "a@127.0.0.1";
  private static final List<Integer> ALL = IntStream.range(0, 10).boxed().toList();

  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();

  /** Has a backlog, and then takes long to start. Fresh messages reach it meanwhile. */
  static class First {
    First(Swarm swarm) {
      CountDownLatch fresh = new CountDownLatch(1);
      swarm
          .comms()
          .onMessage(message -> {
            if (message.priority() == Priority.HIGH) {
              fresh.countDown();
            }
          });
      ALL.forEach(i ->
          swarm.outbox().send(SELF, Value.of(i), Duration.ofDays(1)).toCompletableFuture().join());
      swarm.comms().send(SELF, Value.NULL, Priority.HIGH);
      await("a fresh message arrives", () -> fresh.getCount() == 0);
      LockSupport.parkNanos(300_000_000);
    }
  }

  @DependsOn("first")
  static class Second {
    final List<Integer> got = new CopyOnWriteArrayList<>();

    Second(Swarm swarm) {
      swarm.comms().onMessage(message -> got.add(message.body().as(Integer.class)));
    }
  }

  static class Slow {
    final List<Integer> watched = new CopyOnWriteArrayList<>();
    final List<Integer> published = new CopyOnWriteArrayList<>();

    @EventListener
    void watch(SwarmEvent.MessageReceived message) {
      LockSupport.parkNanos(50_000_000);
      watched.add(message.body().as(Integer.class));
    }

    @TopicListener("orders")
    void take(Integer order) {
      LockSupport.parkNanos(50_000_000);
      published.add(order);
    }
  }

  @Test
  @Tag("full")
  void aBeanThatAwaitsAnOrderIsToldTheCure(@TempDir Path data) {
    contexts.start(
        "a",
        beans ->
            beans.registerBean(
                String.class,
                () -> {
                  Swarm swarm = beans.getBean(Swarm.class);
                  swarm.comms().onMessage(message -> {});
                  swarm
                      .outbox()
                      .send(SELF, Value.NULL, Duration.ofDays(1))
                      .toCompletableFuture()
                      .join();
                  return warnings.await("wait in an ApplicationRunner");
                }),
        "starling.data-directory=" + data);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aLongDrainAsksNoHolderToFinish(boolean stays) {
    var context =
        contexts.start(
            "a",
            beans -> beans.register(stays ? ShutdownTest.Pool.class : Slow.class),
            "starling.leave-timeout=20s");
    Swarm swarm = context.getBean(Swarm.class);
    Lease lease = swarm.lock("open").acquireAsync(Duration.ofMinutes(1)).join();
    CompletableFuture<Boolean> askedInDrain = new CompletableFuture<>();
    MessageLifecycle messages = context.getBean(MessageLifecycle.class);
    SwarmLifecycle node = context.getBean(SwarmLifecycle.class);
    lease.onLost(why -> {
      askedInDrain.complete(!messages.isRunning() && node.isRunning());
      lease.close();
    });
    CompletableFuture<Void> begun = new CompletableFuture<>();
    swarm
        .comms()
        .onMessage(message -> {
          begun.complete(null);
          askedInDrain.join();
        });
    swarm.comms().send(SELF, Value.NULL, Priority.HIGH);
    begun.join();
    context.close();
    assertFalse(askedInDrain.join());
  }

  @Test
  @Tag("full")
  void aHolderThatBlocksAHandlerIsAskedToFinish() {
    var context = contexts.start("a", "starling.leave-timeout=20s");
    Swarm swarm = context.getBean(Swarm.class);
    Lease lease = swarm.lock("stock").acquireAsync(Duration.ofMinutes(1)).join();
    lease.onLost(why -> lease.close());
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    swarm
        .comms()
        .onMessage(message -> {
          begun.complete(null);
          swarm.lock("stock").acquireAsync(Duration.ofMinutes(1)).join().close();
          done.complete(null);
        });
    swarm.comms().send(SELF, Value.NULL, Priority.HIGH);
    begun.join();
    context.close();
    assertTrue(done.isDone());
  }

  @Test
  void aBacklogWaitsForAllBeans(@TempDir Path data) {
    var context =
        contexts.start(
            "a",
            beans -> {
              beans.registerBean("first", First.class);
              beans.register(Second.class);
            },
            "starling.data-directory=" + data);
    await("all are delivered", () -> context.getBean(Swarm.class).outbox().pending().isEmpty());
    assertEquals(ALL, context.getBean(Second.class).got);
  }

  @Test
  void anOrderThatAConstructorAwaitsReachesLaterBeansAndIsConfirmedAfterTheStart() {
    Swarm base = contexts.start("b").getBean(Swarm.class);
    List<CompletableFuture<SendOutcome>> sent = new CopyOnWriteArrayList<>();
    var context =
        contexts.start(
            "a",
            beans -> {
              beans.registerBean(
                  "first",
                  String.class,
                  () -> {
                    CountDownLatch order = new CountDownLatch(1);
                    beans.getBean(Swarm.class).comms().onMessage(message -> order.countDown());
                    base.connect(SELF).toCompletableFuture().join();
                    Dispatch dispatch = base.comms().send(SELF, Value.of(7), Priority.CRITICAL);
                    sent.add(dispatch.completion().toCompletableFuture());
                    await("the order arrives", () -> order.getCount() == 0);
                    return "first";
                  });
              beans.register(Second.class);
            });

    assertEquals(SendOutcome.DELIVERED, sent.get(0).join());
    assertEquals(List.of(7), context.getBean(Second.class).got);
  }

  @ParameterizedTest
  @ValueSource(strings = {"before-tasks", "after-tasks", "after-beans"})
  void listenersFinishWhatCountsAsDelivered(String moment) {
    var context =
        contexts.start(
            "a",
            beans -> beans.register(Slow.class, ShutdownTest.Pool.class),
            "starling.shutdown=" + moment);
    Swarm swarm = context.getBean(Swarm.class);
    Slow slow = context.getBean(Slow.class);
    swarm.comms().onMessage(message -> {});
    for (int i : ALL) {
      swarm
          .comms()
          .send(SELF, Value.of(i), Priority.CRITICAL)
          .completion()
          .toCompletableFuture()
          .join();
      swarm
          .topic("orders", Integer.class)
          .publish(i, Priority.CRITICAL)
          .toCompletableFuture()
          .join();
    }
    context.close();
    assertEquals(ALL, slow.published);
    assertEquals(ALL, slow.watched);
    assertTrue(warnings.await("Slow.watch").contains("onMessage"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"after-tasks", "after-beans"})
  void aNodeThatStaysForTasksIsNotListed(String moment) {
    var context =
        contexts.start(
            "a",
            beans -> beans.register(ShutdownTest.Pool.class),
            "starling.tags.role=worker",
            "starling.shutdown=" + moment);
    Swarm swarm = context.getBean(Swarm.class);
    Swarm other = contexts.start("b").getBean(Swarm.class);
    other.connect(SELF).toCompletableFuture().join();
    ShutdownTest.Pool pool = context.getBean(ShutdownTest.Pool.class);
    var listed =
        pool.submitCompletable(() -> {
          pool.awaited.join();
          swarm.setTag("load", "0");
          return Stream.of(swarm, other)
              .map(node -> !node.monitor().withTags(any -> true).isEmpty())
              .toList();
        });
    context.close();
    assertEquals(List.of(false, false), listed.join());
  }
}
