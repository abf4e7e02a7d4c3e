package dev.starling.core.topic;

import dev.starling.core.comms.Completion;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Keeps a silent node from delaying each receipt until its timeout. A slow node still delays them,
 * because that holds a publisher to the speed of the link.
 *
 * <p>A node is silent if copies have waited for a second, none has left, and no byte has come from
 * it. Only copies that are in a queue are noted here, so the queues bound this state.
 *
 * <p>Once much waits for a silent node, receipts wait for it again, or a fast publisher would
 * overflow its queue.
 */
final class SilentReaders implements Timed {
  private static final long SILENCE_NANOS = 1_000_000_000;
  private static final long CHECK_NANOS = 100_000_000;

  // Well below the limits of the queue for a node.
  private static final int MAX_VALUES = 4_096;
  private static final long MAX_BYTES = 2 << 20;

  private final ToLongFunction<String> silentNanos;
  private final Map<String, Backlog> backlogs = new LinkedHashMap<>();
  private long checkedNanos;

  /** The copies for one node that have no outcome. */
  private final class Backlog {
    private final String node;
    private final Set<Publication> waiting = new LinkedHashSet<>();
    private int values;
    private long bytes;
    private long departures;
    private long checkedDepartures;
    private long movedNanos;

    Backlog(Now now, String node) {
      this.node = node;
      this.movedNanos = now.nanos();
    }

    void add(Publication message, long size) {
      values += message.values.size();
      bytes += size;
      if (values <= MAX_VALUES && bytes <= MAX_BYTES) {
        waiting.add(message);
      }
    }

    void remove(Publication message, long size) {
      waiting.remove(message);
      departures++;
      values -= message.values.size();
      bytes -= size;
      if (values == 0) {
        backlogs.remove(node);
      }
    }

    void check(Now now) {
      if (departures != checkedDepartures) {
        checkedDepartures = departures;
        movedNanos = now.nanos();
      } else if (now.nanos() - movedNanos >= SILENCE_NANOS
          && silentNanos.applyAsLong(node) >= SILENCE_NANOS) {
        waiting.forEach(message -> message.stopWaitingFor(node));
        waiting.clear();
      }
    }
  }

  SilentReaders(ToLongFunction<String> silentNanos) {
    this.silentNanos = silentNanos;
  }

  /** Notes a copy that is about to be sent, and returns the callback to use for {@code last}. */
  Completion watch(Now now, String node, Publication message, long bytes, Completion last) {
    if (backlogs.isEmpty()) {
      checkedNanos = now.nanos();
    }
    Backlog backlog = backlogs.computeIfAbsent(node, none -> new Backlog(now, node));
    backlog.add(message, bytes);
    backlog.check(now);
    return outcome -> {
      backlog.remove(message, bytes);
      last.complete(outcome);
    };
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      checkedNanos = now.nanos();
      backlogs.values().forEach(backlog -> backlog.check(now));
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return backlogs.isEmpty() ? Long.MAX_VALUE : checkedNanos + CHECK_NANOS - now.nanos();
  }
}
