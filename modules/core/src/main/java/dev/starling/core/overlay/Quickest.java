package dev.starling.core.overlay;

import dev.starling.core.port.Now;
import java.util.List;
import java.util.function.Supplier;

/**
 * The members that have completed the last majority. Only they are asked for the next one, as long
 * as they answer quickly. The others are spared a message and a sync of their disks.
 */
public final class Quickest {
  /** After this time without a majority, all are asked. */
  private static final long QUICK_NANOS = 5_000_000;

  /** All are asked once in so many times, since another member may be quicker by now. */
  private static final int ROUND = 64;

  private List<String> members = List.of();
  private long majorities;

  /** Returns whom to ask in a wait that has begun at that time; empty for all. */
  public List<String> toAsk(Now now, long sinceNanos) {
    if (untilSlowNanos(now, sinceNanos) <= 0) {
      members = List.of();
    }
    return members;
  }

  /** Returns the nanoseconds until such a wait must ask all; {@link Long#MAX_VALUE} if it does. */
  public long untilSlowNanos(Now now, long sinceNanos) {
    return members.isEmpty() ? Long.MAX_VALUE : sinceNanos + QUICK_NANOS - now.nanos();
  }

  /** Such a wait has its majority. */
  public void handleMajority(Now now, long sinceNanos, Supplier<List<String>> answered) {
    boolean keeps = now.nanos() - sinceNanos < QUICK_NANOS && ++majorities % ROUND != 0;
    members = keeps ? answered.get() : List.of();
  }
}
