package dev.starling.core.comms;

import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Messages that keep their order: those of one topic to one node, or the direct ones to it. Reads
 * the bodies that {@code topic.Envelope} writes.
 *
 * @param topic {@link Value#NULL} for direct messages
 */
record Flow(String target, Value topic) {
  /** The elements of a body before its values. */
  private static final int HEAD = 5;

  static Flow of(String target, boolean topical, Value body) {
    // The name comes first, by itself or in a pair with the speaker.
    return new Flow(target, topical ? first(first(body)) : Value.NULL);
  }

  /** Returns the flow of what is sent to a neighbor; null for stored and critical messages. */
  static @Nullable Flow of(String hop, @Nullable Message message) {
    if (message instanceof CommsMessage.Relayed relayed) {
      return of(relayed.target(), relayed.payload());
    } else if (message instanceof CommsMessage.Dated dated) {
      return of(hop, dated.topical(), dated.body());
    }
    CommsMessage.Ordinary content = content(message);
    return content == null
        ? null
        : of(hop, message instanceof CommsMessage.Topical, content.body());
  }

  /** Returns the direct message or publication, unless it is stored or critical. */
  static CommsMessage.@Nullable Ordinary content(@Nullable Message message) {
    Message inner = message instanceof CommsMessage.Topical topical ? topical.payload() : message;
    return inner instanceof CommsMessage.Ordinary ordinary ? ordinary : null;
  }

  /** Returns how many messages of users a body holds; 0 for the mark of a topic. */
  static int values(boolean topical, Value body) {
    return topical && body instanceof Value.Tuple tuple
        ? Math.max(0, tuple.elements().size() - HEAD)
        : 1;
  }

  private static Value first(Value value) {
    return value instanceof Value.Tuple tuple && !tuple.elements().isEmpty()
        ? tuple.elements().get(0)
        : value;
  }
}
