package dev.starling.core.outbox;

import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Gives the receiver of a pattern's messages only as many as it handles in a second and a round
 * trip. If it is cut off, it works through them while another node gets them, too.
 */
final class WorkLimit {
  /** So many more let the limit start and grow. */
  private static final int SPARE = 8;

  private static final long WORK_NANOS = 1_000_000_000;
  private static final long MAX_ROUND_TRIP_NANOS = 5_000_000_000L;

  private final Deque<Long> handledNanos = new ArrayDeque<>(0);
  private long roundTripNanos;

  void handleRoundTrip(long nanos) {
    roundTripNanos = Math.min(nanos, MAX_ROUND_TRIP_NANOS);
  }

  void handleDelivered(Now now, long count) {
    for (long i = 0; i < count; i++) {
      handledNanos.add(now.nanos());
    }
    forgetOld(now);
  }

  void forgetOld(Now now) {
    while (handledNanos.size() > 2 * StoredMessage.WINDOW
        || (!handledNanos.isEmpty()
            && now.nanos() - handledNanos.element() > WORK_NANOS + roundTripNanos)) {
      handledNanos.remove();
    }
  }

  /** Returns how many more may leave. Less than a quarter of the limit is not worth a batch. */
  long room(long unconfirmed) {
    int limit = SPARE + handledNanos.size();
    return limit - unconfirmed < (limit - SPARE) / 4 ? 0 : limit - unconfirmed;
  }
}
