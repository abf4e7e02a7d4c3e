package dev.starling.erldist.callback;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A future that an event loop completes and that users receive. Functions attached to it, or to any
 * stage that depends on it, never run on the event loop: they run on an executor, or on the
 * attaching thread if the future is already complete. Threads that wait for the future are woken
 * directly. Without dependent stages, completion involves no other thread.
 */
public class OffloadedFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  /** The executor of a simulation, in which a future completes only if its waiter makes it so. */
  public interface Driver extends Executor {
    /**
     * Works until the future is complete or the time has passed.
     *
     * @return false if the current thread has to wait as usual
     */
    boolean drive(CompletableFuture<?> future, long timeoutNanos);

    /** The program has got an incomplete future, for which it may wait in other ways. */
    void handOut(CompletableFuture<?> future);
  }

  /** If it is bound, it runs before its thread may wait for such a future. */
  public static final ScopedValue<Runnable> BEFORE_WAIT = ScopedValue.newInstance();

  private final Executor executor;

  /**
   * Creates an incomplete future.
   *
   * @param executor runs the attached functions; {@code Runnable::run} runs them on the thread that
   *     completes the future
   */
  public OffloadedFuture(Executor executor) {
    this.executor = executor;
  }

  /**
   * Returns a future that completes with the outcome of {@code stage}, whatever thread completes
   * it.
   */
  public static <T extends @Nullable Object> OffloadedFuture<T> of(
      CompletionStage<T> stage, Executor executor) {
    OffloadedFuture<T> future = new OffloadedFuture<>(executor);
    var unused = stage.whenComplete(future::end);
    return future;
  }

  void end(T value, @Nullable Throwable failure) {
    if (failure == null) {
      complete(value);
    } else {
      completeExceptionally(failure);
    }
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
    return new OffloadedFuture<>(executor);
  }

  /**
   * Other implementations of {@link CompletionStage} attach to this future through this method.
   * They must not be completed on the event loop, so they get a copy that the executor completes.
   */
  @Override
  public CompletableFuture<T> toCompletableFuture() {
    if (executor instanceof Driver driver && !isDone()) {
      driver.handOut(this);
    }
    announceWait(); // A wait for a combination of copies, as with allOf, tells nobody.
    return isDone() ? this : new AsyncCopy<>(this);
  }

  @Override
  public T join() {
    drive(Long.MAX_VALUE);
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    drive(Long.MAX_VALUE);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    return super.get(drive(unit.toNanos(timeout)) ? 0 : timeout, unit);
  }

  /** The JDK would bypass {@link #complete}, through which subclasses learn of the end. */
  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor runner) {
    Objects.requireNonNull(supplier);
    var _ =
        CompletableFuture.runAsync(
                () -> {
                  if (!isDone()) {
                    complete(supplier.get());
                  }
                },
                runner)
            .exceptionally(failure -> {
              completeExceptionally(failure);
              return null;
            });
    return this;
  }

  /** See {@link #BEFORE_WAIT}. */
  protected final void announceWait() {
    if (!isDone() && BEFORE_WAIT.isBound()) {
      BEFORE_WAIT.get().run();
    }
  }

  private boolean drive(long timeoutNanos) {
    announceWait();
    return executor instanceof Driver driver && !isDone() && driver.drive(this, timeoutNanos);
  }

  @Override
  public CompletionStage<T> minimalCompletionStage() {
    return of(this, executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenApply(
      Function<? super T, ? extends U> function) {
    return isDone() ? super.thenApply(function) : thenApplyAsync(function, executor);
  }

  @Override
  public CompletableFuture<@Nullable Void> thenAccept(Consumer<? super T> action) {
    return isDone() ? super.thenAccept(action) : thenAcceptAsync(action, executor);
  }

  @Override
  public CompletableFuture<@Nullable Void> thenRun(Runnable action) {
    return isDone() ? super.thenRun(action) : thenRunAsync(action, executor);
  }

  @Override
  public <U extends @Nullable Object, V extends @Nullable Object> CompletableFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> function) {
    return thenCombineAsync(other, function, executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<@Nullable Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return thenAcceptBothAsync(other, action, executor);
  }

  @Override
  public CompletableFuture<@Nullable Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
    return runAfterBothAsync(other, action, executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> applyToEither(
      CompletionStage<? extends T> other, Function<? super T, U> function) {
    return applyToEitherAsync(other, function, executor);
  }

  @Override
  public CompletableFuture<@Nullable Void> acceptEither(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return acceptEitherAsync(other, action, executor);
  }

  @Override
  public CompletableFuture<@Nullable Void> runAfterEither(
      CompletionStage<?> other, Runnable action) {
    return runAfterEitherAsync(other, action, executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return isDone()
        ? this.<T, U>compose(function, super::thenCompose)
        : thenComposeAsync(function, executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function) {
    return this.<T, U>compose(function, super::thenComposeAsync);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> function, Executor runner) {
    return this.<T, U>compose(function, inner -> super.thenComposeAsync(inner, runner));
  }

  @Override
  public CompletableFuture<T> whenComplete(
      BiConsumer<? super T, ? super @Nullable Throwable> action) {
    return isDone() ? super.whenComplete(action) : whenCompleteAsync(action, executor);
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> handle(
      BiFunction<? super T, @Nullable Throwable, ? extends U> function) {
    return isDone() ? super.handle(function) : handleAsync(function, executor);
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> function) {
    return isDone() ? super.exceptionally(function) : exceptionallyAsync(function, executor);
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return isDone()
        ? this.<Throwable, T>compose(function, super::exceptionallyCompose)
        : exceptionallyComposeAsync(function, executor);
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function) {
    return this.<Throwable, T>compose(function, super::exceptionallyComposeAsync);
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> function, Executor runner) {
    return this.<Throwable, T>compose(
        function, inner -> super.exceptionallyComposeAsync(inner, runner));
  }

  /** Returns whether this stage depends on a call that is withdrawn once nobody wants it. */
  protected boolean isWithdrawable() {
    return false;
  }

  /** Says that nobody wants the result of this stage, without completing it. */
  protected void giveUp() {}

  /** Sets what runs once nobody wants the result of this stage. */
  protected void whenGivenUp(Runnable action) {}

  /** Attaches a function whose stage is given up together with the composed one. */
  private <A extends @Nullable Object, U extends @Nullable Object> CompletableFuture<U> compose(
      Function<? super A, ? extends CompletionStage<U>> function,
      Function<Function<A, CompletionStage<U>>, CompletableFuture<U>> attach) {
    Objects.requireNonNull(function);
    if (!isWithdrawable()) {
      return attach.apply(function::apply);
    }
    CompletableFuture<OffloadedFuture<U>> awaited = new CompletableFuture<>();
    CompletableFuture<U> composed =
        attach.apply(input -> ownDependent(function.apply(input), awaited));
    if (composed instanceof OffloadedFuture<U> stage) {
      stage.whenGivenUp(() -> {
        var _ = awaited.thenAccept(OffloadedFuture::giveUp);
      });
    }
    return composed;
  }

  /** Others may want the inner stage, too. So only a dependent of it can be given up. */
  private static <U extends @Nullable Object> CompletionStage<U> ownDependent(
      CompletionStage<U> inner, CompletableFuture<OffloadedFuture<U>> awaited) {
    if (inner instanceof OffloadedFuture<U> stage
        && stage.isWithdrawable()
        && stage.<U>thenApplyAsync(value -> value, Runnable::run)
            instanceof OffloadedFuture<U> dependent) {
      awaited.complete(dependent);
      return dependent;
    }
    return inner;
  }

  /**
   * A copy that the executor completes after the original. Threads that wait for the copy are woken
   * as soon as the original is complete, and then complete the copy in place of the executor.
   */
  private static final class AsyncCopy<T extends @Nullable Object> extends OffloadedFuture<T> {
    private final OffloadedFuture<T> original;
    private final AtomicInteger waiting = new AtomicInteger();

    /** The dependent of the original that completes this copy. */
    private final CompletableFuture<T> link;

    AsyncCopy(OffloadedFuture<T> original) {
      super(original.executor);
      this.original = original;
      this.link = original.whenCompleteAsync(this::completeLike, this::executeUnlessAwaited);
    }

    /** So that the original can tell when the program gives up a stage that depends on its copy. */
    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
      return link.newIncompleteFuture();
    }

    @Override
    protected boolean isWithdrawable() {
      return original.isWithdrawable();
    }

    @Override
    public CompletableFuture<T> copy() {
      return of(this, original.executor);
    }

    private void executeUnlessAwaited(Runnable completion) {
      if (waiting.get() == 0 && !isDone()) {
        original.executor.execute(completion);
      }
    }

    /**
     * Returns 1 if this thread does nothing else while it waits. A thread of a pool or of a
     * simulation runs other tasks meanwhile, which may themselves wait for the copy.
     */
    private int idleWaiter() {
      boolean works =
          original.executor instanceof Driver
              || Thread.currentThread() instanceof ForkJoinWorkerThread;
      return works ? 0 : 1;
    }

    private void endWaiting() {
      catchUp();
      waiting.addAndGet(-idleWaiter());
      // After a timeout, the original may have been completed just now, and counted on this thread.
      catchUp();
    }

    private void completeLike(T value, @Nullable Throwable failure) {
      if (failure == null) {
        super.complete(value);
      } else {
        super.completeExceptionally(failure);
      }
    }

    private void catchUp() {
      if (original.isDone() && !isDone()) {
        var unused = original.whenComplete(this::completeLike);
      }
    }

    @Override
    public T join() {
      waiting.addAndGet(idleWaiter());
      try {
        return original.join();
      } finally {
        endWaiting();
      }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      waiting.addAndGet(idleWaiter());
      try {
        return original.get();
      } finally {
        endWaiting();
      }
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      waiting.addAndGet(idleWaiter());
      try {
        return original.get(timeout, unit);
      } finally {
        endWaiting();
      }
    }

    @Override
    public boolean complete(T value) {
      boolean first = original.complete(value);
      catchUp();
      return first;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
      boolean first = original.completeExceptionally(failure);
      catchUp();
      return first;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean cancelled = original.cancel(mayInterruptIfRunning);
      catchUp();
      return cancelled;
    }
  }
}
