package dev.starling.core.topic;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Completion;
import dev.starling.core.comms.CriticalLedger;
import dev.starling.core.comms.TopicChannel;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.slice.Slices;
import dev.starling.core.topic.Audience.Subscriber;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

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
  private final AbsentSubscribers absent;
  private final CriticalLedger ledger;
  private final LongSupplier random;
  private final Slices slices;
  private final Map<Key, Stream> streams = new LinkedHashMap<>();

  /** Whether a stream may need a mark, or may have lost its readers. */
  private boolean unchecked;

  private long checkedNanos;

  /**
   * In a large fleet, the readers that may lack something. A check visits only these, in slices.
   */
  private final Set<Reader> unsettled = new LinkedHashSet<>();

  private int leftOfCheck;

  private record Key(String topic, Priority priority) {}

  /** What all readers get alike. It is measured once. */
  private record Load(
      @Nullable String speaker, List<Value> values, long bytes, long lifetimeNanos) {
    static final Load MARK = new Load(null, List.of(), 0, CommsManager.NO_LIFETIME);

    static Load of(@Nullable String speaker, List<Value> values, long lifetimeNanos) {
      long bytes = 0;
      for (Value value : values) {
        bytes += OverlayLimits.size(value);
      }
      return new Load(speaker, values, bytes, lifetimeNanos);
    }
  }

  private static final class Stream {
    final Key key;
    final long id;
    long number;
    List<Subscriber> audience = List.of();
    final Map<String, Reader> readers = new LinkedHashMap<>();

    Stream(Key key, long id) {
      this.key = key;
      this.id = id;
    }

    /** Adds and removes readers. New ones begin after the current number. */
    void follow(List<Subscriber> current) {
      if (!current.equals(audience)) {
        Map<String, Reader> before = new HashMap<>(readers);
        readers.clear();
        for (Subscriber subscriber : current) {
          put(subscriber, before.get(subscriber.node()));
        }
      }
      audience = current;
    }

    Reader put(Subscriber subscriber, @Nullable Reader before) {
      Reader reader =
          before == null || before.subscriber.id() != subscriber.id()
              ? new Reader(this, subscriber)
              : before;
      reader.subscriber = subscriber;
      readers.put(subscriber.node(), reader);
      return reader;
    }
  }

  private static final class Reader {
    final Stream stream;
    Subscriber subscriber;

    /** It has received or counted all messages up to this number that were meant for it. */
    long settled;

    /** Its messages and marks without a final outcome. */
    int open;

    /** Its critical values without a final outcome. */
    int unconfirmed;

    /** How often it has gone down without leaving. */
    int losses;

    /** How often a mark was due since the last message. */
    long checks;

    Reader(Stream stream, Subscriber subscriber) {
      this.stream = stream;
      this.subscriber = subscriber;
      this.settled = stream.number;
    }

    boolean isCurrent() {
      return equals(stream.readers.get(subscriber.node()));
    }
  }

  Streams(
      TopicChannel channel,
      Audience audience,
      SilentReaders silent,
      AbsentSubscribers absent,
      CriticalLedger ledger,
      LongSupplier random,
      Slices slices) {
    this.slices = slices;
    this.channel = channel;
    this.audience = audience;
    this.silent = silent;
    this.absent = absent;
    this.ledger = ledger;
    this.random = random;
  }

  void publish(Now now, Publication message) {
    List<Subscriber> subscribers = audience.of(message.topic);
    if (subscribers.isEmpty()) {
      return;
    }
    Key key = new Key(message.topic, message.priority);
    Stream stream = streams.computeIfAbsent(key, none -> new Stream(key, random.getAsLong() >>> 1));
    stream.follow(subscribers);
    stream.number += message.values.size();
    Load load =
        new Load(message.speaker, message.values, message.wireBytes(), message.lifetimeNanos);
    for (Reader reader : stream.readers.values()) {
      if (reader.subscriber.live()) {
        String node = reader.subscriber.node();
        Completion last = message.copyFor(node, channel.isHealthy(node));
        if (message.skipsSilentNodes()) {
          last = silent.watch(now, node, message, load.bytes(), last);
        }
        if (key.priority() == Priority.CRITICAL) {
          last = accounted(reader, message.values.size(), last);
        }
        reader.checks = 0;
        send(now, key, stream, reader, stream.number, load, key.priority(), last);
      } else if (reader.subscriber.reach() == Audience.Reach.ABSENT) {
        message.addAbsent(reader.subscriber.node());
        if (key.priority() == Priority.CRITICAL) {
          queueForAbsent(now, key, stream, reader, message);
        }
      }
    }
    if (audience.isIndexed()) {
      unsettled.addAll(stream.readers.values());
    }
    if (!unchecked) {
      checkedNanos = now.nanos();
      unchecked = true;
    }
  }

  /** Queues each value by itself, since the batch was not sized for the link that will return. */
  private void queueForAbsent(Now now, Key key, Stream stream, Reader reader, Publication message) {
    List<Value> values = message.values;
    boolean expected = absent.isExpectedBack(now, reader.subscriber.node());
    long number = stream.number - values.size();
    for (Value value : values) {
      Load load = Load.of(message.speaker, List.of(value), CommsManager.NO_LIFETIME);
      Completion last = expected ? accounted(reader, 1, Completion.IGNORED) : Completion.IGNORED;
      send(now, key, stream, reader, ++number, load, Priority.CRITICAL, last);
    }
  }

  private Completion accounted(Reader reader, int values, Completion last) {
    reader.unconfirmed += values;
    int losses = reader.losses;
    return outcome -> {
      reader.unconfirmed -= values;
      // A live subscriber reports itself what it cannot take, and is owed nothing once it has left.
      if (!reader.subscriber.live()
          || reader.losses != losses
          || (!hasArrived(outcome) && reader.isCurrent())) {
        ledger.handleOutcome(reader.subscriber.node(), values, outcome);
      }
      last.complete(outcome);
    };
  }

  /** See {@link TopicManager#forEachUnconfirmed}. */
  void forEachUnconfirmed(ObjIntConsumer<String> action) {
    if (!audience.isIndexed()) {
      streams.forEach((key, stream) -> stream.follow(audience.of(key.topic())));
    }

    for (Reader reader : mayBeUnsettled()) {
      if (reader.unconfirmed > 0 && reader.isCurrent()) {
        action.accept(reader.subscriber.node(), reader.unconfirmed);
      }
    }
  }

  private Collection<Reader> mayBeUnsettled() {
    return audience.isIndexed()
        ? unsettled
        : streams.values().stream().flatMap(stream -> stream.readers.values().stream()).toList();
  }

  private void send(
      Now now,
      Key key,
      Stream stream,
      Reader reader,
      long number,
      Load load,
      Priority priority,
      Completion last) {
    Envelope envelope =
        new Envelope(
            key.topic(),
            load.speaker(),
            reader.subscriber.id(),
            stream.id,
            reader.settled,
            number,
            load.values());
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
      send(now, key, stream, reader, stream.number, Load.MARK, priority, Completion.IGNORED);
    }
  }

  private static boolean hasArrived(SendOutcome outcome) {
    return outcome.kind() == SendOutcome.Kind.DELIVERED
        || outcome.reason() == SendOutcome.Reason.NOT_TAKEN;
  }

  /**
   * A member is down. A new process may replace its readers before they have stopped being live.
   */
  void handleLost(String node) {
    Collection<Stream> concerned =
        audience.isIndexed()
            ? audience.topicsOf(node).stream().flatMap(topic -> streamsOf(topic).stream()).toList()
            : streams.values();
    for (Stream stream : concerned) {
      Reader reader = stream.readers.get(node);
      if (reader != null) {
        reader.losses++;
      }
    }
  }

  private List<Stream> streamsOf(String topic) {
    List<Stream> found = new ArrayList<>();
    for (Priority priority : Priority.values()) {
      Stream stream = streams.get(new Key(topic, priority));
      if (stream != null) {
        found.add(stream);
      }
    }
    return found;
  }

  /** From now on, {@link #handleChanged} names each change of the audience. */
  void handleIndexed() {
    streams.forEach((key, stream) -> {
      stream.follow(audience.of(key.topic()));
      unsettled.addAll(stream.readers.values());
    });
    streams.values().removeIf(stream -> stream.readers.isEmpty());
    unchecked = !unsettled.isEmpty();
  }

  void handleChanged(String topic, String node) {
    for (Stream stream : streamsOf(topic)) {
      Subscriber subscriber = audience.subscriber(topic, node);
      stream.audience = List.of();
      if (subscriber != null) {
        unsettled.add(stream.put(subscriber, stream.readers.get(node)));
        unchecked = true;
      } else if (stream.readers.remove(node) != null && stream.readers.isEmpty()) {
        streams.remove(stream.key);
      }
    }
  }

  void handleAudienceChanged() {
    unchecked |= !streams.isEmpty();
  }

  /** Sends the marks that are due, and removes the streams without readers. */
  void check(Now now) {
    if (audience.isIndexed()) {
      checkSlice(now);
      return;
    }
    checkedNanos = now.nanos();
    unchecked = false;
    for (Iterator<Map.Entry<Key, Stream>> all = streams.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Key, Stream> entry = all.next();
      Stream stream = entry.getValue();
      stream.follow(audience.of(entry.getKey().topic()));
      for (Reader reader : stream.readers.values()) {
        unchecked |= markIfBehind(now, reader);
      }
      if (stream.readers.isEmpty()) {
        all.remove();
      }
    }
  }

  private void checkSlice(Now now) {
    if (leftOfCheck == 0) {
      leftOfCheck = unsettled.size();
      checkedNanos = now.nanos();
    }
    for (int i = 0; i < slices.size() && leftOfCheck > 0; i++) {
      leftOfCheck--;
      Reader reader = unsettled.iterator().next();
      unsettled.remove(reader);
      if (reader.isCurrent() && (markIfBehind(now, reader) || reader.open > 0)) {
        unsettled.add(reader);
      }
    }
    unchecked = !unsettled.isEmpty();
  }

  /** Returns whether a reader is live, and not known to have counted all messages. */
  private boolean markIfBehind(Now now, Reader reader) {
    boolean isBehind = reader.subscriber.live() && reader.settled < reader.stream.number;
    if (isBehind && reader.open == 0) {
      mark(now, reader.stream.key, reader.stream, reader);
    }
    return isBehind;
  }

  /** This node leaves. No mark can follow the messages that still wait, or are not confirmed. */
  void handleLeave(Now now) {
    for (Reader reader : mayBeUnsettled()) {
      if (reader.open > 0 && reader.settled < reader.stream.number && reader.isCurrent()) {
        Value gap = Envelope.gap(reader.stream.key.topic(), reader.subscriber.id(), 0).toValue();
        channel.sendLast(reader.subscriber.node(), gap);
      }
    }
    leftOfCheck = 0;
    do {
      check(now);
    } while (leftOfCheck > 0);
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      check(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return !unchecked
        ? Long.MAX_VALUE
        : leftOfCheck > 0 ? 0 : checkedNanos + MARK_NANOS - now.nanos();
  }
}
