package dev.starling.swarm;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The threads that run the functions of stages and of asynchronous atomic calls. */
@Timeout(25) // Less than the wait of a call, which would end a stall.
class CallbackThreadsTest {
  private static final int CALLBACKS = 100;
  private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

  private final ClassLoader application =
      new URLClassLoader(new URL[0], getClass().getClassLoader());
  private final Swarm node = startWith(application);
  private final SharedMap<String, Integer> map = node.map("m", String.class, Integer.class);

  private static Swarm startWith(ClassLoader loader) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return builder().start();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private static SwarmBuilder builder() {
    return Swarm.builder()
        .name("a@127.0.0.1")
        .cookie("callbacks")
        .epmdPort(Ports.free())
        .quorum(Quorum.ONE)
        .discoveryGrace(ofMillis(1));
  }

  @AfterEach
  void close() {
    node.close();
  }

  private void waitForFurtherCall(String how, String key) {
    CompletionStage<Integer> further = map.async().getLatest(key).thenApply(old -> 2);
    switch (how) {
      case "join" -> further.toCompletableFuture().join();
      case "allOf" -> CompletableFuture.allOf(further.toCompletableFuture()).join();
      default -> map.getLatest(key);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"join", "allOf", "blocking call"})
  void callbacksThatWaitForAFurtherStageDoNotKeepItFromRunning(String how) throws Exception {
    CountDownLatch begun = new CountDownLatch(64);
    Semaphore go = new Semaphore(0);
    List<CompletableFuture<Integer>> calls = new ArrayList<>();
    for (int i = 0; i < CALLBACKS; i++) {
      String key = "further" + i;
      Function<Optional<Integer>, Integer> waiting =
          old -> {
            begun.countDown();
            go.acquireUninterruptibly();
            waitForFurtherCall(how, key);
            return 1;
          };
      calls.add(map.async().update("k" + i, waiting).toCompletableFuture());
    }
    begun.await();
    go.release(CALLBACKS);
    for (CompletableFuture<Integer> call : calls) {
      assertEquals(1, call.get());
    }
  }

  @Test
  void aBlockingCallDoesNotMakeALaterWaitCountAgain() throws Exception {
    CountDownLatch called = new CountDownLatch(CALLBACKS);
    CompletableFuture<Integer> gate = new CompletableFuture<>();
    CompletionStage<Integer> further = map.async().update("gate", old -> gate.join());
    for (int i = 0; i < CALLBACKS; i++) {
      String key = "k" + i;
      Runnable waiting =
          () -> {
            CompletableFuture<Integer> copy = further.toCompletableFuture();
            map.update(key, old -> 1);
            called.countDown();
            CompletableFuture.allOf(copy).join();
          };
      var _ = further.runAfterEither(CompletableFuture.completedStage(1), waiting);
    }
    try {
      assertTrue(called.await(10, TimeUnit.SECONDS));
    } finally {
      gate.complete(1);
    }
  }

  @Test
  void aCallTimesOutWhileAllThreadsAreBusy() throws Exception {
    Semaphore go = new Semaphore(0);
    ExecutorService busy = Executors.newSingleThreadExecutor();
    busy.execute(go::acquireUninterruptibly);
    Swarm blocked = builder().listenerExecutor(busy).start();
    SharedMap<String, Integer> map = blocked.map("m", String.class, Integer.class);
    try {
      CompletableFuture<Integer> late =
          map.async(ofMillis(50)).update("n", old -> 1).thenApply(it -> it).toCompletableFuture();
      assertInstanceOf(
          LockException.class, assertThrows(CompletionException.class, late::join).getCause());
      CompletableFuture<Integer> limited =
          map.async()
              .update("n", old -> 1)
              .toCompletableFuture()
              .orTimeout(50, TimeUnit.MILLISECONDS);
      assertInstanceOf(
          TimeoutException.class,
          assertThrows(CompletionException.class, limited::join).getCause());
      // The timer withdraws the call after it has woken this thread. This read waits for that.
      assertEquals(Optional.empty(), map.getLatest("n"));
      go.release();
      busy.submit(() -> {}).get();
      assertEquals(Optional.empty(), map.getLatest("n"));
    } finally {
      go.release();
      blocked.close();
      busy.close();
    }
  }

  @Test
  void threadsHaveTheLoaderOfTheStartAndInheritNothingFromARequest() throws Exception {
    int threads = 8;
    CountDownLatch begun = new CountDownLatch(threads);
    Semaphore go = new Semaphore(0);
    Set<List<Object>> seen = ConcurrentHashMap.newKeySet();
    Runnable callback =
        () -> {
          seen.add(
              List.of(Thread.currentThread().getContextClassLoader(), String.valueOf(USER.get())));
          begun.countDown();
          go.acquireUninterruptibly();
        };
    Thread.ofVirtual()
        .start(() -> {
          USER.set("ada");
          for (int i = 0; i < threads; i++) {
            // With two sources, a function goes to the pool even if both are complete.
            var _ =
                map.async().take("n").runAfterEither(CompletableFuture.completedStage(1), callback);
          }
        });
    begun.await();
    go.release(threads);
    assertEquals(Set.of(List.of(application, "null")), seen);
  }

  @ParameterizedTest
  @ValueSource(strings = {"call", "lock", "update"})
  void exposedFunctionsThatWaitForTheNodeLeaveRoomForTheOneThatEndsTheirWait(String awaited)
      throws Exception {
    CompletableFuture<Value> end = new CompletableFuture<>();
    CountDownLatch begun = new CountDownLatch(CALLBACKS);
    Lease held = node.lock("l").acquire(ofSeconds(10));
    node.expose("t", "pending", (_, _) -> end);
    node.expose(
        "t",
        "wait",
        (_, _) -> {
          begun.countDown();
          switch (awaited) {
            case "call" -> call("pending").join();
            case "lock" -> {
              var lock = node.lock("l").asLock();
              lock.lock();
              try {
                end.join();
              } finally {
                lock.unlock();
              }
            }
            default -> map.update("k", _ -> end.thenApply(_ -> 1).join());
          }
          return end;
        });
    node.expose(
        "t",
        "end",
        (_, _) -> {
          end.complete(Value.NULL);
          held.close();
          return end;
        });
    List<CompletableFuture<Value>> calls = new ArrayList<>();
    for (int i = 0; i < CALLBACKS; i++) {
      calls.add(call("wait"));
    }

    try {
      assertTrue(begun.await(10, TimeUnit.SECONDS), begun.getCount() + " have not begun");
      call("end").get();
      calls.forEach(call -> assertEquals(Value.NULL, call.join()));
    } finally {
      end.complete(Value.NULL);
      held.close();
    }
  }

  private CompletableFuture<Value> call(String function) {
    return node.call(node.self().name(), "t", function, List.of(), ofSeconds(20))
        .toCompletableFuture();
  }
}
