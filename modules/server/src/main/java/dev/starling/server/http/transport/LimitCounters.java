package dev.starling.server.http.transport;

import java.util.EnumMap;
import java.util.Map;

/** Counts how often clients have exceeded each limit of the HTTP interface. Thread-safe. */
public final class LimitCounters {
  /** A limit. Its name in lower case is the label of its metric. */
  public enum Limit {
    CONNECTIONS,
    PIPELINING,
    REQUESTS,
    EVENT_STREAMS
  }

  private final Map<Limit, Long> counts = new EnumMap<>(Limit.class);

  public synchronized void increment(Limit limit) {
    counts.put(limit, get(limit) + 1);
  }

  public synchronized long get(Limit limit) {
    return counts.getOrDefault(limit, 0L);
  }
}
