package dev.starling.bucket4j;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.value.SharedEntry;
import dev.starling.swarm.internal.host.AtomicMap;
import dev.starling.swarm.internal.host.Verdict;
import io.github.bucket4j.TimeoutException;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs the commands of Bucket4j as atomic calls of a map. A value is a state in Bucket4j's own
 * versioned format, or empty for a bucket that release 0.11 has removed.
 */
final class BucketStore {
  /** The longest time to live of an entry. It stands for "no expiry". */
  private static final long MAX_TTL_MILLIS = SharedEntry.MAX_TTL.toMillis();

  /** The longest wait that a call accepts. */
  private static final long MAX_WAIT_NANOS = Duration.ofDays(366).toNanos();

  private final AtomicMap<String, byte[]> map;
  private final ExpirationAfterWriteStrategy expiry;
  private final LongSupplier clockNanos;
  private final Duration timeout;

  BucketStore(
      AtomicMap<String, byte[]> map,
      ExpirationAfterWriteStrategy expiry,
      LongSupplier clockNanos,
      long timeoutNanos) {
    this.map = map;
    this.expiry = expiry;
    this.clockNanos = clockNanos;
    this.timeout = Duration.ofNanos(Math.min(timeoutNanos, MAX_WAIT_NANOS));
  }

  /** Returns the rule that runs a command. It may run again, with a later state. */
  <T> Function<Optional<byte[]>, Verdict<byte[], CommandResult<T>>> executing(Request<T> request) {
    return stored -> {
      MutableBucketEntry entry =
          new MutableBucketEntry(stored.filter(bytes -> bytes.length > 0).orElse(null));
      // Not the time of the request, which may have waited for its turn since.
      long nowNanos = clockNanos.getAsLong();
      CommandResult<T> result = request.getCommand().execute(entry, nowNanos);
      if (!entry.isStateModified()) {
        return Verdict.keep(result);
      }
      long millis = expiry.calculateTimeToLiveMillis(entry.get(), nowNanos);
      return Verdict.put(
          entry.getStateBytes(request.getBackwardCompatibilityVersion()),
          millis <= 0 ? MAX_TTL_MILLIS : Math.min(millis, MAX_TTL_MILLIS),
          result);
    };
  }

  /** The rule that removes a bucket, and tells whether its key had a value. */
  static Verdict<byte[], Boolean> removing(Optional<byte[]> stored) {
    return stored.isPresent() ? Verdict.remove(true) : Verdict.keep(false);
  }

  <R> R call(String bucket, Function<Optional<byte[]>, Verdict<byte[], R>> rule) {
    long startNanos = System.nanoTime();
    try {
      return map.decide(MapKeys.of(bucket), timeout, rule);
    } catch (RuntimeException e) {
      throw translate(e, startNanos);
    }
  }

  <R> CompletableFuture<R> callAsync(
      String bucket, Function<Optional<byte[]>, Verdict<byte[], R>> rule) {
    long startNanos = System.nanoTime();
    return map.decideAsync(
        MapKeys.of(bucket), timeout, 0, rule, failure -> translate(failure, startNanos));
  }

  /** Returns the exception by which users of Bucket4j know a timeout, if no answer has come. */
  private RuntimeException translate(RuntimeException failure, long startNanos) {
    long tookNanos = System.nanoTime() - startNanos;
    boolean unanswered =
        failure instanceof LockException refused
            ? refused.reason() == LockException.Reason.TAKEN
                || refused.reason() == LockException.Reason.UNAVAILABLE
            : failure instanceof OutcomeUnknownException;
    if (!unanswered) {
      return failure;
    }
    TimeoutException late =
        new TimeoutException(
            "no decision, with a request timeout of "
                + timeout.toMillis()
                + " ms: "
                + failure.getMessage(),
            tookNanos,
            timeout.toNanos());
    late.addSuppressed(failure);
    return late;
  }
}
