package dev.starling.core.comms;

import dev.starling.core.api.OverlayLimits;
import dev.starling.core.link.Links;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Relayed;
import dev.starling.core.message.Lane;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The messages of other nodes that wait at this relay, for each next hop and lane. */
final class Forwarding {
  /** While a lane holds more, further messages are dropped. */
  static final long MAX_BYTES = 1 << 20;

  /** Counts for each message beside its bodies. */
  private static final long MESSAGE_BYTES = 128;

  private record Entry(Relayed message, long bytes, long arrivedNanos) {
    /** Returns 0 or less if the message has expired. */
    long leftMillis(Now now) {
      return message.lifetimeMillis() == Relayed.FOREVER
          ? Long.MAX_VALUE
          : message.lifetimeMillis() - (now.nanos() - arrivedNanos) / 1_000_000;
    }
  }

  private static final class Waiting {
    final Queue<Entry> entries = new ArrayDeque<>();
    long bytes;
  }

  private final Links links;
  private final Map<String, Map<Lane, Waiting>> hops = new HashMap<>();
  private long drops;
  private long expired;

  Forwarding(Links links) {
    this.links = links;
  }

  /** Queues a message for a connected node, or drops it if too much waits. */
  void add(Now now, String hop, Relayed message) {
    Waiting waiting =
        hops.computeIfAbsent(hop, none -> new EnumMap<>(Lane.class))
            .computeIfAbsent(message.lane(), none -> new Waiting());
    dropExpired(now, waiting);
    if (waiting.bytes > MAX_BYTES) {
      drops++;
      return;
    }
    long bytes = MESSAGE_BYTES + bodyBytes(message.payload());
    waiting.entries.add(new Entry(message, bytes, now.nanos()));
    waiting.bytes += bytes;
    links.wake(hop, message.lane());
  }

  private static long bodyBytes(CommsMessage.Relayable payload) {
    if (payload instanceof CommsMessage.Topical topical) {
      return bodyBytes(topical.payload());
    } else if (payload instanceof CommsMessage.Critical critical) {
      return critical.bodies().stream().mapToLong(OverlayLimits::size).sum();
    }
    return payload instanceof CommsMessage.Ordinary one ? OverlayLimits.size(one.body()) : 0;
  }

  private void dropExpired(Now now, Waiting waiting) {
    while (!waiting.entries.isEmpty() && waiting.entries.element().leftMillis(now) <= 0) {
      waiting.bytes -= waiting.entries.remove().bytes();
      expired++;
    }
  }

  /** Returns the next message with what is left of its lifetime; null if none waits. */
  @Nullable Relayed poll(Now now, String hop, Lane lane) {
    Map<Lane, Waiting> lanes = hops.get(hop);
    Waiting waiting = lanes == null ? null : lanes.get(lane);
    if (waiting == null) {
      return null;
    }
    dropExpired(now, waiting);
    Entry next = waiting.entries.poll();
    if (next == null) {
      return null;
    }
    waiting.bytes -= next.bytes();
    long leftMillis = next.leftMillis(now);
    return next.message().forwarded(leftMillis == Long.MAX_VALUE ? Relayed.FOREVER : leftMillis);
  }

  void handleDisconnected(String hop) {
    Map<Lane, Waiting> lanes = hops.remove(hop);
    if (lanes != null) {
      lanes.values().forEach(waiting -> drops += waiting.entries.size());
    }
  }

  long drops() {
    return drops + expired;
  }

  long expired() {
    return expired;
  }
}
