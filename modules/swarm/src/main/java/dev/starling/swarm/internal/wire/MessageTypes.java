package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All types of messages, by class and by their kind on the wire. */
public final class MessageTypes {
  private static final MessageTypes ALL =
      new MessageTypes(
          Stream.of(
                  SessionCodec.TYPES,
                  OverlayCodec.TYPES,
                  CatchUpCodec.TYPES,
                  VectorCodec.TYPES,
                  CommsCodec.TYPES,
                  OutboxCodec.TYPES,
                  TopologyCodec.TYPES,
                  ViewCodec.TYPES,
                  LabelCodec.TYPES,
                  ProblemCodec.TYPES,
                  RosterCodec.TYPES,
                  JoinCodec.TYPES,
                  FeedCodec.TYPES,
                  LockCodec.TYPES,
                  AtomicCodec.TYPES,
                  LinkCodec.TYPES)
              .flatMap(List::stream)
              .toList());

  private final Map<Class<?>, MessageType<?>> byClass = new HashMap<>();
  private final Map<String, MessageType<?>> byKind = new HashMap<>();

  /**
   * Creates an index.
   *
   * @throws IllegalStateException if a type of message is missing, or is listed twice
   */
  MessageTypes(List<MessageType<?>> types) {
    for (MessageType<?> type : types) {
      if (byClass.put(type.type(), type) != null || byKind.put(type.kind().name(), type) != null) {
        throw new IllegalStateException("listed twice: " + type.type() + ", " + type.kind());
      }
    }
    for (Class<?> type : records(Message.class)) {
      if (!byClass.containsKey(type)) {
        throw new IllegalStateException("no codec lists " + type);
      }
    }
  }

  /** Returns the records of a sealed interface and of the interfaces below it. */
  private static List<Class<?>> records(Class<?> sealed) {
    List<Class<?>> records = new ArrayList<>();
    for (Class<?> type : sealed.getPermittedSubclasses()) {
      if (type.isInterface()) {
        records.addAll(records(type));
      } else {
        records.add(type);
      }
    }
    return records;
  }

  /** Returns the types of all messages. */
  static List<MessageType<?>> all() {
    return List.copyOf(ALL.byClass.values());
  }

  @SuppressWarnings("unchecked")
  public // The constructor adds each type under its own class.
  static <M extends Message> MessageType<M> of(M message) {
    return (MessageType<M>) Objects.requireNonNull(ALL.byClass.get(message.getClass()));
  }

  /** Returns the type with a name on the wire; null if it is unknown. */
  static @Nullable MessageType<?> of(String kind) {
    return ALL.byKind.get(kind);
  }
}
