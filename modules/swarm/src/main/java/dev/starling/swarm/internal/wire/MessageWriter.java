package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Message;

/** Appends messages to a buffer, in the form that {@link MessageCodec} reads. Not thread-safe. */
public final class MessageWriter {
  /** What precedes the kind in {@code {starling, Version, Kind, Map}}. */
  static final byte[] HEAD =
      new TermBuffer().tuple(4).term(MessageCodec.TAG).integer(MessageCodec.VERSION).toArray();

  private final TermBuffer out;
  private final FieldWriter fields;

  public MessageWriter(TermBuffer out) {
    this(out, new DeltaCache(0));
  }

  MessageWriter(TermBuffer out, DeltaCache deltas) {
    this.out = out;
    this.fields = new FieldWriter(out, deltas);
  }

  public void write(Message message) {
    out.encoded(HEAD);
    MessageType<Message> type = MessageTypes.of(message);
    out.encoded(type.encodedKind());
    fields.write(message, type.encoder());
  }
}
