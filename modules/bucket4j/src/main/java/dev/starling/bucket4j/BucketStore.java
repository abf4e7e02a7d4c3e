package dev.starling.bucket4j;

import dev.starling.core.api.LockException;
import dev.starling.swarm.SharedMap;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.Request;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of Bucket4j as updates of a map. A value is a state in Bucket4j's own versioned
 * format, or empty for a removed bucket.
 *
 * <p><b>Invariant: a result that has changed a bucket is returned only after its update has
 * succeeded.</b> This node's copy may be old, so it serves only to estimate the {@link Expiry}.
 */
final class BucketStore {
  /** An earlier write with an unknown outcome could undo a removal, but not this value. */
  private static final byte[] REMOVED = {};

  private static final long REMOVED_MILLIS = 60_000;

  private final SharedMap<String, byte[]> map;
  private final Expiry expiry;
  private final LongSupplier clockNanos;

  BucketStore(SharedMap<String, byte[]> map, Expiry expiry, LongSupplier clockNanos) {
    this.map = map;
    this.expiry = expiry;
    this.clockNanos = clockNanos;
  }

  <T> CommandResult<T> execute(String bucket, Request<T> request, Deadline deadline) {
    String key = MapKeys.of(bucket);
    long ttlMillis = expiry.firstMillis(run(request, map.get(key)).neededMillis());
    for (boolean isEstimate = true; ; isEstimate = false) {
      Attempt<T> attempt = new Attempt<>(request, ttlMillis, isEstimate);
      boolean isWritten = update(key, ttlMillis, deadline, attempt);
      Outcome<T> outcome = Objects.requireNonNull(attempt.outcome);
      if (isWritten || !outcome.entry().isStateModified()) {
        return outcome.result();
      }
      ttlMillis = expiry.nextMillis(outcome.neededMillis());
    }
  }

  /**
   * Returns whether the key had a value. It writes {@link #REMOVED} again if it finds that, since
   * the earlier removal may not have reached a majority.
   */
  boolean remove(String bucket, Deadline deadline) {
    return update(MapKeys.of(bucket), REMOVED_MILLIS, deadline, old -> old.map(any -> REMOVED));
  }

  /** Writes the value that {@code change} returns. Returns false if it has returned none. */
  private boolean update(
      String key,
      long ttlMillis,
      Deadline deadline,
      Function<Optional<byte[]>, Optional<byte[]>> change) {
    long waitNanos = deadline.remainingNanos();
    if (waitNanos <= 0) {
      throw deadline.exceeded("earlier calls or attempts have taken that time");
    }
    try {
      map.expireAfterWrite(Duration.ofMillis(ttlMillis))
          .update(
              key, Duration.ofNanos(waitNanos), old -> change.apply(old).orElseThrow(NoWrite::new));
      return true;
    } catch (NoWrite e) {
      return false;
    } catch (LockException e) {
      throw e.reason() == LockException.Reason.TAKEN
          ? deadline.exceeded(String.valueOf(e.getMessage()))
          : e;
    }
  }

  private <T> Outcome<T> run(Request<T> request, Optional<byte[]> stored) {
    byte[] state = stored.filter(bytes -> bytes.length > 0).orElse(null);
    MutableBucketEntry entry = new MutableBucketEntry(state);
    // Not the time of the request, which may have waited for the lock since.
    long nowNanos = clockNanos.getAsLong();
    CommandResult<T> result = request.getCommand().execute(entry, nowNanos);
    long neededMillis = entry.exists() ? expiry.neededMillis(entry.get(), nowNanos) : 1;
    return new Outcome<>(result, entry, neededMillis);
  }

  /** What a command has made of a bucket, and how long that state must live. */
  private record Outcome<T>(CommandResult<T> result, MutableBucketEntry entry, long neededMillis) {}

  /** Runs a command under the lock. Returns its new state, if the chosen time to live fits it. */
  private final class Attempt<T> implements Function<Optional<byte[]>, Optional<byte[]>> {
    private final Request<T> request;
    private final long ttlMillis;
    private final boolean isEstimate;
    private @Nullable Outcome<T> outcome;

    Attempt(Request<T> request, long ttlMillis, boolean isEstimate) {
      this.request = request;
      this.ttlMillis = ttlMillis;
      this.isEstimate = isEstimate;
    }

    @Override
    public Optional<byte[]> apply(Optional<byte[]> stored) {
      outcome = run(request, stored);
      if (!outcome.entry().isStateModified() || !fits(outcome.neededMillis())) {
        return Optional.empty();
      }
      return Optional.of(outcome.entry().getStateBytes(request.getBackwardCompatibilityVersion()));
    }

    /** Only an estimate can be too long, so that the attempts come to an end. */
    private boolean fits(long neededMillis) {
      return ttlMillis >= neededMillis
          && !(isEstimate && Expiry.isWasteful(ttlMillis, neededMillis));
    }
  }

  /** Ends an update without a write. */
  private static final class NoWrite extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoWrite() {
      super(null, null, false, false);
    }
  }
}
