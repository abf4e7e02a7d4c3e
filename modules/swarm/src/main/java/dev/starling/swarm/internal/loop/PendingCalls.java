package dev.starling.swarm.internal.loop;

import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.swarm.SwarmException;
import java.util.ArrayList;
import java.util.Collections;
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
   * The end of the list of pending calls, guarded by this object. The calls are its links, because
   * hashing them would cost more than all else that a message needs on its way to the event loop.
   */
  private @Nullable Call<?> newest;

  private volatile boolean refusing;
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

  /** Returns a new call, which has already failed if the node refuses new ones. */
  public <T extends @Nullable Object> CompletableFuture<T> open() {
    return open(callbacks);
  }

  /** Same as {@link #open()}, but runs functions that depend on the call on {@code attached}. */
  public <T extends @Nullable Object> CompletableFuture<T> open(Executor attached) {
    CompletableFuture<T> call = openUntilEnd(attached);
    if (refusing) {
      fail(call);
    }
    return call;
  }

  /** Same as {@link #open(Executor)}, for a call that also works during the handover. */
  public <T extends @Nullable Object> CompletableFuture<T> openUntilEnd(Executor attached) {
    Call<T> call = new Call<>(attached);
    add(call);
    if (ended) {
      fail(call);
    }
    return call;
  }

  /** Refuses a call that has no future through which it could fail, if the node has ended. */
  public void requireOpen() {
    if (refusing) {
      throw why.get();
    }
  }

  /** Returns the executor for functions that depend on the calls. */
  public Executor callbacks() {
    return callbacks;
  }

  /** Fails all future calls but those of {@link #openUntilEnd}. Pending ones may still complete. */
  public void refuseNew() {
    refusing = true;
  }

  /** Returns whether new calls fail. */
  public boolean refusesNew() {
    return refusing;
  }

  /** Fails all pending and future calls. */
  public void end() {
    refuseNew();
    ended = true;
    pending().forEach(this::fail);
  }

  /** Returns the calls that are not complete, oldest first. */
  public synchronized List<CompletableFuture<?>> pending() {
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (Call<?> call = newest; call != null; call = call.older) {
      all.add(call);
    }
    Collections.reverse(all);
    return all;
  }

  private synchronized void add(Call<?> call) {
    call.older = newest;
    if (newest != null) {
      newest.newer = call;
    }
    newest = call;
  }

  @SuppressWarnings("ReferenceEquality") // A call equals only itself.
  private synchronized void remove(Call<?> call) {
    if (call.older != null) {
      call.older.newer = call.newer;
    }
    if (call.newer != null) {
      call.newer.older = call.older;
    } else if (newest == call) {
      newest = call.older;
    }
    call.older = null;
    call.newer = null;
  }

  public void fail(CompletableFuture<?> call) {
    call.completeExceptionally(why.get());
  }

  /** Returns whether anybody has attached a function to a call, or has asked for its future. */
  public static boolean isRead(CompletableFuture<?> call) {
    return !(call instanceof Call<?> own) || own.read;
  }

  /** A future that leaves the list when it is completed. */
  private final class Call<T extends @Nullable Object> extends OffloadedFuture<T> {
    @Nullable Call<?> older;
    @Nullable Call<?> newer;
    volatile boolean read;

    Call(Executor attached) {
      super(attached);
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
      read = true;
      return super.newIncompleteFuture();
    }

    @Override
    public CompletableFuture<T> toCompletableFuture() {
      read = true;
      return super.toCompletableFuture();
    }

    @Override
    public boolean complete(T value) {
      remove(this);
      return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
      remove(this);
      return super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      remove(this);
      return super.cancel(mayInterruptIfRunning);
    }
  }
}
