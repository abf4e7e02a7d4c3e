package dev.starling.server.http;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts how often clients have exceeded each limit of the HTTP interface. Thread-safe. */
final class LimitCounters {
  /** A limit. Its name in lower case is the label of its metric. */
  enum Limit {
    CONNECTIONS,
    PIPELINING,
    REQUESTS,
    EVENT_STREAMS
  }

  private final AtomicLongArray counts = new AtomicLongArray(Limit.values().length);

  void increment(Limit limit) {
    counts.incrementAndGet(limit.ordinal());
  }

  long get(Limit limit) {
    return counts.get(limit.ordinal());
  }
}
