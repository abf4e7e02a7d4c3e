package dev.starling.bucket4j;

import dev.starling.core.value.SharedEntry;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.expiration.FixedTtlExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.remote.RemoteBucketState;

/**
 * Chooses the time to live of a bucket.
 *
 * <p>A strategy derives that time from the new state, but an update needs it before it has the
 * lock. So the first attempt uses an estimate, with a reserve for the tokens that others take
 * meanwhile. If that does not fit, the next attempt uses twice the time that was needed. It fails
 * only if the need has doubled, so a caller of a busy key makes few attempts.
 */
final class Expiry {
  /** The longest time to live of an entry. It stands for "no expiry". */
  private static final long MAX_MILLIS = SharedEntry.MAX_TTL.toMillis();

  /** An estimate may always be too long by this much. */
  private static final long TOLERANCE_MILLIS = 1_000;

  private final ExpirationAfterWriteStrategy strategy;

  Expiry(ExpirationAfterWriteStrategy strategy) {
    this.strategy = strategy;
  }

  /** Returns how long the strategy keeps a state. */
  long neededMillis(RemoteBucketState state, long nowNanos) {
    long millis = strategy.calculateTimeToLiveMillis(state, nowNanos);
    return millis <= 0 ? MAX_MILLIS : Math.min(millis, MAX_MILLIS);
  }

  long firstMillis(long estimatedMillis) {
    return withReserve(estimatedMillis, estimatedMillis / 4);
  }

  long nextMillis(long neededMillis) {
    return withReserve(neededMillis, neededMillis);
  }

  /** Returns whether an estimate is so long that the bucket would take room for no reason. */
  static boolean isWasteful(long ttlMillis, long neededMillis) {
    return ttlMillis > 2 * neededMillis + TOLERANCE_MILLIS;
  }

  private long withReserve(long millis, long reserveMillis) {
    return strategy instanceof FixedTtlExpirationAfterWriteStrategy
        ? millis
        : Math.min(millis + reserveMillis, MAX_MILLIS);
  }
}
