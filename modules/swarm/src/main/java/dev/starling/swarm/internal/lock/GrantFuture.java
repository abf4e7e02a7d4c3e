package dev.starling.swarm.internal.lock;

import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.swarm.Lease;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code acquireAsync}. A stage that is cancelled or has timed out never runs its
 * function, so nobody would close the lease. This future therefore withdraws the request when all
 * stages that depend on it have been given up, and no code can have seen the lease.
 */
final class GrantFuture extends OffloadedFuture<Lease> {
  private final Executor callbacks;
  private final Runnable withdraw;
  private final Object monitor = new Object();

  /** The stages that depend directly on this one. */
  private int stages;

  private int givenUp;

  /** The stages whose functions call {@link #receive} before they see the lease. */
  private int watched;

  /** Whether a function has seen the result, or a thread has asked for it. */
  private boolean received;

  private boolean abandoned;

  /**
   * Creates an incomplete future.
   *
   * @param withdraw ends the request or its lease; may be called more than once
   */
  GrantFuture(Executor callbacks, Runnable withdraw) {
    super(callbacks);
    this.callbacks = callbacks;
    this.withdraw = withdraw;
  }

  /** The request has ended. */
  void answer(Lease lease, @Nullable Throwable failure) {
    if (failure == null) {
      super.complete(lease);
    } else {
      super.completeExceptionally(failure);
    }
  }

  @Override
  public boolean complete(Lease other) {
    return withdrawIf(super.complete(other));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return withdrawIf(super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    return withdrawIf(super.cancel(mayInterruptIfRunning));
  }

  private boolean withdrawIf(boolean ended) {
    if (ended) {
      withdraw.run();
    }
    return ended;
  }

  private void handleGivenUp() {
    boolean granted;
    synchronized (monitor) {
      if (++givenUp < stages || received || isCompletedExceptionally()) {
        return;
      }
      // After the grant, a function can still be waiting for a thread.
      granted = isDone();
      abandoned = granted && watched == stages;
      if (abandoned) {
        obtrudeException(abandonment());
      } else if (granted) {
        return;
      }
    }
    if (granted) {
      withdraw.run();
    } else if (!completeExceptionally(abandonment())) {
      // The grant has come first.
      synchronized (monitor) {
        givenUp--;
      }
      handleGivenUp();
    }
  }

  private static CancellationException abandonment() {
    return new CancellationException("all stages that waited for the lock were given up");
  }

  private void receive() {
    synchronized (monitor) {
      if (abandoned) {
        throw abandonment();
      }
      received = true;
    }
  }

  private <S> S watch(S stage) {
    synchronized (monitor) {
      watched++;
    }
    return stage;
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
    synchronized (monitor) {
      stages++;
    }
    return new Stage<>();
  }

  @Override
  public Lease join() {
    receive();
    return super.join();
  }

  @Override
  public Lease get() throws InterruptedException, ExecutionException {
    receive();
    return super.get();
  }

  @Override
  public Lease get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    receive();
    return super.get(timeout, unit);
  }

  @Override
  public Lease getNow(Lease absent) {
    receive();
    return super.getNow(absent);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenApplyAsync(
      Function<? super Lease, ? extends U> function, Executor executor) {
    Function<Lease, U> receiving =
        lease -> {
          receive();
          return function.apply(lease);
        };
    return watch(super.<U>thenApplyAsync(receiving, executor));
  }

  @Override
  public CompletableFuture<@Nullable Void> thenAcceptAsync(
      Consumer<? super Lease> action, Executor executor) {
    return this.<@Nullable Void>thenApplyAsync(
        lease -> {
          action.accept(lease);
          return null;
        },
        executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenComposeAsync(
      Function<? super Lease, ? extends CompletionStage<U>> function, Executor executor) {
    Function<Lease, CompletionStage<U>> receiving =
        lease -> {
          receive();
          return function.apply(lease);
        };
    return watch(super.<U>thenComposeAsync(receiving, executor));
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handleAsync(
      BiFunction<? super Lease, @Nullable Throwable, ? extends U> function, Executor executor) {
    BiFunction<Lease, @Nullable Throwable, U> receiving =
        (lease, failure) -> {
          receive();
          return function.apply(lease, failure);
        };
    return watch(super.<U>handleAsync(receiving, executor));
  }

  @Override
  public CompletableFuture<Lease> whenCompleteAsync(
      BiConsumer<? super Lease, ? super @Nullable Throwable> action, Executor executor) {
    BiConsumer<Lease, @Nullable Throwable> receiving =
        (lease, failure) -> {
          receive();
          action.accept(lease, failure);
        };
    return watch(super.whenCompleteAsync(receiving, executor));
  }

  /** Only a program completes a stage through these methods; its function does not. */
  private final class Stage<T extends @Nullable Object> extends OffloadedFuture<T> {
    Stage() {
      super(callbacks);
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
      return completeExceptionally(new CancellationException()) || isCancelled();
    }

    private boolean giveUpIf(boolean ended) {
      if (ended) {
        handleGivenUp();
      }
      return ended;
    }
  }
}
