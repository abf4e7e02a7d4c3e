package dev.starling.core.topic;

import dev.starling.core.api.Value;
import dev.starling.core.message.MessageCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of a message of a topic.
 *
 * @param to identifies the subscription of the receiving process
 * @param stream identifies the messages of one publisher with one topic and priority
 * @param settled the receiver need not account for messages up to this number
 * @param number counts the messages of the stream, from 1
 * @param value null for a <i>mark</i>, which only tells the number of the last message
 */
record Envelope(
    String topic, long to, long stream, long settled, long number, @Nullable Value value) {

  Value toValue() {
    Value name = Value.of(topic);
    return value == null
        ? Value.tuple(name, Value.of(to), Value.of(stream), Value.of(settled), Value.of(number))
        : Value.tuple(
            name, Value.of(to), Value.of(stream), Value.of(settled), Value.of(number), value);
  }

  /** Returns null if the body is malformed. Ignores further elements, which releases may add. */
  static @Nullable Envelope of(Value body) {
    List<Value> parts = body instanceof Value.Tuple tuple ? tuple.elements() : List.of();
    if (parts.size() < 5 || !(parts.get(0) instanceof Value.Text topic)) {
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
        || number > MessageCheck.MAX_COUNT) {
      return null;
    }
    return new Envelope(
        topic.value(), to, stream, settled, number, parts.size() > 5 ? parts.get(5) : null);
  }

  /** Returns a negative number for anything else. */
  private static long natural(Value value) {
    return value instanceof Value.Int integer && integer.value().bitLength() < Long.SIZE
        ? integer.value().longValue()
        : -1;
  }
}
