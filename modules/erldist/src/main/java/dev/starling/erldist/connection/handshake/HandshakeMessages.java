package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.DistFlags;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * Encodes and decodes the messages of handshake version 6. Encoded messages include the length
 * prefix; decoded ones come without it.
 */
public final class HandshakeMessages {
  private static final int DIGEST_BYTES = 16;

  static final int LENGTH_BYTES = 2;
  static final int TLS_LENGTH_BYTES = 4;

  /** The status that refuses a name. */
  static final String NOT_ALLOWED = "not_allowed";

  /**
   * Maximum length of a name or challenge message, with room for fields that later versions may
   * append.
   */
  static final int MAX_NAME_MESSAGE = 1_024;

  static final int MAX_STATUS_MESSAGE = 1_024;
  static final int REPLY_MESSAGE = 1 + 4 + DIGEST_BYTES;
  static final int ACK_MESSAGE = 1 + DIGEST_BYTES;

  private static final int NAME_HEADER = 1 + 8 + 4 + 2;
  private static final int CHALLENGE_HEADER = NAME_HEADER + 4;

  /**
   * The challenge message: the identity of the accepting side, and the number for the dialing
   * side's digest.
   */
  public record Challenge(HandshakePeer peer, int challenge) {}

  /**
   * The answer to a challenge, with a challenge in return. {@code digest} is the rest of the
   * message.
   */
  record Reply(int challenge, ByteBuf digest) {}

  private HandshakeMessages() {}

  /** Returns {@code flags} with the flags that {@link DistFlags#MANDATORY_25_DIGEST} implies. */
  static long expand(long flags) {
    return (flags & DistFlags.MANDATORY_25_DIGEST) == 0 ? flags : flags | DistFlags.MANDATORY_25;
  }

  /**
   * Returns the flags of {@link DistFlags#REQUIRED} that are missing from {@code flags}, which must
   * be expanded.
   */
  static long missing(long flags) {
    return DistFlags.REQUIRED & ~flags;
  }

  static ByteBuf name(HandshakePeer self) {
    byte[] name = nameBytes(self);
    return message(NAME_HEADER + name.length, 'N')
        .writeLong(self.flags())
        .writeInt((int) self.creation())
        .writeShort(name.length)
        .writeBytes(name);
  }

  static ByteBuf challenge(HandshakePeer self, int challenge) {
    byte[] name = nameBytes(self);
    return message(CHALLENGE_HEADER + name.length, 'N')
        .writeLong(self.flags())
        .writeInt(challenge)
        .writeInt((int) self.creation())
        .writeShort(name.length)
        .writeBytes(name);
  }

  static ByteBuf status(String status) {
    byte[] text = status.getBytes(StandardCharsets.US_ASCII);
    return message(1 + text.length, 's').writeBytes(text);
  }

  /** Returns the status that tells a peer without a name its name and creation. */
  static ByteBuf named(HandshakePeer peer) {
    byte[] text = "named:".getBytes(StandardCharsets.US_ASCII);
    byte[] name = nameBytes(peer);
    return message(1 + text.length + 2 + name.length + 4, 's')
        .writeBytes(text)
        .writeShort(name.length)
        .writeBytes(name)
        .writeInt((int) peer.creation());
  }

  static ByteBuf reply(int challenge, byte[] digest) {
    return message(REPLY_MESSAGE, 'r').writeInt(challenge).writeBytes(digest);
  }

  static ByteBuf ack(byte[] digest) {
    return message(ACK_MESSAGE, 'a').writeBytes(digest);
  }

  static HandshakePeer readName(ByteBuf in) throws HandshakeException {
    int tag = in.readUnsignedByte();
    if (tag == 'n') {
      throw tooOld();
    }
    if (tag != 'N') {
      throw garbage("a name", tag);
    }
    checkLength("a name", in, NAME_HEADER - 1);
    long flags = in.readLong();
    long creation = in.readUnsignedInt();
    return new HandshakePeer(readNodeName(in, flags), expand(flags), creation);
  }

