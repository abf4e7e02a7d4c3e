package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayException;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.WriteFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An atomic call that is decided in this JVM, and either blocks or gives a stage. */
abstract class ResultCall<R extends @Nullable Object> extends KeyCall {
  // Of the last decision. The end of the call publishes them.
  @Nullable R result;
  @Nullable Throwable thrown;

  /** Whether that was an error which passes without a confirmation. */
  volatile boolean broken;

  ResultCall(NamedCollection data, SharedKey place, Executor executor, Mode mode) {
    super(data, place, executor, mode);
  }

  /** Runs on the calling thread. */
  abstract void start(long waitNanos);

  /** Begins a call that decides on the calling thread, which must then {@link #await} it. */
  static <C extends ResultCall<?>> C beginOn(
      WaitingThread thread, Duration wait, BiFunction<Executor, Mode, C> create) {
    long waitNanos = Locks.waitNanos(wait);
    C call = create.apply(thread, thread.mode);
    thread.checkMayWaitFor(call);
    call.start(waitNanos);
    call.delayReleases(Thread.currentThread());
    return call;
  }

  /** Returns or throws the result of a call from {@link #beginOn}. */
  final R await() {
    ((WaitingThread) executor).serve(this);
    return outcome();
  }

  /**
   * Makes a call whose further decisions take a thread of the listeners.
   *
   * @param translate replaces each exception of the call. It may run on the event loop
   */
  static <R extends @Nullable Object> CompletableFuture<R> begin(
      NamedCollection data,
      Duration wait,
      Mode mode,
      BiFunction<Executor, Mode, ResultCall<R>> create,
      UnaryOperator<RuntimeException> translate) {
    long waitNanos = Locks.waitNanos(wait);
    Executor callbacks = data.writes().calls().callbacks();
    ResultCall<R> call;
    try {
      call = create.apply(callbacks, mode);
    } catch (OverlayException late) {
      WriteFuture<R> refused = new WriteFuture<>(callbacks);
      data.index().faults().writeFailed(refused, data.writes().target(), late);
      refused.fail(late);
      return refused;
    }
    WriteFuture<R> future = new WriteFuture<>(callbacks, call::giveUp);
    var _ = call.ended.whenComplete((done, failure) -> call.complete(future, translate));
    call.start(waitNanos);
    call.delayReleases(null);
    return future;
  }

  private void complete(WriteFuture<R> future, UnaryOperator<RuntimeException> translate) {
    if (future.isDone()) {
      return;
    }
    try {
      future.succeed(outcome());
    } catch (RuntimeException e) {
      fail(future, translate.apply(e));
    } catch (Throwable e) { // Other languages throw checked ones, too.
      fail(future, e);
    }
  }

  private void fail(WriteFuture<R> future, Throwable why) {
    if (!isGivenUp()) {
      data.index().faults().writeFailed(future, data.writes().target(), why);
    }
    future.fail(why);
  }

  /** Returns or throws the result of a call that has ended. */
  @SuppressWarnings("NullAway") // The result is null only if a decision has returned that.
  final R outcome() {
    try {
      ended.join();
    } catch (CompletionException failure) {
      if (!broken) {
        throw explain(failure);
      }
    }
    if (thrown != null) {
      throw ResultCall.<RuntimeException>unchanged(thrown);
    }
    return result;
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Passes a checked one on.
  private static <T extends Throwable> T unchanged(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
