package dev.starling.erldist.connection;

import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last control message of one connection together with its bytes. Successive messages
 * from one sender to one receiver have equal control messages, and comparing the bytes costs a
 * fraction of decoding two pids. No encoded term is a prefix of another one, so bytes that start
 * with the cached bytes are the cached message.
 */
final class ControlDecoder {
  /** Enough for two pids of nodes with long names. */
  private static final int MAX_BYTES = 256;

  private final byte[] bytes = new byte[MAX_BYTES];

  /** Copying the input and comparing arrays is several times faster than comparing buffers. */
  private final byte[] next = new byte[MAX_BYTES];

  private int length;
  private TupleTerm last = TupleTerm.EMPTY;

  /**
   * Reads the control message if it equals the cached one; otherwise reads nothing and returns
   * null.
   */
  @Nullable TupleTerm readIfRepeated(ByteBuf in) {
    if (length == 0 || in.readableBytes() < length) {
      return null;
    }
    in.getBytes(in.readerIndex(), next, 0, length);
    if (!Arrays.equals(next, 0, length, bytes, 0, length)) {
      return null;
    }
    in.skipBytes(length);
    return last;
  }

  /**
   * Caches a control message.
   *
   * @param from the index in {@code in} where the message begins; it ends at the reader index
   */
  void remember(ByteBuf in, int from, TupleTerm control) {
    int read = in.readerIndex() - from;
    length = read <= MAX_BYTES ? read : 0;
    in.getBytes(from, bytes, 0, length);
    last = control;
  }
}
