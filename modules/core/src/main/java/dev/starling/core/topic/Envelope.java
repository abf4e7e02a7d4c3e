package dev.starling.core.topic;

import dev.starling.core.api.Value;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body that carries consecutive messages of a topic.
 *
 * @param speaker the BEAM node in whose name the values were published; usually null
 * @param to identifies the subscription of the receiving process
 * @param stream identifies the messages of one publisher with one topic and priority
 * @param settled the receiver need not account for messages up to this number
 * @param number of the last of these messages. A stream counts from 1
 * @param values empty for a <i>mark</i>, which only tells the number of the last message
 */
public record Envelope(
    String topic,
    @Nullable String speaker,
    long to,
    long stream,
    long settled,
    long number,
    List<Value> values) {
  private static final int HEAD = 5;
  private static final int MAX_NAME_CHARACTERS = 255;

  /** The size of a head without its name, if all numbers are 0. */
  private static final long BARE_HEAD_BYTES =
      OverlayLimits.size(new Value.Tuple(Collections.nCopies(HEAD - 1, Value.of(0))));

  /**
   * Returns a body that tells a subscription that it may have missed messages.
   *
   * @param ageMillis how long ago the last of them was published. It takes the place of the stream
   */
  static Envelope gap(String topic, long to, long ageMillis) {
    return new Envelope(topic, null, to, ageMillis, 0, 0, List.of());
  }

  /** No message has the number 0. */
  boolean isGap() {
    return number == 0;
  }

  Value toValue() {
    List<Value> parts = new ArrayList<>(HEAD + values.size());
    parts.add(name());
    parts.add(Value.of(to));
    parts.add(Value.of(stream));
    parts.add(Value.of(settled));
    parts.add(Value.of(number));
    parts.addAll(values);
    return new Value.Tuple(parts);
  }

  private Value name() {
    return speaker == null
        ? Value.of(topic)
        : new Value.Tuple(List.of(Value.of(topic), Value.of(speaker)));
  }

  /** Returns about the size of the body on the wire without its values. */
  long headBytes() {
    return BARE_HEAD_BYTES
        + OverlayLimits.size(name())
        + wholeBytes(to)
        + wholeBytes(stream)
        + wholeBytes(settled)
        + wholeBytes(number);
  }

  /** Returns how much more space a number takes than 0. */
  private static int wholeBytes(long number) {
    return (Long.SIZE - Long.numberOfLeadingZeros(number < 0 ? ~number : number)) / Byte.SIZE;
  }

  /** Returns null if the body is malformed. */
  public static @Nullable Envelope of(Value body) {
    List<Value> parts = body instanceof Value.Tuple tuple ? tuple.elements() : List.of();
    Value first = parts.size() < HEAD ? null : parts.get(0);
    String speaker = null;
    if (first instanceof Value.Tuple pair
        && pair.elements().size() == 2
        && pair.elements().get(1) instanceof Value.Text name
        && name.value().length() <= MAX_NAME_CHARACTERS) {
      first = pair.elements().get(0);
      speaker = name.value();
    }
    if (!(first instanceof Value.Text topic)) {
      return null;
    }
    long to = natural(parts.get(1));
    long stream = natural(parts.get(2));
    long settled = natural(parts.get(3));
    long number = natural(parts.get(4));
    if (to < 0
        || stream < 0
        || settled < 0
        || number < settled
        || number < parts.size() - HEAD
        || number > MessageCheck.MAX_COUNT) {
      return null;
    }
    return new Envelope(
        topic.value(), speaker, to, stream, settled, number, parts.subList(HEAD, parts.size()));
  }

  /** Returns a negative number for anything else. */
  private static long natural(Value value) {
    return value instanceof Value.Int integer && integer.value().bitLength() < Long.SIZE
        ? integer.value().longValue()
        : -1;
  }
}
