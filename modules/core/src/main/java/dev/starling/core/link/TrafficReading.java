package dev.starling.core.link;

import dev.starling.core.api.LinkTraffic;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of a link after the last input that concerned it. They also tell what time alone
 * changes, so an idle link need not be read again.
 *
 * @param freshUntilNanos until when the measured queue counts
 * @param dueNanos when the oldest mark should have been confirmed; null if none is under way
 */
record TrafficReading(LinkTraffic measured, long freshUntilNanos, @Nullable Long dueNanos) {
  LinkTraffic at(long nanos) {
    long queueNanos =
        Math.max(
            nanos - freshUntilNanos < 0 ? measured.queueDelayNanos() : 0,
            dueNanos == null ? 0 : nanos - dueNanos);
    return new LinkTraffic(
        measured.node(),
        measured.sentBitsPerSecond(),
        measured.rateBitsPerSecond(),
        queueNanos,
        measured.overloaded());
  }
}
