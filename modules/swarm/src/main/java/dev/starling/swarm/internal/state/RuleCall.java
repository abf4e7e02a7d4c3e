package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.WriteFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An atomic call that a function of this JVM decides. */
final class RuleCall<R> extends KeyCall {
  private final Function<@Nullable Value, Verdict<Value, R>> rule;

  // Of the rule's last run. The end of the call publishes them.
  private @Nullable R result;
  private @Nullable Throwable thrown;

  /** Whether the rule has thrown an error, which passes without a confirmation. */
  private volatile boolean broken;

  private RuleCall(
      NamedCollection data,
      SharedKey place,
      Executor executor,
      Function<@Nullable Value, Verdict<Value, R>> rule) {
    super(data, place, executor);
    this.rule = rule;
  }

  /**
   * Makes a call whose rule runs on this thread, and waits for its end.
   *
   * @param repeatable whether the rule may run more than once
   */
  static <R> R block(
      NamedCollection data,
      SharedKey place,
      Duration wait,
      boolean repeatable,
      Function<@Nullable Value, Verdict<Value, R>> rule) {
    long waitNanos = Locks.waitNanos(wait);
    Deciding.checkBlocking(data.index(), place);
    WaitingThread thread = new WaitingThread();
    RuleCall<R> call = new RuleCall<>(data, place, thread, rule);
    if (thread.mayWaitFor(call)) {
      call.start(waitNanos, repeatable);
      thread.serve(call);
    }
    return call.outcome();
  }

  /** Makes a call whose further runs of the rule take a thread of the listeners. */
  static <R> CompletableFuture<R> begin(
      NamedCollection data,
      SharedKey place,
      Duration wait,
      boolean repeatable,
      Function<@Nullable Value, Verdict<Value, R>> rule) {
    long waitNanos = Locks.waitNanos(wait);
    var unused = place.toOverlayKey();
    Executor callbacks = data.writes().calls().callbacks();
    WriteFuture<R> future = new WriteFuture<>(callbacks);
    RuleCall<R> call;
    try {
      call = new RuleCall<>(data, place, callbacks, rule);
    } catch (OverlayException late) {
      fail(data, future, late);
      return future;
    }
    future.onCancel(() -> call.withdraw("the call was canceled"));
    var ignored = call.ended.whenComplete((done, failure) -> call.complete(future));
    call.start(waitNanos, repeatable);
    return future;
  }

  private void complete(WriteFuture<R> future) {
    try {
      future.complete(outcome());
    } catch (RuntimeException | Error e) {
      fail(data, future, e);
    }
  }

  private static void fail(NamedCollection data, WriteFuture<?> future, Throwable why) {
    if (!future.isDone()) {
      data.index().faults().writeFailed(future, data.describe(), why);
      future.completeExceptionally(why);
    }
  }

  private void start(long waitNanos, boolean repeatable) {
    if (!repeatable) {
      request(waitNanos);
      return;
    }
    Value.Dictionary read = ownCopy();
    Value.Dictionary value = run(read);
    if (!broken) {
      attempt(waitNanos, read, value);
    }
  }

  @Override
  void turn(Value.@Nullable Dictionary present) {
    Value.Dictionary value = run(present);
    if (!broken) {
      commit(present, value);
    }
  }

  /** Returns what to write. An exception waits until what the rule has read is confirmed. */
  private Value.@Nullable Dictionary run(Value.@Nullable Dictionary present) {
    SharedEntry old = SharedEntry.of(present);
    thrown = null;
    try (Deciding scope = new Deciding(this).enter()) {
      Verdict<Value, R> verdict = rule.apply(old == null ? null : old.value());
      result = verdict.result();
      Value value = verdict.value();
      if (value != null) {
        return scope.toStored(old, value, verdict.ttlMillis());
      }
      return verdict.removes() && old != null ? AtomicMessage.REMOVAL : null;
    } catch (Exception e) { // Other languages throw checked ones, too.
      thrown = old != null && isFromUnmodifiable(e) ? explainUnmodifiable(e) : e;
    } catch (Error e) {
      thrown = e;
      broken = true;
      cancel(new SwarmException(e.toString()));
    }
    return null;
  }

  /** The collections of the JDK refuse a change without a message. */
  private static boolean isFromUnmodifiable(Exception e) {
    StackTraceElement[] frames = e.getStackTrace();
    return e.getClass() == UnsupportedOperationException.class
        && e.getMessage() == null
        && frames.length > 0
        && frames[0].getClassName().startsWith("java.util.");
  }

  private UnsupportedOperationException explainUnmodifiable(Exception e) {
    return new UnsupportedOperationException(
        refused(
            "its function has tried to change an unmodifiable collection. The old value and its"
                + " parts are unmodifiable, so return a changed copy"),
        e);
  }

  /** Returns or throws the result of a call that has ended. */
  private R outcome() {
    try {
      ended.join();
    } catch (CompletionException failure) {
      if (!broken) {
        throw explain(failure);
      }
    }
    if (thrown != null) {
      throw RuleCall.<RuntimeException>unchanged(thrown);
    }
    return Objects.requireNonNull(result);
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Passes a checked one on.
  private static <T extends Throwable> T unchanged(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
