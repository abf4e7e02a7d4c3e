package dev.starling.bucket4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import io.github.bucket4j.TimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AsyncCallsTest {
  private final AsyncCalls calls = new AsyncCalls();

  private <T> CompletableFuture<T> submit(String key, Supplier<T> call) {
    return calls.submit(key, Deadline.after(Duration.ofMinutes(5).toNanos()), call);
  }

  private static Throwable failureOf(CompletableFuture<?> call) {
    return assertThrows(CompletionException.class, call::join).getCause();
  }

  @Test
  void aStalledKeyKeepsItsOrderAndDelaysNoOther() {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    List<Integer> order = new ArrayList<>();
    CompletableFuture<Boolean> last = submit("stalled", gate::join);
    for (int i = 0; i < 200; i++) {
      int number = i;
      last = submit("stalled", () -> gate.join() && order.add(number));
    }
    assertEquals(1, submit("other", () -> 1).join());
    gate.complete(true);
    last.join();
    assertEquals(IntStream.range(0, 200).boxed().toList(), order);
  }

  @Test
  void refusesCallsBeyondItsLimitUntilOthersEnd() {
    for (int round = 0; round < 2; round++) {
      CompletableFuture<Boolean> gate = new CompletableFuture<>();
      List<CompletableFuture<Boolean>> waiting =
          IntStream.range(0, 10_000).mapToObj(i -> submit("key" + i % 100, gate::join)).toList();
      Throwable refused = failureOf(submit("other", () -> 1));
      assertEquals(
          LockException.Reason.FULL, assertInstanceOf(LockException.class, refused).reason());
      gate.complete(true);
      waiting.forEach(CompletableFuture::join);
    }
  }

  @Test
  void aCallFailsAtItsTimeoutWhateverItWaitsFor() {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    CompletableFuture<Boolean> call = calls.submit("key", Deadline.after(1_000_000), gate::join);
    assertInstanceOf(TimeoutException.class, failureOf(call));
    gate.complete(true);
    assertEquals(1, submit("key", () -> 1).join());
  }

  /** Under overload, each call that gets its turn is about to give up. */
  @Test
  void aCallThatGetsItsTurnLateMayFinish() {
    long timeoutNanos = Duration.ofSeconds(1).toNanos();
    CompletableFuture<Boolean> earlier = new CompletableFuture<>();
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    var unused = submit("key", earlier::join);
    Deadline deadline = Deadline.after(timeoutNanos);
    CompletableFuture<Boolean> late = calls.submit("key", deadline, gate::join);
    CompletableFuture<Boolean> behind = calls.submit("key", deadline, () -> true);

    earlier.completeOnTimeout(true, timeoutNanos / 2, TimeUnit.NANOSECONDS).join();
    assertInstanceOf(TimeoutException.class, failureOf(behind));
    assertTrue(gate.completeOnTimeout(true, 50, TimeUnit.MILLISECONDS).join());
    assertTrue(late.join());
  }

  @Test
  void aFailureReachesOnlyItsCaller() {
    IllegalStateException failure = new IllegalStateException("planted");
    CompletableFuture<Integer> failed =
        submit(
            "key",
            () -> {
              throw failure;
            });
    assertEquals(1, submit("key", () -> 1).join());
    assertSame(failure, failureOf(failed));
  }

  @Test
  void aStageMayWaitForTheNextCallOfItsKey() {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    CompletableFuture<Integer> both =
        submit("key", gate::join).thenApply(first -> submit("key", () -> 2).join());
    gate.complete(true);
    assertEquals(2, both.join());
  }
}
