package dev.starling.core.topic;

import dev.starling.core.api.OverlayLimits;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Completion;
import dev.starling.core.comms.TopicChannel;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.topic.Audience.Subscriber;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Numbers what this node publishes, and sends it to the other subscribers.
 *
 * <p>A receiver finds a gap when a later number arrives. To show the loss of the last messages,
 * too, a critical <i>mark</i> with the last number follows them. It is sent only when none of them
 * waits any more, since it would overtake them. While some may wait where this node cannot see
 * them, as at a relay, marks have the priority of the stream instead, and are repeated.
 */
final class Streams implements Timed {
  private static final long MARK_NANOS = 500_000_000;

  /** Marks that are not critical follow each other after at most this many checks. */
  private static final int MAX_CHECKS_BETWEEN_MARKS = 64;

  private final TopicChannel channel;
  private final Audience audience;
  private final SilentReaders silent;
  private final LongSupplier random;
  private final Map<Key, Stream> streams = new LinkedHashMap<>();

  /** Whether a stream may need a mark, or may have lost its readers. */
  private boolean unchecked;

  private long checkedNanos;

  private record Key(String topic, Priority priority) {}

  /** What all readers get alike. It is measured once. */
  private record Load(List<Value> values, long bytes, long lifetimeNanos) {
    static final Load MARK = new Load(List.of(), 0, CommsManager.NO_LIFETIME);

    static Load of(Publication message) {
      long bytes = 0;
      for (Value value : message.values) {
        bytes += OverlayLimits.size(value);
      }
      return new Load(message.values, bytes, message.lifetimeNanos);
    }
  }

  private static final class Stream {
    final long id;
    long number;
    List<Subscriber> audience = List.of();
    List<Reader> readers = List.of();

    Stream(long id) {
      this.id = id;
    }

    /** Adds and removes readers. New ones begin after the current number. */
    void follow(List<Subscriber> current) {
      if (!current.equals(audience)) {
        Map<String, Reader> before = new HashMap<>();
        readers.forEach(reader -> before.put(reader.subscriber.node(), reader));
        readers = new ArrayList<>();
        for (Subscriber subscriber : current) {
          Reader reader = before.get(subscriber.node());
          if (reader == null || reader.subscriber.id() != subscriber.id()) {
            reader = new Reader(subscriber, number);
          }
          reader.subscriber = subscriber;
          readers.add(reader);
        }
      }
      audience = current;
    }
  }

  private static final class Reader {
    Subscriber subscriber;

    /** It has received or counted all messages up to this number that were meant for it. */
    long settled;

    /** Its messages and marks without a final outcome. */
    int open;

    /** How often a mark was due since the last message. */
    long checks;

    Reader(Subscriber subscriber, long settled) {
      this.subscriber = subscriber;
      this.settled = settled;
    }
  }

  Streams(TopicChannel channel, Audience audience, SilentReaders silent, LongSupplier random) {
    this.channel = channel;
    this.audience = audience;
    this.silent = silent;
    this.random = random;
  }

  void publish(Now now, Publication message) {
    List<Subscriber> subscribers = audience.of(message.topic);
    if (subscribers.isEmpty()) {
      return;
    }
    Key key = new Key(message.topic, message.priority);
    Stream stream = streams.computeIfAbsent(key, none -> new Stream(random.getAsLong() >>> 1));
    stream.follow(subscribers);
    stream.number += message.values.size();
    Load load = Load.of(message);
    for (Reader reader : stream.readers) {
      if (reader.subscriber.live()) {
        String node = reader.subscriber.node();
        Completion last = message.copyFor(node, channel.isHealthy(node));
        if (message.skipsSilentNodes()) {
          last = silent.watch(now, node, message, load.bytes(), last);
        }
        reader.checks = 0;
        send(now, key, stream, reader, load, key.priority(), last);
      }
    }
    if (!unchecked) {
      checkedNanos = now.nanos();
      unchecked = true;
    }
  }

  private void send(
      Now now,
      Key key,
      Stream stream,
      Reader reader,
      Load load,
      Priority priority,
      Completion last) {
    long number = stream.number;
    Envelope envelope =
        new Envelope(
            key.topic(), reader.subscriber.id(), stream.id, reader.settled, number, load.values());
    reader.open++;
    channel.send(
        now,
        reader.subscriber.node(),
        envelope.toValue(),
        Math.max(1, load.values().size()),
        envelope.headBytes() + load.bytes(),
        priority,
        load.lifetimeNanos(),
        outcome -> {
          reader.open--;
          if (priority == Priority.CRITICAL && hasArrived(outcome)) {
            reader.settled = Math.max(reader.settled, number);
          }
          last.complete(outcome);
        });
  }

  private void mark(Now now, Key key, Stream stream, Reader reader) {
    boolean critical = !channel.mayBeOvertaken(reader.subscriber.node(), key.priority());
    long checks = ++reader.checks;
    if (critical || Long.bitCount(checks) == 1 || checks % MAX_CHECKS_BETWEEN_MARKS == 0) {
      Priority priority = critical ? Priority.CRITICAL : key.priority();
      send(now, key, stream, reader, Load.MARK, priority, Completion.IGNORED);
    }
  }

  private static boolean hasArrived(SendOutcome outcome) {
    return outcome.kind() == SendOutcome.Kind.DELIVERED
        || outcome.reason() == SendOutcome.Reason.NOT_TAKEN;
  }

  void handleAudienceChanged() {
    unchecked |= !streams.isEmpty();
  }

  /** Sends the marks that are due, and removes the streams without readers. */
  void check(Now now) {
    checkedNanos = now.nanos();
    unchecked = false;
    for (Iterator<Map.Entry<Key, Stream>> all = streams.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Key, Stream> entry = all.next();
      Stream stream = entry.getValue();
      stream.follow(audience.of(entry.getKey().topic()));
      for (Reader reader : stream.readers) {
        if (reader.subscriber.live() && reader.settled < stream.number) {
          unchecked = true;
          if (reader.open == 0) {
            mark(now, entry.getKey(), stream, reader);
          }
        }
      }
      if (stream.readers.isEmpty()) {
        all.remove();
      }
    }
  }

  /** This node leaves. No mark can follow the messages that still wait, or are not confirmed. */
  void handleLeave(Now now) {
    streams.forEach(
        (key, stream) -> {
          for (Reader reader : stream.readers) {
            if (reader.open > 0 && reader.settled < stream.number) {
              Value gap = Envelope.gap(key.topic(), reader.subscriber.id(), 0).toValue();
              channel.sendLast(reader.subscriber.node(), gap);
            }
          }
        });
    check(now);
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      check(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return unchecked ? checkedNanos + MARK_NANOS - now.nanos() : Long.MAX_VALUE;
  }
}
