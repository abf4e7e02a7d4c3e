package dev.starling.erldist.connection.handshake;

import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.DistFlags;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * One side of handshake version 6, as a state machine: bytes in, effects out. It uses no clock, no
 * random source and no socket; decisions about the peer come from functions passed to the
 * constructor. The messages are described in docs/internals/protocols/distribution.md.
 *
 * <p>Call {@link #start} first, then {@link #receive} whenever bytes arrive, with the bytes that
 * the previous call left unread in front. Call {@link #peerClosed} or {@link #timedOut} at most
 * once. After {@link HandshakeEffect.Established} or {@link HandshakeEffect.Failed}, further calls
 * have no effect, and the remaining bytes do not belong to the handshake.
 *
 * @see <a href="https://www.erlang.org/doc/apps/erts/erl_dist_protocol.html">erl_dist_protocol,
 *     Distribution Handshake</a>
 */
public abstract sealed class Handshake permits Initiator, Acceptor {
  static final String SAME_COOKIE = "; give both nodes the same cookie";

  /** First byte of a TLS connection: a record of type "handshake" (RFC 8446, section 5.1). */
  public static final int TLS_RECORD = 22;

  private int lengthBytes = HandshakeMessages.LENGTH_BYTES;
  private boolean over;
  private boolean closedByPeer;
  private Resumption resumption = Resumption.off();

  /** Must be called before the first message. */
  public final void use(Resumption extension) {
    resumption = extension;
  }

  final Resumption resumption() {
    return resumption;
  }

  /** Reads the part of a message that Erlang defines, and leaves the appended fields unread. */
  static ByteBuf standardPart(ByteBuf message, int bytes) {
    return message.readSlice(Math.min(bytes, message.readableBytes()));
  }

  /**
   * Over TLS, as in {@code inet_tls_dist}, the length of a message has 4 bytes. Must be called
   * before the first message.
   */
  final void useTls() {
    lengthBytes = HandshakeMessages.TLS_LENGTH_BYTES;
  }

  /** Returns the bytes to send before each message and its length of 2 bytes. */
  final byte[] lengthPadding() {
    return new byte[lengthBytes - HandshakeMessages.LENGTH_BYTES];
  }

  /** Starts the handshake. Must be called once, before all other methods. */
  List<HandshakeEffect> start() {
    return List.of();
  }

  /**
   * Handles the complete messages at the start of {@code in}, and leaves an incomplete one unread.
   */
  final List<HandshakeEffect> receive(ByteBuf in) {
    List<HandshakeEffect> effects = new ArrayList<>(2);
    while (!over && in.readableBytes() >= lengthBytes) {
      long length =
          lengthBytes == HandshakeMessages.LENGTH_BYTES
              ? in.getUnsignedShort(in.readerIndex())
              : in.getUnsignedInt(in.readerIndex());
      if (length == 0 || length > maxMessageBytes()) {
        failLength(effects, length);
        break;
      }
      if (in.readableBytes() < lengthBytes + length) {
        break;
      }
      in.skipBytes(lengthBytes);
      try {
        handle(in.readSlice((int) length), effects);
      } catch (HandshakeException e) {
        refuse(effects, e);
      }
    }
    return effects;
  }

  private void failLength(List<HandshakeEffect> effects, long length) {
    if (length >> Byte.SIZE == TLS_RECORD) {
      fail(effects, ConnectFailure.TLS, "the peer uses TLS, and this node does not");
    } else {
      fail(
          effects,
          ConnectFailure.PROTOCOL_ERROR,
          expectedMessage() + " has 1 to " + maxMessageBytes() + " bytes, got " + length);
    }
  }

  /** TLS failed, before or after the first message. */
  final List<HandshakeEffect> tlsFailed(HandshakeEffect.Failed how) {
    List<HandshakeEffect> effects = new ArrayList<>(1);
    if (!over) {
      fail(effects, how.failure(), how.message());
    }
    return effects;
  }

  /** The peer closed the socket, or the socket failed. */
  final List<HandshakeEffect> peerClosed() {
    List<HandshakeEffect> effects = new ArrayList<>(1);
    if (!over) {
      closedByPeer = true;
      ConnectFailure failure = failureWhenClosed();
      String why =
          failure == ConnectFailure.COOKIE_REJECTED ? ": the cookies differ" + SAME_COOKIE : "";
      fail(effects, failure, "the peer closed the socket before " + expectedMessage() + why);
    }
    return effects;
  }

  /** The handshake has taken too long. */
  final List<HandshakeEffect> timedOut() {
    List<HandshakeEffect> effects = new ArrayList<>(1);
    if (!over) {
      fail(effects, ConnectFailure.STALLED, expectedMessage() + " did not come in time");
    }
    return effects;
  }

  /** Returns whether the handshake has failed because its socket ended. */
  public final boolean wasClosedByPeer() {
    return closedByPeer;
  }

  final boolean isOver() {
    return over;
  }

  /** Maximum length of the next message, in bytes. */
  abstract int maxMessageBytes();

  /** Name of the next message, for error messages. */
  abstract String expectedMessage();

  abstract ConnectFailure failureWhenClosed();

  abstract void handle(ByteBuf message, List<HandshakeEffect> effects) throws HandshakeException;

  /** Handles an exception thrown by {@link #handle}. */
  void refuse(List<HandshakeEffect> effects, HandshakeException e) {
    fail(effects, e.failure(), String.valueOf(e.getMessage()));
  }

  final void fail(List<HandshakeEffect> effects, ConnectFailure failure, String message) {
    over = true;
    effects.add(new HandshakeEffect.Failed(failure, message));
  }

  final void establish(List<HandshakeEffect> effects, HandshakePeer peer) {
    over = true;
    effects.add(new HandshakeEffect.Established(peer));
  }

  static void checkFlags(HandshakePeer peer) throws HandshakeException {
    long missing = HandshakeMessages.missing(peer.flags());
    if (missing != 0) {
      throw new HandshakeException(
          ConnectFailure.NOT_ALLOWED,
          peer.node() + " lacks the flags " + String.join(", ", DistFlags.names(missing)));
    }
  }
}
