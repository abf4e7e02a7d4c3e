package dev.starling.swarm;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node confirms while it stops is what its program has done. */
@Tag("full")
class StoppingTest {
  private static final String TRUCK = "truck@127.0.0.1";

  private final int epmdPort = Ports.free();
  private final List<Integer> done = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private final Swarm base;
  private Swarm truck;

  StoppingTest(@TempDir Path data) {
    base =
        builder("base@127.0.0.1").dataDirectory(data).leaveTimeout(Duration.ofSeconds(1)).start();
    truck = startTruck(Duration.ofMinutes(4));
  }

  private SwarmBuilder builder(String name) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(name)
        .cookie("stopping")
        .epmdPort(epmdPort)
        .discoveryGrace(Duration.ofMillis(1));
  }

  private Swarm startTruck(Duration leaveTimeout) {
    Swarm started = builder(TRUCK).tag("role", "worker").leaveTimeout(leaveTimeout).start();
    started.connect(base.self().name()).toCompletableFuture().join();
    until(() -> !base.monitor().tags(TRUCK).isEmpty());
    return started;
  }

  @AfterEach
  void closeAll() {
    release.complete(null);
    truck.close();
    base.close();
  }

  private static void until(BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - startNanos < SECONDS.toNanos(50));
      LockSupport.parkNanos(2_000_000);
    }
  }

  private List<String> store(int count) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            base.outbox().send(TRUCK, Value.of(i), Duration.ofDays(1)).toCompletableFuture().join())
        .toList();
  }

  private CompletableFuture<SendOutcome> send(int number) {
    return base.comms()
        .send(TRUCK, Value.of(number), Priority.CRITICAL)
        .completion()
        .toCompletableFuture();
  }

  /** Goes on only once the base has seen the stop, and then takes a lock and writes. */
  private void work(int number) {
    begun.complete(null);
    until(() -> base.monitor().tags(TRUCK).isEmpty());
    var lock = truck.lock("route").asLock();
    lock.lock();
    try {
      truck.counter("stops").add(1).toCompletableFuture().join();
    } finally {
      lock.unlock();
    }
    done.add(number);
  }

  /** A later write to the disk follows all outcomes that have arrived. */
  private void assertPending(List<String> ids) {
    String later = store(1).get(0);
    assertEquals(
        ids,
        base.outbox().pending().stream()
            .map(OutboxMessage::id)
            .filter(id -> !id.equals(later))
            .toList());
  }

  @Test
  void theRunningStoredMessageFinishesAndTheOthersStayPending() {
    List<String> ids = store(5);
    truck.comms().onMessage(message -> work(message.body().as(Integer.class)));
    begun.join();
    truck.close();
    assertEquals(List.of(0), done);
    assertPending(ids.subList(1, 5));
  }

  @Test
  void freshMessagesAreFinishedAndConfirmed() throws Exception {
    CountDownLatch arrived = new CountDownLatch(3);
    truck.subscribe(event -> {
      if (event instanceof SwarmEvent.MessageReceived) {
        arrived.countDown();
      }
    });
    truck.comms().onMessage(message -> work(message.body().as(Integer.class)));
    var sent = List.of(send(0), send(1), send(2));
    assertTrue(arrived.await(50, SECONDS));
    assertTrue(truck.leave().isComplete());
    assertEquals(List.of(0, 1, 2), done);
    sent.forEach(each -> assertEquals(SendOutcome.DELIVERED, each.join()));
    assertEquals(3, base.counter("stops").value());
  }

  @Test
  void subscribersFinishWhatTheirPublisherCountsAsDelivered() {
    truck.topic("orders", Integer.class).subscribe(this::work, missed -> {});
    for (int i = 0; i < 3; i++) {
      base.topic("orders", Integer.class)
          .publish(i, Priority.CRITICAL)
          .toCompletableFuture()
          .join();
    }
    truck.close();
    assertEquals(List.of(0, 1, 2), done);
  }

  @Test
  void aSubscriberThatIsBehindTakesNoMore() {
    truck
        .topic("orders", Integer.class)
        .subscribe(
            number -> {
              until(() -> base.topics().isEmpty());
              work(number);
            },
            missed -> {});
    base.topic("orders", Integer.class).publish(1, Priority.CRITICAL).toCompletableFuture().join();
    base.topic("orders", Integer.class).publish(2, Priority.CRITICAL).toCompletableFuture().join();
    truck.close();
    assertEquals(List.of(1, 2), done);
  }

  @Test
  void aRunningFunctionAnswers() {
    truck.expose(
        "route",
        "add",
        (caller, arguments) -> {
          work(1);
          return CompletableFuture.completedFuture(Value.of(7));
        });
    var answer = base.call(TRUCK, "route", "add", List.of(), Duration.ofMinutes(1));
    begun.join();
    truck.close();
    assertEquals(Value.of(7), answer.toCompletableFuture().join());
  }

  @Test
  void aHandlerThatFailsDuringTheStopConfirmsNothing() {
    List<String> ids = store(2);
    truck
        .comms()
        .onMessage(message -> {
          begun.complete(null);
          until(() -> base.monitor().tags(TRUCK).isEmpty());
          throw new IllegalStateException("the pool of the database is closed");
        });
    begun.join();
    truck.close();
    assertPending(ids);
  }

  @Test
  void aHandlerCanCloseItsNodeWithoutWaitingForItself() throws Exception {
    List<String> ids = store(3);
    CompletableFuture<Handover> left = new CompletableFuture<>();
    truck
        .comms()
        .onMessage(message -> {
          if (message.body().as(Integer.class) == 1) {
            left.complete(truck.leave());
          }
        });
    assertTrue(left.get(29, SECONDS).isComplete());
    assertPending(ids.subList(1, 3));
  }

  @Test
  void aStuckHandlerDoesNotKeepTheDataFromBeingHandedOver() {
    truck.close();
    truck = startTruck(Duration.ofSeconds(8));
    List<String> ids = store(1);
    truck
        .comms()
        .onMessage(message -> {
          begun.complete(null);
          release.join();
        });
    begun.join();
    truck.counter("stops").add(1).toCompletableFuture().join();
    assertTrue(truck.leave().isComplete());
    assertPending(ids);
  }

  /** If the wait began after the drain, the lease would run out first. */
  @Test
  void theWaitsForABacklogAndForALeaseDoNotAddUp() {
    truck.close();
    truck = startTruck(Duration.ofSeconds(24));
    Lease lease =
        truck
            .lock("open")
            .atMost(Duration.ofSeconds(12))
            .acquireAsync(Duration.ofMinutes(1))
            .join();
    truck
        .comms()
        .onMessage(message -> {
          begun.complete(null);
          release.join();
        });
    var unused = send(0);
    begun.join();
    CompletableFuture<String> lost = new CompletableFuture<>();
    lease.onLost(lost::complete);
    truck.close();
    assertEquals("its node has ended", lost.join());
  }

  @Test
  void aHandledMessageIsConfirmedWhileTheNextHandlerBlocks() throws Exception {
    var first = send(0);
    var second = send(1);
    truck.subscribe(event -> {
      if (event instanceof SwarmEvent.MessageReceived message
          && message.body().equals(Value.of(2))) {
        begun.complete(null);
      }
    });
    var unused = send(2);
    begun.join();
    truck
        .comms()
        .onMessage(message -> {
          if (message.body().as(Integer.class) == 1) {
            release.join();
          }
        });
    assertEquals(SendOutcome.DELIVERED, first.get(50, SECONDS));
    assertFalse(second.isDone());
  }
}
