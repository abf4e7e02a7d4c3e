package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Message;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.MapTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;

/**
 * The format of one type of message on the wire.
 *
 * @param type the record with its content
 * @param kind its name on the wire
 * @param lane the messages that it may have to wait for
 */
public record MessageType<M extends Message>(
    Class<M> type, Atom kind, Lane lane, Encoder<M> encoder, Decoder<M> decoder) {

  /**
   * Messages that are sent by the same Erlang process, and so arrive in order. A large message
   * delays later ones of the same lane only.
   */
  public enum Lane {
    /** Small messages that must not wait, such as heartbeats and acknowledgements. */
    CONTROL,
    /** Critical messages of users, and relayed messages. */
    CRITICAL,
    /** All other messages of users. */
    ORDINARY,
    /** Replicated state and elections. */
    STATE
  }

  /** Writes the fields of a message. */
  interface Encoder<M> {
    void encode(M message, FieldWriter out);
  }

  /**
   * Reads the fields of a message. An {@link IllegalArgumentException} means that it is invalid.
   */
  interface Decoder<M> {
    M decode(FieldReader in) throws FieldException;
  }

  static <M extends Message> MessageType<M> of(
      Class<M> type, String kind, Lane lane, Encoder<M> encoder, Decoder<M> decoder) {
    return new MessageType<>(type, Atom.of(kind), lane, encoder, decoder);
  }

  MapTerm fields(M message) {
    FieldWriter out = new FieldWriter();
    encoder.encode(message, out);
    return out.toMap();
  }
}
