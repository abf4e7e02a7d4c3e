package dev.starling.swarm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.support.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@link SharedMap#update} on real nodes and threads. */
@Tag("slow")
@Timeout(120)
class UpdateTest {

  private final int epmdPort = Ports.free();
  private final List<Swarm> nodes = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void close() {
    threads.shutdownNow();
    nodes.forEach(Swarm::close);
  }

  private SwarmBuilder builder(String name) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("update")
        .epmdPort(epmdPort)
        .quorum(Quorum.ONE)
        .discoveryGrace(ofMillis(1));
  }

  private Swarm start(SwarmBuilder builder) {
    Swarm node = builder.start();
    nodes.add(node);
    return node;
  }

  private static Integer plusOne(Optional<Integer> old) {
    return old.orElse(0) + 1;
  }

  private static SharedMap<String, Integer> map(Swarm node) {
    return node.map("m", String.class, Integer.class);
  }

  /** Begins an update whose function waits for the value of the result. */
  private CompletableFuture<Integer> hold(Swarm node) {
    CompletableFuture<Integer> held = new CompletableFuture<>();
    CompletableFuture<Integer> result = new CompletableFuture<>();
    threads.execute(() ->
        map(node)
            .update(
                "n",
                old -> {
                  held.complete(0);
                  return result.join();
                }));
    held.join();
    return result;
  }

  private static void awaitWaiter(Thread thread) {
    Await.until(
        "a thread waits",
        () ->
            thread.getState() == Thread.State.WAITING
                && Stream.of(thread.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().endsWith(".WaitingThread")));
  }

  private void assertEachNumberIsDrawnOnce(ExecutorService executor, int callers, int each)
      throws Exception {
    Set<Integer> drawn = ConcurrentHashMap.newKeySet();
    List<Callable<Boolean>> work = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      SharedMap<String, Integer> map = map(nodes.get(i % nodes.size()));
      work.add(() -> {
        for (int n = 0; n < each; n++) {
          drawn.add(map.update("n", ofSeconds(100), UpdateTest::plusOne));
        }
        return true;
      });
    }
    for (Future<Boolean> done : executor.invokeAll(work)) {
      done.get();
    }
    assertEquals(callers * each, drawn.size());
    assertEquals(callers * each, Collections.max(drawn));
  }

  @Test
  void threadsOfThreeVotersDrawEachNumberOnce() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      Swarm node = start(builder(name).quorum(Quorum.majorityOf(3)));
      for (Swarm other : nodes.subList(0, nodes.size() - 1)) {
        other.connect(node.self().name()).toCompletableFuture().join();
      }
    }
    assertEachNumberIsDrawnOnce(threads, 9, 20);
  }

  @Test
  void virtualThreadsDrawEachNumberOnce() throws Exception {
    start(builder("a"));
    ExecutorService virtual = Executors.newVirtualThreadPerTaskExecutor();
    assertEachNumberIsDrawnOnce(virtual, 2_000, 1);
    virtual.shutdown();
  }

  @Test
  void aListenerUpdatesAlsoIfItHasTheOnlyThread() throws Exception {
    ExecutorService single = Executors.newSingleThreadExecutor();
    Swarm node = start(builder("a").listenerExecutor(single));
    SharedSet<Integer> orders = node.set("orders", Integer.class);
    CountDownLatch counted = new CountDownLatch(20);
    var unused =
        orders.watch(order -> {
          map(node).withAck(Ack.ALL).update("n", UpdateTest::plusOne);
          counted.countDown();
        });
    for (int i = 0; i < 20; i++) {
      orders.add(i);
    }
    counted.await();
    assertEquals(Optional.of(20), map(node).get("n"));
    node.close();
    single.shutdown();
  }

  @Test
  void anInterruptEndsTheWaitForTheKeyAndStaysSet() throws Exception {
    Swarm node = start(builder("a"));
    CompletableFuture<Integer> holder = hold(node);
    Thread waiter = Thread.currentThread();
    Future<?> interrupter =
        threads.submit(() -> {
          awaitWaiter(waiter);
          waiter.interrupt();
          return true;
        });
    LockException e = assertThrows(LockException.class, () -> map(node).update("n", old -> 100));
    assertEquals("cannot update maps/m/n: this thread is interrupted", e.getMessage());
    e = assertThrows(LockException.class, () -> map(node).update("n", old -> 100));
    assertEquals(LockException.Reason.TAKEN, e.reason());
    assertTrue(Thread.interrupted());
    interrupter.get();
    holder.complete(1);
    assertEquals(2, map(node).update("n", ofSeconds(5), UpdateTest::plusOne));
  }

  @Test
  void anInterruptAfterTheGrantLeavesNoDoubt() {
    Swarm node = start(builder("a"));
    assertEquals(
        1,
        map(node)
            .update(
                "n",
                old -> {
                  Thread.currentThread().interrupt();
                  return 1;
                }));
    assertTrue(Thread.interrupted());
    assertEquals(2, map(node).update("n", Duration.ZERO, UpdateTest::plusOne));
  }

  @Test
  void aNodeThatLeavesFinishesTheCallsThatItHasAccepted(@TempDir Path directory) throws Exception {
    Swarm node = start(builder("a").dataDirectory(directory));
    CompletableFuture<Integer> holder = hold(node);
    List<CompletableFuture<Integer>> waiters =
        Stream.generate(
                () -> map(node).async().update("n", UpdateTest::plusOne).toCompletableFuture())
            .limit(300)
            .toList();
    Future<?> stop = threads.submit(node::close);
    Await.until("the node leaves", () -> node.readiness().equals(Lifecycle.LEAVING));
    assertEquals(Optional.empty(), map(node).putIfAbsent("other", 1));
    holder.complete(1);
    stop.get();

    assertEquals(301, waiters.getLast().getNow(0));
    assertThrows(SwarmException.class, () -> map(node).update("n", old -> 100));
    assertEquals(
        302, map(start(builder("a").dataDirectory(directory))).update("n", UpdateTest::plusOne));
  }

  @Test
  void aFunctionThatOutlastsItsNodeWritesNothing(@TempDir Path directory) {
    Swarm node = start(builder("a").dataDirectory(directory).leaveTimeout(ofSeconds(1)));
    assertThrows(
        LockException.class,
        () ->
            map(node)
                .update(
                    "n",
                    old -> {
                      node.close();
                      return 100;
                    }));
    assertEquals(
        1, map(start(builder("a").dataDirectory(directory))).update("n", UpdateTest::plusOne));
  }
}
