package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Message;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.OverlayMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the messages between Starling nodes: terms of the form {@code {starling,
 * Version, Kind, Map}}, sent to the registered name {@code starling}. {@code
 * docs/internals/protocols/starling.md} describes them.
 *
 * <p>Unknown keys are ignored. A hello lists the protocol versions of its sender. It keeps the
 * format of version 1 in all later versions.
 */
public final class MessageCodec {
  /** The registered name of the receiving process, and the first element of every message. */
  public static final String NAME = "starling";

  public static final int VERSION = 1;

  public static final Atom TAG = Atom.of(NAME);
  private static final String HELLO = "hello";

  private MessageCodec() {}

  /** The result of decoding a term. */
  public sealed interface Decoded {}

  /**
   * A valid message.
   *
   * @param refused the number of invalid overlay writes that were removed from it
   * @param refusal why the first of them is invalid; null if there is none
   */
  public record Known(Message message, int refused, @Nullable String refusal) implements Decoded {
    public Known(Message message) {
      this(message, 0, null);
    }
  }

  /** A message of an unknown kind, perhaps of a later release. It is counted and ignored. */
  public record Unknown(String kind) implements Decoded {}

  /** A hello of a node that supports none of the protocol versions of this one. */
  public record NoCommonVersion(List<Long> versions) implements Decoded {}

  /**
   * A term that is not a valid message.
   *
   * @param kind the kind of message that it claims to be; empty if there is none
   * @param detail the reason
   * @param exceedsHeap whether a node with a larger heap could read it
   */
  public record Malformed(String kind, String detail, boolean exceedsHeap) implements Decoded {
    public Malformed(String kind, String detail) {
      this(kind, detail, false);
    }

    /** Returns what an operator can do. */
    public String cure() {
      return exceedsHeap
          ? "raise -Xmx here, or let the swarm retire the earlier starts of its nodes"
          : "run the same release of Starling there as here, and check its clock";
    }

    /** Whether it would have been a message of the shared state. */
    public boolean isOfOverlay() {
      MessageType<?> type = MessageTypes.of(kind);
      return type != null && OverlayMessage.class.isAssignableFrom(type.type());
    }
  }

  /** Returns one message as a term. For many, keep a {@link MessageEncoder}. */
  public static TupleTerm encode(Message message) {
    return new MessageEncoder().encode(message);
  }

  /**
   * Decodes a message of a peer and checks its values for plausibility, see {@link MessageCheck}.
   * Never throws.
   *
   * @param epochMillis the current time of this node, milliseconds since the epoch
   */
  public static Decoded receive(Term term, long epochMillis) {
    return checked(decode(term), epochMillis);
  }

  /** The same for a message of this version, whose type is known already. */
  static Decoded receive(MessageType<?> type, MapTerm fields, long epochMillis) {
    return checked(read(type, new FieldReader(fields, new WriteValidation(false))), epochMillis);
  }

  private static Decoded checked(Decoded decoded, long epochMillis) {
    if (decoded instanceof Known known) {
      String fault = MessageCheck.fault(known.message(), epochMillis);
      if (fault != null) {
        return malformed(MessageTypes.of(known.message()).kind(), fault);
      }
    }
    return decoded;
  }

  private static Decoded read(MessageType<?> type, FieldReader in) {
    try {
      return new Known(type.decoder().decode(in), in.refusals.count(), in.refusals.first());
    } catch (FieldReader.HeapException e) {
      return new Malformed(type.kind().name(), type.kind().name() + ": " + e.getMessage(), true);
    } catch (FieldException | IllegalArgumentException e) {
      return malformed(type.kind(), e.getMessage());
    }
  }

  private static Malformed malformed(Atom kind, @Nullable String why) {
    return new Malformed(kind.name(), kind.name() + ": " + why);
  }

  /** Decodes a message. Never throws, whatever a peer sends. */
  public static Decoded decode(Term term) {
    return decode(term, new WriteValidation(false));
  }

  /** Decodes a message from the journal, which may have longer node names from earlier releases. */
  public static Decoded decodeStored(Term term) {
    return decode(term, new WriteValidation(true));
  }

  private static Decoded decode(Term term, WriteValidation refusals) {
    if (!(term instanceof TupleTerm tuple)
        || tuple.arity() != 4
        || !tuple.get(0).equals(TAG)
        || !(tuple.get(1) instanceof IntegerTerm version)
        || !(tuple.get(2) instanceof Atom kind)
        || !(tuple.get(3) instanceof MapTerm fields)) {
      return new Malformed("", "expected {starling, Version, Kind, Map}");
    }
    try {
      FieldReader in = new FieldReader(fields, refusals);
      if (kind.name().equals(HELLO)) {
        List<Long> versions = SessionCodec.versions(in, version);
        if (!versions.contains((long) VERSION)) {
          return new NoCommonVersion(versions);
        }
      } else if (!version.isLong() || version.small() != VERSION) {
        return new Unknown(kind.name() + " of version " + version.bigValue());
      }
      MessageType<?> type = MessageTypes.of(kind.name());
      return type == null ? new Unknown(kind.name()) : read(type, in);
    } catch (FieldException | IllegalArgumentException e) {
      return malformed(kind, e.getMessage());
    }
  }
}
