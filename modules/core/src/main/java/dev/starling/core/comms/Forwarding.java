package dev.starling.core.comms;

import dev.starling.core.link.Links;
import dev.starling.core.link.Passing;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Relayed;
import dev.starling.core.message.Lane;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages of other nodes that wait at this relay, for each next hop and lane. Their origins
 * take turns, so that a flood of one does not delay the others.
 */
final class Forwarding {
  /** While a lane holds more, it drops the messages of origins that have more than their part. */
  static final long MAX_BYTES = 1 << 20;

  /** Counts for each message beside its bodies. */
  private static final long MESSAGE_BYTES = 128;

  /** Counts for each number in a list, such as the verdicts of a receipt. */
  private static final long NUMBER_BYTES = 32;

  /**
   * Small messages with a lifetime are taken up to this, so that large ones do not keep them out.
   */
  private static final long MAX_WITH_SMALL_BYTES = MAX_BYTES * 3 / 2;

  /** The receipts of one restricted leaf that need not wait, in each second. */
  private static final long PROMPT_BYTES = 8 * MESSAGE_BYTES;

  private static final class Entry implements Overtaking.Waiting {
    final Relayed message;
    private final long bytes;
    private final long arrivedNanos;

    Entry(Relayed message, long bytes, long arrivedNanos) {
      this.message = message;
      this.bytes = bytes;
      this.arrivedNanos = arrivedNanos;
    }

    @Override
    public @Nullable Flow flow(String hop) {
      return Flow.of(hop, message);
    }

    @Override
    public boolean isMark() {
      CommsMessage.Ordinary content = Flow.content(message.payload());
      return content != null
          && Flow.values(message.payload() instanceof CommsMessage.Topical, content.body()) == 0;
    }

    @Override
    public long bytes() {
      return bytes;
    }

    @Override
    public long queuedNanos() {
      return arrivedNanos;
    }

    @Override
    public long lifetimeNanos() {
      return message.lifetimeMillis() == Relayed.FOREVER
          ? QueuedMessage.NEVER
          : Math.min(message.lifetimeMillis(), Long.MAX_VALUE / 1_000_000) * 1_000_000;
    }

    /** Returns 0 or less if the message has expired. */
    long leftMillis(Now now) {
      return message.lifetimeMillis() == Relayed.FOREVER
          ? Long.MAX_VALUE
          : message.lifetimeMillis() - (now.elapsedNanos() - arrivedNanos) / 1_000_000;
    }
  }

  /** The messages of one origin. */
  private static final class Backlog {
    final Deque<Entry> entries = new ArrayDeque<>();
    long bytes;

    /** Null until a message with a lifetime waits. */
    @Nullable Overtaking<Entry> overtaking;
  }

  /** The messages of one lane. */
  private static final class Waiting {
    /** In the order of their turns. */
    final Map<String, Backlog> origins = new LinkedHashMap<>();

    long bytes;

    Entry remove(Backlog backlog) {
      return subtract(backlog, backlog.entries.remove());
    }

    Entry subtract(Backlog backlog, Entry entry) {
      backlog.bytes -= entry.bytes;
      bytes -= entry.bytes;
      return entry;
    }
  }

  private final Links links;
  private final Dating dating;
  private final Map<String, Map<Lane, Waiting>> hops = new HashMap<>();
  private final Map<String, Long> promptBytes = new HashMap<>();
  private long promptSecond;
  private long drops;
  private long expired;

  Forwarding(Links links, Dating dating) {
    this.dating = dating;
    this.links = links;
  }

  /**
   * Counts a receipt of a restricted leaf, and returns false if it must be queued. Behind a large
   * message, it could come after the deadline of what it confirms.
   */
  boolean passesAtOnce(Now now, Relayed receipt) {
    long second = now.nanos() / 1_000_000_000;
    if (second != promptSecond) {
      promptSecond = second;
      promptBytes.clear();
    }
    long bytes = MESSAGE_BYTES + bodyBytes(receipt.payload());
    return promptBytes.merge(receipt.origin(), bytes, Long::sum) <= PROMPT_BYTES;
  }

