package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Giving up a composed stage withdraws the call that its function has made. */
class WriteFutureTest {
  private final AtomicInteger withdrawals = new AtomicInteger();
  private final WriteFuture<Integer> first = new WriteFuture<>(Runnable::run, () -> {});
  private final WriteFuture<Integer> inner =
      new WriteFuture<>(Runnable::run, withdrawals::incrementAndGet);

  private CompletableFuture<Integer> compose(String how) {
    return switch (how) {
      case "plain" -> first.thenCompose(_ -> inner);
      case "async" -> first.thenComposeAsync(_ -> inner, Runnable::run);
      case "copies" -> first.toCompletableFuture().thenCompose(_ -> inner.toCompletableFuture());
      case "chain" -> first.thenCompose(_ -> inner.thenApply(it -> it)).thenApply(it -> it);
      case "nested" -> first.thenCompose(_ -> first.thenCompose(_ -> inner));
      default -> first.thenApply(it -> 1 / it).exceptionallyCompose(_ -> inner);
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "async", "copies", "chain", "nested", "after a failure"})
  void aTimeoutWithdrawsTheInnerCall(String how) {
    CompletableFuture<Integer> composed = compose(how);
    first.succeed(0);
    assertEquals(0, withdrawals.get());
    composed.toCompletableFuture().completeExceptionally(new TimeoutException());
    assertEquals(1, withdrawals.get());
  }

  @Test
  void anInnerCallThatBeginsTooLateIsWithdrawnAtOnce() {
    compose("chain").cancel(false);
    first.succeed(0);
    assertEquals(1, withdrawals.get());
  }

  @Test
  void anInnerCallStaysWhileAnotherStageWantsIt() {
    first.succeed(0);
    CompletableFuture<Integer> other = compose("plain");
    compose("plain").cancel(false);
    assertEquals(0, withdrawals.get());
    inner.succeed(7);
    assertEquals(7, other.join());
  }
}
