package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.CallMemory;
import dev.starling.swarm.internal.loop.WriteFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An atomic call that a function of this JVM decides. */
final class RuleCall<R> extends KeyCall {
  /**
   * How a call decides on the stored value of its key.
   *
   * @param repeatable whether it may do so more than once, since it has no function of the program
   * @param argumentBytes what it keeps of the caller's values
   */
  record StoredRule<R>(
      boolean repeatable,
      long argumentBytes,
      Function<@Nullable Value, Verdict<Value, R>> verdict) {}

  private final StoredRule<R> rule;

  // Of the rule's last run. The end of the call publishes them.
  private @Nullable R result;
  private @Nullable Throwable thrown;

  /** Whether the rule has thrown an error, which passes without a confirmation. */
  private volatile boolean broken;

  private RuleCall(
      NamedCollection data, SharedKey place, Executor executor, Mode mode, StoredRule<R> rule) {
    super(data, place, executor, mode);
    this.rule = rule;
  }

  /** Begins a call whose rule runs on the calling thread, which must then {@link #await} it. */
  static <R> RuleCall<R> beginOn(
      WaitingThread thread,
      NamedCollection data,
      SharedKey place,
      Duration wait,
      StoredRule<R> rule) {
    long waitNanos = Locks.waitNanos(wait);
    Deciding.checkBlocking(data.index(), place);
    RuleCall<R> call = new RuleCall<>(data, place, thread, thread.mode, rule);
    thread.checkMayWaitFor(call);
    call.start(waitNanos);
    return call;
  }

  /** Returns or throws the result of a call from {@link #beginOn}. */
  R await() {
    ((WaitingThread) executor).serve(this);
    return outcome();
  }

  long argumentBytes() {
    return rule.argumentBytes();
  }

  /**
   * Makes a call whose further runs of the rule take a thread of the listeners.
   *
   * @param translate replaces each exception of the call. It may run on the event loop
   */
  static <R> CompletableFuture<R> begin(
      NamedCollection data,
      SharedKey place,
      Duration wait,
      Mode mode,
      StoredRule<R> rule,
      UnaryOperator<RuntimeException> translate) {
    long waitNanos = Locks.waitNanos(wait);
    var unused = place.toOverlayKey();
    Executor callbacks = data.writes().calls().callbacks();
    RuleCall<R> call;
    try {
      call = new RuleCall<>(data, place, callbacks, mode, rule);
    } catch (OverlayException late) {
      WriteFuture<R> refused = new WriteFuture<>(callbacks);
      data.index().faults().writeFailed(refused, data.describe(), late);
      refused.fail(late);
      return refused;
    }
    WriteFuture<R> future = new WriteFuture<>(callbacks, call::giveUp);
    var _ = call.ended.whenComplete((done, failure) -> call.complete(future, translate));
    call.start(waitNanos);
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
      data.index().faults().writeFailed(future, data.describe(), why);
    }
    future.fail(why);
  }

  /** Behind another call of its key, it needs a turn anyway, and would only keep a stale result. */
  private void start(long waitNanos) {
    Value.Dictionary read = ownCopy();
    CallMemory.Share admitted = admit(rule.argumentBytes());
    if (admitted == null) {
      return;
    } else if (!rule.repeatable() || !admitted.isFirst()) {
      request(waitNanos, rule.repeatable());
      return;
    }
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
      Verdict<Value, R> verdict = rule.verdict().apply(old == null ? null : old.value());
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