  /**
   * Queues a message for a connected node, or drops it if too much waits. A receipt waits among the
   * critical messages, because its own lane has neither turns nor a window.
   */
  void add(Now now, String hop, Relayed message) {
    Lane lane = message.lane().isControl() ? Lane.CRITICAL : message.lane();
    Waiting waiting =
        hops.computeIfAbsent(hop, none -> new EnumMap<>(Lane.class))
            .computeIfAbsent(lane, none -> new Waiting());
    Backlog before = waiting.origins.get(message.origin());
    if (before != null) {
      dropExpired(now, waiting, before);
    }
    boolean isGreedy = before != null && before.bytes >= MAX_BYTES / waiting.origins.size();
    if (waiting.bytes > (isGreedy ? MAX_BYTES : 2 * MAX_BYTES) && !fitsAsSmall(waiting, message)) {
      drops++;
      return;
    }
    long bytes = MESSAGE_BYTES + bodyBytes(message.payload());
    Backlog backlog = waiting.origins.computeIfAbsent(message.origin(), none -> new Backlog());
    backlog.entries.add(new Entry(message, bytes, now.elapsedNanos()));
    backlog.bytes += bytes;
    waiting.bytes += bytes;
    links.wake(hop, lane);
    if (mayPass(message)) {
      backlog.overtaking = backlog.overtaking == null ? new Overtaking<>() : backlog.overtaking;
      links.letPass(hop, lane);
    }
  }

  private static boolean mayPass(Relayed message) {
    return message.lifetimeMillis() != Relayed.FOREVER
        && message.lane() != Lane.CRITICAL
        && !message.lane().isControl();
  }

  private static boolean fitsAsSmall(Waiting waiting, Relayed message) {
    return mayPass(message)
        && waiting.bytes <= MAX_WITH_SMALL_BYTES
        && bodyBytes(message.payload()) <= Passing.SMALL_BYTES;
  }

  private static long bodyBytes(CommsMessage.Relayable payload) {
    if (payload instanceof CommsMessage.Topical topical) {
      return bodyBytes(topical.payload());
    } else if (payload instanceof StoredMessage.Batch batch) {
      return batch.bodyBytes();
    } else if (payload instanceof CommsMessage.Critical critical) {
      return critical.bodies().stream().mapToLong(OverlayLimits::size).sum();
    } else if (payload instanceof CommsMessage.CriticalAck ack) {
      return NUMBER_BYTES * ack.refused().size();
    } else if (payload instanceof StoredMessage.Answer answer) {
      return NUMBER_BYTES * answer.verdicts().size();
    } else if (payload instanceof StoredMessage.Ask ask) {
      return NUMBER_BYTES * ask.withdrawn().size();
    }
    return payload instanceof CommsMessage.Ordinary one ? OverlayLimits.size(one.body()) : 0;
  }

  private void dropExpired(Now now, Waiting waiting, Backlog backlog) {
    while (!backlog.entries.isEmpty() && backlog.entries.element().leftMillis(now) <= 0) {
      waiting.remove(backlog);
      expired++;
    }
  }

  /** Returns the next message with what is left of its lifetime; null if none waits. */
  @Nullable Relayed poll(Now now, String hop, Lane lane) {
    Map<Lane, Waiting> lanes = hops.get(hop);
    Waiting waiting = lanes == null ? null : lanes.get(lane);
    while (waiting != null && !waiting.origins.isEmpty()) {
      String origin = waiting.origins.keySet().iterator().next();
      Backlog backlog = Objects.requireNonNull(waiting.origins.remove(origin));
      dropExpired(now, waiting, backlog);
      if (!backlog.entries.isEmpty()) {
        Entry next = waiting.remove(backlog);
        if (!backlog.entries.isEmpty()) {
          waiting.origins.put(origin, backlog);
        }
        return forward(now, hop, next);
      }
    }
    return null;
  }

  /** Same as {@link #poll} for a message that has to pass the others. */
  @Nullable Relayed pollPassing(Now now, String hop, @Nullable Flow unfinished, Passing turn) {
    Waiting waiting = hops.getOrDefault(hop, Map.of()).get(turn.lane());
    if (waiting == null) {
      return null;
    }
    for (Backlog backlog : waiting.origins.values()) {
      while (backlog.overtaking != null) {
        Entry next = backlog.overtaking.poll(now, backlog.entries, hop, unfinished, turn);
        if (next == null) {
          break;
        }
        if (waiting.subtract(backlog, next).leftMillis(now) > 0) {
          return forward(now, hop, next);
        }
        expired++;
      }
    }
    return null;
  }

  private Relayed forward(Now now, String hop, Entry entry) {
    long leftMillis = entry.leftMillis(now);
    if (leftMillis == Long.MAX_VALUE) {
      return entry.message.forwarded(Relayed.FOREVER);
    }
    Relayed next = entry.message.forwarded(leftMillis);
    return mayPass(next)
        ? next.with(dating.date(now, hop, next.payload(), entry.bytes, leftMillis), leftMillis)
        : next;
  }

  void handleDisconnected(String hop) {
    Map<Lane, Waiting> lanes = hops.remove(hop);
    if (lanes != null) {
      for (Waiting waiting : lanes.values()) {
        waiting.origins.values().forEach(backlog -> drops += backlog.entries.size());
      }
    }
  }

  long drops() {
    return drops + expired;
  }

  long expired() {
    return expired;
  }
}
