package dev.starling.swarm.internal.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The future of a {@link Grant}, or a stage that depends on it. The grant guards its fields. */
final class GrantStage<T extends @Nullable Object> extends ReceivingFuture<T> {
  final List<GrantStage<?>> dependents = new ArrayList<>();

  /** The threads that wait for the result. */
  int waiting;

  /** The stage of which this one is a copy; null if it is none. */
  private final @Nullable GrantStage<T> original;

  private final CompletableFuture<?> ended = watch();
  private boolean timedOut;
  private boolean givenUp;

  GrantStage(Grant grant) {
    this(grant, null);
  }

  private GrantStage(Grant grant, @Nullable GrantStage<T> original) {
    super(grant);
    this.original = original;
  }

  /** Returns a plain future that ends with this one, and is one of its dependents. */
  private CompletableFuture<?> watch() {
    return anyOf(this, new CompletableFuture<>());
  }

  /** Tells the grant when this stage ends. */
  void follow() {
    var unused = ended.whenComplete((none, failure) -> grant.check());
  }

  boolean mayPassLease() {
    return !givenUp && (!isDone() || grant.isLease(peek()));
  }

  /** Returns whether more depends on this stage than {@link #follow} and the known stages. */
  boolean hasForeignDependents() {
    return getNumberOfDependents() > 1 + dependents.size() + waiting;
  }

  private <U extends @Nullable Object> GrantStage<U> add(GrantStage<U> dependent) {
    synchronized (grant) {
      dependents.add(dependent);
    }
    dependent.follow();
    return dependent;
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
    return grant.isOpen() ? add(new GrantStage<U>(grant)) : super.newIncompleteFuture();
  }

  /** As in the superclass, the executor completes the copy, but no waiting thread needs that. */
  @Override
  public CompletableFuture<T> toCompletableFuture() {
    if (isDone() || !grant.isOpen()) {
      return super.toCompletableFuture();
    }
    announceWait();
    GrantStage<T> copy = add(new GrantStage<>(grant, this));
    var unused = watch().whenCompleteAsync((none, failure) -> copy.catchUp(), grant.callbacks);
    return copy;
  }

  @Override
  public CompletionStage<T> minimalCompletionStage() {
    return copy();
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    return atTimeout(timeout, unit, this::completeExceptionally);
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    return atTimeout(timeout, unit, late -> complete(value));
  }

  /** The JDK would attach a function that stops its timer, and that would receive the lease. */
  private CompletableFuture<T> atTimeout(long timeout, TimeUnit unit, Consumer<Throwable> end) {
    var unused =
        ended
            .handle((none, failure) -> true)
            .orTimeout(timeout, unit)
            .exceptionally(late -> {
              end.accept(late);
              return false;
            });
    return this;
  }

  private void catchUp() {
    if (original != null) {
      original.catchUp();
      if (original.isDone()) {
        original.relayTo(this);
      }
    }
  }

  /** Returns a future that ends when this one, or a stage that it is a copy of, has a result. */
  private CompletableFuture<?> ready() {
    List<CompletableFuture<?>> sources = new ArrayList<>();
    for (GrantStage<T> stage = this; stage != null; stage = stage.original) {
      sources.add(stage);
    }
    // In a simulation, only waiting for a future with the node's executor lets time pass.
    return of(
        anyOf(sources.toArray(CompletableFuture[]::new)).handle((none, failure) -> true),
        grant.callbacks);
  }

  private void addWaiting(int threads) {
    synchronized (grant) {
      waiting += threads;
    }
  }

  @Override
  public T join() {
    addWaiting(1);
    try {
      if (original != null) {
        ready().join();
        catchUp();
      }
      return grant.receive(super.join());
    } finally {
      addWaiting(-1);
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    try {
      return get(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    addWaiting(1);
    try {
      if (original != null) {
        ready().get(timeout, unit);
        catchUp();
      }
      return grant.receive(super.get(timeout, unit));
    } catch (TimeoutException | InterruptedException e) {
      synchronized (grant) {
        timedOut = true;
      }
      throw e;
    } finally {
      addWaiting(-1);
    }
  }

  @Override
  public T getNow(T absent) {
    return grant.receive(super.getNow(absent));
  }

  /** The grant can come between a {@code get} that has timed out and this call. */
  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    synchronized (grant) {
      givenUp |= timedOut;
    }
    boolean cancelled = super.cancel(mayInterruptIfRunning);
    grant.check();
    return cancelled || isCancelled();
  }
}
