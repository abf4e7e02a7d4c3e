package dev.starling.swarm.internal.loop;

import dev.starling.erldist.callback.OffloadedFuture;
import java.util.ArrayList;
import java.util.List;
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

  /** The stage on which this one depends; null for the origin, and if that needs not know. */
  private final @Nullable WriteFuture<?> source;

  private volatile boolean read;

  private final boolean withdrawable;

  /** The dependent stages that the program has not given up. Guarded by the origin. */
  private int wanted;

  private boolean givenUp;

  /** What runs when this stage is given up. Guarded by the origin. */
  private @Nullable Runnable onGiveUp;

  public WriteFuture(Executor callbacks) {
    this(callbacks, null, null);
  }

  /**
   * Creates the outcome of a call that can be withdrawn.
   *
   * @param withdraw runs once if the program completes this stage, as by {@code cancel} or {@code
   *     orTimeout}, or does so with the end of each chain that depends on it
   */
  public WriteFuture(Executor callbacks, Runnable withdraw) {
    this(callbacks, null, withdraw);
  }

  private WriteFuture(
      Executor callbacks, @Nullable WriteFuture<?> source, @Nullable Runnable withdraw) {
    super(callbacks);
    this.callbacks = callbacks;
    this.origin = source == null ? this : source.origin;
    this.onGiveUp = withdraw;
    this.withdrawable = source == null ? withdraw != null : source.withdrawable;
    this.source = withdrawable ? source : null;
  }

  /** Completes this stage with the result of its call. */
  public void succeed(T value) {
    super.complete(value);
  }

  /** Completes this stage with the failure of its call. */
  public void fail(Throwable why) {
    super.completeExceptionally(why);
  }

  @Override
  public boolean complete(T value) {
    return giveUpIf(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return giveUpIf(super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return giveUpIf(!isDone() && super.cancel(mayInterruptIfRunning)) || isCancelled();
  }

  private boolean giveUpIf(boolean completed) {
    if (completed && withdrawable) {
      giveUp();
    }
    return completed;
  }

  @Override
  protected boolean isWithdrawable() {
    return withdrawable;
  }

  @Override
  protected void whenGivenUp(Runnable action) {
    synchronized (origin) {
      onGiveUp = action;
    }
  }

  /** Also gives up the earlier stages that no other one wants. */
  @Override
  protected void giveUp() {
    List<Runnable> actions = new ArrayList<>();
    synchronized (origin) {
      for (WriteFuture<?> stage = this; !stage.givenUp; stage = stage.source) {
        stage.givenUp = true;
        if (stage.onGiveUp != null) {
          actions.add(stage.onGiveUp);
        }
        if (stage.source == null || --stage.source.wanted > 0) {
          break;
        }
      }
    }
    actions.forEach(Runnable::run);
  }

  /** The purpose of a copy is that its completion has no effect on this stage. */
  @Override
  public CompletableFuture<T> copy() {
    countDependent();
    return super.copy();
  }

  private void countDependent() {
    if (withdrawable) {
      synchronized (origin) {
        wanted++;
      }
    }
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
    countDependent();
    return new WriteFuture<>(callbacks, this, null);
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
