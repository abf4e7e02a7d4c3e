package dev.starling.swarm.internal.lock;

import dev.starling.erldist.callback.OffloadedFuture;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link Grant} before any attached function begins. The forms that are missing here call
 * one of these, or run their function only after a failure.
 */
abstract class ReceivingFuture<T extends @Nullable Object> extends OffloadedFuture<T> {
  final Grant grant;

  /** Whether this future had the lease, and has been made to fail since. */
  volatile boolean withdrawn;

  ReceivingFuture(Grant grant) {
    super(grant.callbacks);
    this.grant = grant;
  }

  /** Returns the value without receiving it; null if there is none. */
  final @Nullable Object peek() {
    try {
      return isDone() && !isCompletedExceptionally() ? super.join() : null;
    } catch (CancellationException e) {
      return null; // The lease was withdrawn just now.
    }
  }

  /** Completes another future like this one, which is complete, without receiving the value. */
  final void relayTo(CompletableFuture<T> other) {
    try {
      other.complete(super.join());
    } catch (CompletionException e) {
      other.completeExceptionally(Objects.requireNonNullElse(e.getCause(), e));
    } catch (CancellationException e) {
      other.completeExceptionally(e);
    }
  }

  /** An action that follows the grant relies on the lock, although it does not get the lease. */
  private Runnable receiving(Runnable action) {
    return () -> {
      if (grant.isLease(peek()) || withdrawn) {
        grant.receive(grant.lease);
      }
      action.run();
    };
  }

  /** A stage can be over when it is created, and then tells no dependent. */
  private <S> S checked(S stage) {
    if (!(stage instanceof ReceivingFuture)) {
      // The other of two alternatives has won already, and has created the stage.
      newIncompleteFuture().cancel(false);
    }
    grant.check();
    return stage;
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenApply(
      Function<? super T, ? extends U> function) {
    return super.thenApply(value -> function.apply(grant.receive(value)));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> function) {
    return thenApplyAsync(function, defaultExecutor());
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> function, Executor executor) {
    return checked(super.thenApplyAsync(value -> function.apply(grant.receive(value)), executor));
  }

  @Override
  public CompletableFuture<@Nullable Void> thenAccept(Consumer<? super T> action) {
    return super.thenAccept(value -> action.accept(grant.receive(value)));
  }

  @Override
  public CompletableFuture<@Nullable Void> thenAcceptAsync(Consumer<? super T> action) {
    return thenAcceptAsync(action, defaultExecutor());
  }

  @Override
  public CompletableFuture<@Nullable Void> thenAcceptAsync(
      Consumer<? super T> action, Executor executor) {
    return checked(super.thenAcceptAsync(value -> action.accept(grant.receive(value)), executor));
  }

  @Override
  public CompletableFuture<@Nullable Void> thenRun(Runnable action) {
    return super.thenRun(receiving(action));
  }

  @Override
  public CompletableFuture<@Nullable Void> thenRunAsync(Runnable action) {
    return thenRunAsync(action, defaultExecutor());
  }

  @Override
  public CompletableFuture<@Nullable Void> thenRunAsync(Runnable action, Executor executor) {
    return checked(super.thenRunAsync(receiving(action), executor));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return super.thenCompose(value -> function.apply(grant.receive(value)));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return thenComposeAsync(function, defaultExecutor());
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function, Executor executor) {
    return checked(super.thenComposeAsync(value -> function.apply(grant.receive(value)), executor));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handle(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function) {
    return super.handle((value, failure) -> function.apply(grant.receive(value), failure));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handleAsync(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function) {
    return handleAsync(function, defaultExecutor());
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handleAsync(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function, Executor executor) {
    return checked(
        super.handleAsync(
            (value, failure) -> function.apply(grant.receive(value), failure), executor));
  }

  @Override
  public CompletableFuture<T> whenComplete(
      BiConsumer<? super T, ? super @Nullable Throwable> action) {
    return super.whenComplete((value, failure) -> action.accept(grant.receive(value), failure));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super @Nullable Throwable> action) {
    return whenCompleteAsync(action, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super @Nullable Throwable> action, Executor executor) {
    return checked(
        super.whenCompleteAsync(
            (value, failure) -> action.accept(grant.receive(value), failure), executor));
  }

  @Override
  public <U extends @Nullable Object, V extends @Nullable Object>
      CompletableFuture<V> thenCombineAsync(
          CompletionStage<? extends U> other,
          BiFunction<? super T, ? super U, ? extends V> function) {
    return thenCombineAsync(other, function, defaultExecutor());
  }

  @Override
  public <U extends @Nullable Object, V extends @Nullable Object>
      CompletableFuture<V> thenCombineAsync(
          CompletionStage<? extends U> other,
          BiFunction<? super T, ? super U, ? extends V> function,
          Executor executor) {
    return checked(
        super.thenCombineAsync(
            other, (value, second) -> function.apply(grant.receive(value), second), executor));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<@Nullable Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return thenAcceptBothAsync(other, action, defaultExecutor());
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<@Nullable Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super T, ? super U> action,
      Executor executor) {
    return checked(
        super.thenAcceptBothAsync(
            other, (value, second) -> action.accept(grant.receive(value), second), executor));
  }

  @Override
  public CompletableFuture<@Nullable Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable action) {
    return runAfterBothAsync(other, action, defaultExecutor());
  }

  @Override
  public CompletableFuture<@Nullable Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return checked(super.runAfterBothAsync(other, receiving(action), executor));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> function) {
    return applyToEitherAsync(other, function, defaultExecutor());
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> function, Executor executor) {
    return checked(
        super.applyToEitherAsync(other, value -> function.apply(grant.receive(value)), executor));
  }

  @Override
  public CompletableFuture<@Nullable Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return acceptEitherAsync(other, action, defaultExecutor());
  }

  @Override
  public CompletableFuture<@Nullable Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
    return checked(
        super.acceptEitherAsync(other, value -> action.accept(grant.receive(value)), executor));
  }

  @Override
  public CompletableFuture<@Nullable Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable action) {
    return runAfterEitherAsync(other, action, defaultExecutor());
  }

  @Override
  public CompletableFuture<@Nullable Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return checked(super.runAfterEitherAsync(other, receiving(action), executor));
  }
}
