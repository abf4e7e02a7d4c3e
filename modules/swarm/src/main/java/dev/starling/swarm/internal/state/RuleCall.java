package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.loop.CallMemory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An atomic call of one key that a function of this JVM decides. */
final class RuleCall<R extends @Nullable Object> extends ResultCall<R> {
  /**
   * How a call decides on the stored value of its key.
   *
   * @param argumentBytes what it keeps of the caller's values
   */
  record StoredRule<R extends @Nullable Object>(
      CallKind kind, long argumentBytes, Function<@Nullable Value, Verdict<Value, R>> verdict) {}

  private final StoredRule<R> rule;

  private RuleCall(
      NamedCollection data, SharedKey place, Executor executor, Mode mode, StoredRule<R> rule) {
    super(data, place, executor, mode);
    this.rule = rule;
  }

  /** See {@link ResultCall#beginOn}. */
  static <R> RuleCall<R> beginOn(
      WaitingThread thread,
      NamedCollection data,
      SharedKey place,
      Duration wait,
      StoredRule<R> rule) {
    Deciding.checkBlocking(data.index(), place);
    Deciding.checkCall(data.index(), place, rule.kind());
    return beginOn(thread, wait, (on, mode) -> new RuleCall<>(data, place, on, mode, rule));
  }

  /** See {@link ResultCall#begin}. */
  static <R extends @Nullable Object> CompletableFuture<R> begin(
      NamedCollection data,
      SharedKey place,
      Duration wait,
      Mode mode,
      StoredRule<R> rule,
      UnaryOperator<RuntimeException> translate) {
    var _ = place.toOverlayKey();
    Deciding.checkCall(data.index(), place, rule.kind());
    return begin(
        data, wait, mode, (on, _) -> new RuleCall<>(data, place, on, mode, rule), translate);
  }

  @Override
  protected boolean mayWrite() {
    return rule.kind() != CallKind.READ;
  }

  long argumentBytes() {
    return rule.argumentBytes();
  }

  /** Behind another call of its key, it needs a turn anyway, and would only keep a stale result. */
  @Override
  void start(long waitNanos) {
    Value.Dictionary read = ownCopy();
    CallMemory.Share admitted = admit(key, rule.argumentBytes());
    if (admitted == null) {
      return;
    } else if (!rule.kind().isRepeatable() || !admitted.isFirst()) {
      request(waitNanos, rule.kind().isRepeatable());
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
    Deciding scope = new Deciding(this, rule.kind());
    try {
      Verdict<Value, R> verdict =
          scope.call(() -> rule.verdict().apply(old == null ? null : old.value()));
      result = verdict.result();
      Value value = verdict.value();
      if (value != null) {
        return data.toStored(old, value, verdict.ttlMillis(), scope.putTtlMillis());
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
}
