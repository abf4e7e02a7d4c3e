package dev.starling.swarm.internal;

import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.swarm.SwarmException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks calls that the event loop has not yet completed, and fails them when the node ends. This
 * is necessary because an event loop that is shutting down may accept a task and never run it.
 */
public final class PendingCalls {
  private final Supplier<SwarmException> why;
  private final Executor callbacks;

  /**
   * The head of a circular list of the pending calls, and the lock for its links. Calls are their
   * own nodes, so tracking one allocates nothing.
   */
  private final Call<?> head = new Call<>(Runnable::run);

  private volatile boolean ended;

  /**
   * Creates an empty set of calls.
   *
   * @param why creates the exception for calls that are pending when the node ends
   * @param callbacks runs functions that depend on the calls
   */
  public PendingCalls(Supplier<SwarmException> why, Executor callbacks) {
    this.why = why;
    this.callbacks = callbacks;
  }

  /** Returns a new call, which has already failed if the node has ended. */
  <T extends @Nullable Object> CompletableFuture<T> open() {
    return open(callbacks);
  }

  /** Same as {@link #open()}, but runs functions that depend on the call on {@code attached}. */
  <T extends @Nullable Object> CompletableFuture<T> open(Executor attached) {
    Call<T> call = new Call<>(attached);
    call.link();
    if (ended) {
      fail(call);
    }
    return call;
  }

  /** Returns the executor for functions that depend on the calls. */
  Executor callbacks() {
    return callbacks;
  }

  /** Fails all future calls. Pending ones may still complete. */
  void refuseNew() {
    ended = true;
  }

  /** Fails all pending and future calls. */
  public void end() {
    refuseNew();
    pending().forEach(this::fail);
  }

  /** Returns the calls that are not complete, oldest first. */
  List<CompletableFuture<?>> pending() {
    List<CompletableFuture<?>> all = new ArrayList<>();
    synchronized (head) {
      for (Call<?> call = head.next; call != head; call = call.next) {
        all.add(call);
      }
    }
    return all;
  }

  void fail(CompletableFuture<?> call) {
    call.completeExceptionally(why.get());
  }

  /** A future that leaves the list when it is completed. */
  private final class Call<T extends @Nullable Object> extends OffloadedFuture<T> {
    // Both refer to this call while it is not in the list.
    private Call<?> previous = this;
    private Call<?> next = this;

    Call(Executor attached) {
      super(attached);
    }

    void link() {
      synchronized (head) {
        previous = head.previous;
        next = head;
        previous.next = this;
        head.previous = this;
      }
    }

    private void unlink() {
      synchronized (head) {
        previous.next = next;
        next.previous = previous;
        previous = this;
        next = this;
      }
    }

    @Override
    public boolean complete(T value) {
      unlink();
      return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
      unlink();
      return super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      unlink();
      return super.cancel(mayInterruptIfRunning);
    }
  }
}
