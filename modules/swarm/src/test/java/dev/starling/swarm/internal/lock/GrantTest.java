package dev.starling.swarm.internal.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Lease;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lease is withdrawn exactly if no function of the program has begun with it, or ever will. */
class GrantTest {
  private static final Lease LEASE =
      (Lease)
          Proxy.newProxyInstance(
              Lease.class.getClassLoader(),
              new Class<?>[] {Lease.class},
              (self, method, with) ->
                  method.getName().equals("equals") ? with[0] instanceof Lease : "lease");

  private final Queue<Runnable> callbacks = new ArrayDeque<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger withdrawals = new AtomicInteger();
  private Grant grant = request(callbacks::add);

  private Grant request(Executor executor) {
    calls.set(0);
    withdrawals.set(0);
    return new Grant(executor, LEASE, withdrawals::incrementAndGet);
  }

  private void runCallbacks() {
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }
  }

  private void assertOutcome(int expectedCalls, int expectedWithdrawals) {
    runCallbacks();
    assertEquals(
        List.of(expectedCalls, expectedWithdrawals), List.of(calls.get(), withdrawals.get()));
  }

  private void use(Object lease) {
    calls.incrementAndGet();
  }

  /** All methods whose function can follow a grant, also those that a later JDK adds. */
  static Stream<Method> forms() {
    return Arrays.stream(CompletionStage.class.getMethods())
        .filter(method ->
            method.getParameterCount() > 0 && !method.getName().startsWith("exceptionally"));
  }

  static Stream<UnaryOperator<CompletableFuture<Lease>>> relays() {
    return Stream.of(
        stage -> stage,
        CompletableFuture::copy,
        CompletableFuture::toCompletableFuture,
        stage -> stage.minimalCompletionStage().toCompletableFuture().toCompletableFuture(),
        stage -> stage.exceptionally(failure -> LEASE).exceptionallyCompose(failure -> stage));
  }

  /** Attaches a function that counts its calls, unless they report a failure. */
  private CompletableFuture<?> attach(Method form, CompletableFuture<Lease> stage)
      throws ReflectiveOperationException {
    Object[] arguments = new Object[form.getParameterCount()];
    for (int i = 0; i < arguments.length; i++) {
      Class<?> type = form.getParameterTypes()[i];
      if (type == Executor.class) {
        arguments[i] = (Executor) callbacks::add;
      } else if (type == CompletionStage.class) {
        arguments[i] =
            form.getName().contains("Either")
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture("other");
      } else {
        arguments[i] =
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (self, method, with) -> {
                  calls.addAndGet(with == null || with[0] != null ? 1 : 0);
                  return CompletableFuture.completedFuture("done");
                });
      }
    }
    return (CompletableFuture<?>) form.invoke(stage, arguments);
  }

  @ParameterizedTest
  @MethodSource("forms")
  void aTimeoutAtTheEndOfAChainWithdrawsTheRequest(Method form) throws Exception {
    for (UnaryOperator<CompletableFuture<Lease>> relay : relays().toList()) {
      grant = request(callbacks::add);
      attach(form, relay.apply(grant.future))
          .thenApply(done -> done)
          .toCompletableFuture()
          .thenRunAsync(() -> {})
          .completeExceptionally(new TimeoutException());
      assertTrue(grant.future.isCancelled());
      grant.answer(null);
      assertEquals(List.of(0, 1), List.of(calls.get(), withdrawals.get()));
      callbacks.clear();
    }
  }

  @ParameterizedTest
  @MethodSource("forms")
  void aFunctionThatHasBegunKeepsTheLease(Method form) throws Exception {
    for (UnaryOperator<CompletableFuture<Lease>> relay : relays().toList()) {
      for (boolean grantedFirst : List.of(false, true)) {
        grant = request(Runnable::run);
        if (grantedFirst) {
          grant.answer(null);
        }
        CompletableFuture<?> stage = attach(form, relay.apply(grant.future));
        CompletableFuture<?> end = stage.thenCompose(done -> new CompletableFuture<>());
        grant.answer(null);
        runCallbacks();
        stage.join();
        end.cancel(false);
        assertOutcome(1, 0);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("forms")
  void aFunctionThatStillWaitsForAThreadDoesNotBegin(Method form) throws Exception {
    if (form.getName().endsWith("Async")
        && !List.of(form.getParameterTypes()).contains(Executor.class)) {
      // The common pool cannot be held back, so the function either begins or the lease goes.
      CompletableFuture<?> stage = attach(form, grant.future);
      CompletableFuture<?> end = stage.thenCompose(done -> new CompletableFuture<>());
      grant.answer(null);
      end.cancel(false);
      CompletableFuture.allOf(stage).exceptionally(failure -> null).join();
      assertEquals(1, calls.get() + withdrawals.get());
      return;
    }
    CompletableFuture<?> end = attach(form, grant.future.copy()).thenRun(() -> {});
    grant.answer(null);
    end.cancel(false);
    assertOutcome(0, 1);
  }

  @Test
  void aTimeLimitIsNoUseOfTheLease() {
    CompletableFuture<Lease> limited =
        grant.future.orTimeout(1, TimeUnit.HOURS).completeOnTimeout(null, 1, TimeUnit.HOURS);
    CompletableFuture<?> end = limited.thenAccept(this::use);
    grant.answer(null);
    end.cancel(false);
    assertOutcome(0, 1);

    grant = request(callbacks::add);
    grant.future.orTimeout(1, TimeUnit.HOURS).thenAccept(this::use).cancel(false);
    assertOutcome(0, 1);
  }

  @Test
  void aTimeLimitEndsTheRequest() {
    CompletableFuture<Lease> limited = grant.future.orTimeout(1, TimeUnit.MILLISECONDS);
    assertInstanceOf(
        TimeoutException.class, assertThrows(ExecutionException.class, limited::get).getCause());
    assertNull(
        request(callbacks::add).future.completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).join());
  }

  @Test
  void anotherBranchKeepsTheRequest() {
    CompletableFuture<Lease> middle = grant.future.thenApply(lease -> lease);
    var unused = middle.thenAccept(this::use);
    middle.thenAccept(this::use).cancel(false);
    grant.answer(null);
    assertOutcome(1, 0);
  }

  @Test
  void aStageThatEndsWithoutItsFunctionGivesUp() {
    CompletableFuture<String> other = new CompletableFuture<>();
    var unused = grant.future.thenAcceptBoth(other, (lease, text) -> use(lease));
    grant.answer(null);
    other.completeExceptionally(new IllegalStateException());
    assertOutcome(0, 1);

    grant = request(callbacks::add);
    unused =
        grant.future.acceptEither(
            CompletableFuture.failedFuture(new TimeoutException()), this::use);
    assertOutcome(0, 1);

    grant =
        request(task -> {
          throw new RejectedExecutionException();
        });
    unused = grant.future.thenAccept(this::use);
    grant.answer(null);
    assertOutcome(0, 1);
  }

  @Test
  void aFallbackAfterATimeoutRunsAndKeepsNothing() {
    CompletableFuture<Boolean> work = grant.future.thenApply(lease -> true);
    CompletableFuture<Boolean> end = work.handle((done, failure) -> failure == null);
    work.completeExceptionally(new TimeoutException());
    assertOutcome(0, 1);
    assertFalse(end.join());
  }

  @Test
  void aGrantBetweenATimedOutGetAndTheCancellationIsWithdrawn() {
    assertThrows(TimeoutException.class, () -> grant.future.get(0, TimeUnit.SECONDS));
    grant.answer(null);
    assertTrue(grant.future.cancel(false));
    assertOutcome(0, 1);
  }

  @Test
  void theWinnerOfAnyOfSurvivesTheCancellationOfAll() {
    CompletableFuture<Object> any =
        CompletableFuture.anyOf(grant.future, new CompletableFuture<>());
    CompletableFuture<?> log = grant.future.thenAccept(this::use);
    grant.answer(null);
    log.cancel(false);
    assertFalse(grant.future.cancel(false));
    assertSame(LEASE, any.join());
    assertOutcome(0, 0);
  }

  @Test
  void aThreadThatWaitsForACopyNeedsNoCallback() throws Exception {
    CompletableFuture<Lease> copy = grant.future.toCompletableFuture().toCompletableFuture();
    grant.answer(null);
    assertFalse(copy.isDone());
    assertSame(LEASE, copy.get());
    assertFalse(copy.cancel(false));
    assertOutcome(0, 0);
  }

  @Test
  void aRefusalIsNoWithdrawal() {
    CompletableFuture<Lease> copy = grant.future.toCompletableFuture();
    IllegalStateException refusal = new IllegalStateException();
    grant.answer(refusal);
    assertOutcome(0, 0);
    assertSame(refusal, copy.handle((lease, failure) -> failure).join());
  }
}
