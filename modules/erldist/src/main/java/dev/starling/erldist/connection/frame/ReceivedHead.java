package dev.starling.erldist.connection.frame;

import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Caches the head of the last frame that a connection received. The head is the distribution header
 * and the control message, that is, all bytes between the length field and the payload. Successive
 * messages from one sender to one receiver have equal heads, and comparing the bytes costs a
 * fraction of decoding two pids. No encoded term is a prefix of another one, so a frame that starts
 * with these bytes has the same control message.
 */
final class ReceivedHead {
  /** Enough for two pids of nodes with long names. */
  private static final int MAX_BYTES = 256;

  private final byte[] bytes = new byte[MAX_BYTES + 1];
  private int length;
  private TupleTerm control = TupleTerm.EMPTY;

  /** The control message of short frames; null until the peer has sent one. */
  @Nullable TupleTerm kept;

  /** Returns the cached control message. */
  TupleTerm control() {
    return control;
  }

  /**
   * Returns the payload of a frame that consists of this head and one valid, uncompressed term.
   * Returns null for any other frame. Does not move the reader index.
   */
  @Nullable Term payloadOf(ByteBuf frame, TermDecoder decoder) {
    return length == 0 ? null : decoder.decodeAfter(bytes, length, frame);
  }

  /**
   * Replaces this head, unless the new one is too long.
   *
   * @param from the index where the head begins; its control message ends at the reader index
   * @param external whether a version byte precedes the payload
   */
  void remember(ByteBuf frame, int from, TupleTerm decoded, boolean external) {
    int read = frame.readerIndex() - from;
    if (read <= MAX_BYTES) {
      frame.getBytes(from, bytes, 0, read);
      bytes[read] = (byte) DistHeader.VERSION;
      length = external ? read + 1 : read;
      control = decoded;
    }
  }
}