  static Challenge readChallenge(ByteBuf in) throws HandshakeException {
    int tag = in.readUnsignedByte();
    if (tag == 'n') {
      throw tooOld();
    }
    if (tag != 'N') {
      throw garbage("a challenge", tag);
    }
    checkLength("a challenge", in, CHALLENGE_HEADER - 1);
    long flags = in.readLong();
    int challenge = in.readInt();
    long creation = in.readUnsignedInt();
    String node = readNodeName(in, flags);
    return new Challenge(new HandshakePeer(node, expand(flags), creation), challenge);
  }

  static String readStatus(ByteBuf in) throws HandshakeException {
    int tag = in.readUnsignedByte();
    if (tag != 's') {
      throw garbage("a status", tag);
    }
    return in.readCharSequence(in.readableBytes(), StandardCharsets.ISO_8859_1).toString();
  }

  static Reply readReply(ByteBuf in) throws HandshakeException {
    int tag = in.readUnsignedByte();
    if (tag != 'r') {
      throw garbage("a challenge reply", tag);
    }
    checkExactLength("a challenge reply", in, REPLY_MESSAGE - 1);
    int challenge = in.readInt();
    return new Reply(challenge, in);
  }

  static ByteBuf readAck(ByteBuf in) throws HandshakeException {
    int tag = in.readUnsignedByte();
    if (tag != 'a') {
      throw garbage("an acknowledgement", tag);
    }
    checkExactLength("an acknowledgement", in, ACK_MESSAGE - 1);
    return in;
  }

  /** Makes a text from the peer safe for log lines: shortens it and replaces control characters. */
  static String printable(String text) {
    String start = text.length() <= 64 ? text : text.substring(0, 64) + "…";
    return start.replaceAll("[\\p{Cntrl}\\x80-\\x9f]", "?");
  }

  private static ByteBuf message(int length, char tag) {
    return Unpooled.buffer(LENGTH_BYTES + length).writeShort(length).writeByte(tag);
  }

  private static byte[] nameBytes(HandshakePeer self) {
    return self.node().getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Reads the name of the peer. A node that requests a name sends only its host. */
  private static String readNodeName(ByteBuf in, long flags) throws HandshakeException {
    int length = in.readUnsignedShort();
    if (length > in.readableBytes()) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR,
          "the peer's name has " + length + " bytes of which " + in.readableBytes() + " came");
    }
    String name = in.readCharSequence(length, StandardCharsets.ISO_8859_1).toString();
    if ((flags & DistFlags.NAME_ME) != 0) {
      return name;
    }
    try {
      return NodeName.parse(name).toString();
    } catch (IllegalArgumentException e) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR,
          "the peer calls itself \"" + printable(name) + "\", which is no node name");
    }
  }

  private static void checkLength(String what, ByteBuf in, int least) throws HandshakeException {
    if (in.readableBytes() < least) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR,
          what + " has at least " + (least + 1) + " bytes, got " + (in.readableBytes() + 1));
    }
  }

  private static void checkExactLength(String what, ByteBuf in, int length)
      throws HandshakeException {
    if (in.readableBytes() != length) {
      throw new HandshakeException(
          ConnectFailure.PROTOCOL_ERROR,
          what + " has " + (length + 1) + " bytes, got " + (in.readableBytes() + 1));
    }
  }

  private static HandshakeException garbage(String expected, int tag) {
    return new HandshakeException(
        ConnectFailure.PROTOCOL_ERROR, "expected " + expected + ", got a message with tag " + tag);
  }

  private static HandshakeException tooOld() {
    return new HandshakeException(
        ConnectFailure.NOT_ALLOWED,
        "the peer speaks the handshake of OTP 22 or older; OTP 25 or later is needed");
  }
}
