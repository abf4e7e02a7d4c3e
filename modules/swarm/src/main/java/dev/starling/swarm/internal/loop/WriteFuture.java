package dev.starling.swarm.internal.loop;

import dev.starling.erldist.callback.OffloadedFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a write. Notices whether the program does anything that can tell it of a failure,
 * with this stage or with one that depends on it. {@code thenRun} alone cannot.
 */
public final class WriteFuture<T extends @Nullable Object> extends OffloadedFuture<T> {
  private final Executor callbacks;
  private final WriteFuture<?> origin;
  private volatile boolean read;
  private volatile @Nullable Runnable canceled;

  public WriteFuture(Executor callbacks) {
    this(callbacks, null);
  }

  private WriteFuture(Executor callbacks, @Nullable WriteFuture<?> origin) {
    super(callbacks);
    this.callbacks = callbacks;
    this.origin = origin == null ? this : origin;
  }

  /** Sets what runs if the program cancels this future. */
  public void onCancel(Runnable action) {
    canceled = action;
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean first = !isDone() && super.cancel(mayInterruptIfRunning);
    Runnable action = canceled;
    if (first && action != null) {
      action.run();
    }
    return isCancelled();
  }

  boolean isRead() {
    return read;
  }

  private <R> R reading(R stage) {
    origin.read = true;
    return stage;
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
    return new WriteFuture<>(callbacks, origin);
  }

  @Override
  public CompletableFuture<T> toCompletableFuture() {
    return reading(super.toCompletableFuture());
  }

  @Override
  public CompletableFuture<T> whenComplete(
      BiConsumer<? super T, ? super @Nullable Throwable> action) {
    return reading(super.whenComplete(action));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super @Nullable Throwable> action) {
    return reading(super.whenCompleteAsync(action));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super @Nullable Throwable> action, Executor executor) {
    return reading(super.whenCompleteAsync(action, executor));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handle(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function) {
    return reading(super.<U>handle(function));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handleAsync(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function) {
    return reading(super.<U>handleAsync(function));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handleAsync(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function, Executor executor) {
    return reading(super.<U>handleAsync(function, executor));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
    return reading(super.exceptionally(function));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> function) {
    return reading(super.exceptionallyAsync(function));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> function, Executor executor) {
    return reading(super.exceptionallyAsync(function, executor));
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return reading(super.exceptionallyCompose(function));
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return reading(super.exceptionallyComposeAsync(function));
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function, Executor executor) {
    return reading(super.exceptionallyComposeAsync(function, executor));
  }
}
