package dev.starling.core.outbox;

import dev.starling.core.port.Now;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The date, as well as this node knows it. A clock that was never set yields to that of a peer. */
final class WallClock {
  /** The start of 2026. A clock that shows less was never set. */
  private static final long PLAUSIBLE_MILLIS = 1_767_225_600_000L;

  private final Function<Now, OptionalLong> members;

  /** The time of a receiver when it last answered. A node without shared data knows no other. */
  private @Nullable Now told;

  WallClock(Function<Now, OptionalLong> members) {
    this.members = members;
  }

  static boolean isSet(long epochMillis) {
    return epochMillis >= PLAUSIBLE_MILLIS;
  }

  void handleReceiverTime(Now now, long epochMillis) {
    told = new Now(now.nanos(), epochMillis);
  }

  /** Returns the time of other nodes; empty if none has told it. */
  OptionalLong peerMillis(Now now) {
    OptionalLong median = members.apply(now);
    return told == null || isSet(median.orElse(0))
        ? median
        : OptionalLong.of(told.epochMillis() + (now.nanos() - told.nanos()) / 1_000_000);
  }

  long millis(Now now) {
    long peer = isSet(now.epochMillis()) ? 0 : peerMillis(now).orElse(0);
    return isSet(peer) ? peer : now.epochMillis();
  }
}
