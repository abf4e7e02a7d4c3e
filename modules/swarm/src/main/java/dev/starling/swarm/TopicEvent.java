package dev.starling.swarm;

import dev.starling.core.api.Priority;
import dev.starling.swarm.internal.text.ReadableText;
import org.jspecify.annotations.Nullable;

/** What a subscriber of a {@link Topic} receives. */
public sealed interface TopicEvent<T> {
  /**
   * A published value.
   *
   * @param from the full name of the publisher's node
   * @param via the neighbor that has relayed it, or null, as {@link Comms#via} says
   */
  record Message<T>(String from, Priority priority, T value, @Nullable String via)
      implements TopicEvent<T> {
    @Override
    public String toString() {
      return "Message[from=%s, priority=%s, value=%s, via=%s]"
          .formatted(from, priority, ReadableText.of(value), via);
    }
  }

  /**
   * Stands for messages that this subscriber does not get.
   *
   * <p>Nobody can count them if a member has crashed or was out of reach, if contact is back, if
   * this node or a publisher had not joined yet, or if a publisher has left while messages waited.
   * Such a notice keeps its place among the messages.
   *
   * @param count their number; 0 if messages may be missing and nobody can count them, as after the
   *     crash of a member
   * @param detail the cause, in one line
   */
  record Missed<T>(long count, Cause cause, String detail) implements TopicEvent<T> {}

  /** Why messages were missed. */
  enum Cause {
    /** The queue of this subscriber was full. */
    SLOW,
    /** They were dropped by the publisher's node, or lost on the way. */
    LOST,
    /** The value does not fit the type of this subscriber. */
    UNREADABLE
  }
}
