package dev.starling.core.topic;

import dev.starling.core.api.OverlayLimits;
import dev.starling.core.api.Value;
import dev.starling.core.message.MessageCheck;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body that carries consecutive messages of a topic.
 *
 * @param to identifies the subscription of the receiving process
 * @param stream identifies the messages of one publisher with one topic and priority
 * @param settled the receiver need not account for messages up to this number
 * @param number of the last of these messages. A stream counts from 1
 * @param values empty for a <i>mark</i>, which only tells the number of the last message
 */
record Envelope(String topic, long to, long stream, long settled, long number, List<Value> values) {
  private static final int HEAD = 5;

  /**
   * Returns a body that tells a subscription that it may have missed messages.
   *
   * @param ageMillis how long ago the last of them was published. It takes the place of the stream
   */
  static Envelope gap(String topic, long to, long ageMillis) {
    return new Envelope(topic, to, ageMillis, 0, 0, List.of());
  }

  /** No message has the number 0, so earlier releases drop a gap as a duplicate. */
  boolean isGap() {
    return number == 0;
  }

  Value toValue() {
    List<Value> parts = new ArrayList<>(HEAD + values.size());
    parts.add(Value.of(topic));
    parts.addAll(List.of(Value.of(to), Value.of(stream), Value.of(settled), Value.of(number)));
    parts.addAll(values);
    return new Value.Tuple(parts);
  }

  /** Returns about the size of the body on the wire without its values. */
  long headBytes() {
    return OverlayLimits.size(
        new Envelope(topic, to, stream, settled, number, List.of()).toValue());
  }

  /** Returns null if the body is malformed. */
  static @Nullable Envelope of(Value body) {
    List<Value> parts = body instanceof Value.Tuple tuple ? tuple.elements() : List.of();
    if (parts.size() < HEAD || !(parts.get(0) instanceof Value.Text topic)) {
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
        topic.value(), to, stream, settled, number, parts.subList(HEAD, parts.size()));
  }

  /** Returns a negative number for anything else. */
  private static long natural(Value value) {
    return value instanceof Value.Int integer && integer.value().bitLength() < Long.SIZE
        ? integer.value().longValue()
        : -1;
  }
}
