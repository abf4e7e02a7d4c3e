package dev.starling.erldist.codec;

import dev.starling.erldist.term.Term;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * Decodes terms in the external term format ({@code erl_ext_dist} in the OTP documentation).
 * Supports every tag that OTP 25 to 29 sends to a node that offers neither the atom cache nor
 * fragmentation.
 *
 * <p>Any input results in a term or a {@link TermFormatException}. The memory allocated is
 * proportional to the input, after decompression if the term is compressed.
 *
 * <p>Not thread-safe, since a decoder caches atoms. It takes 12 KiB, so use one for each event loop
 * rather than one for each connection.
 */
public final class TermDecoder {
  private final TermLimits limits;

  private final TermInput in;
  private final TermReader reader;

  public TermDecoder(TermLimits limits) {
    this.limits = limits;
    this.in = new TermInput(limits.maxElements());
    this.reader = new TermReader(in, limits.maxDepth());
  }

  private Term read(ByteBuf bytes) throws TermFormatException {
    Term term = reader.read();
    bytes.readerIndex(bytes.readerIndex() + in.offset());
    return term;
  }

  /**
   * Decodes one term without a version byte, and advances the reader index past it. After an error,
   * the reader index is unspecified.
   */
  public Term decode(ByteBuf bytes) throws TermFormatException {
    in.open(bytes);
    try {
      return read(bytes);
    } finally {
      in.close();
    }
  }

  /**
   * Decodes the version byte 131 and one term, which may be compressed, and advances the reader
   * index past them. After an error, the reader index is unspecified.
   */
  public Term decodeExternal(ByteBuf bytes) throws TermFormatException {
    in.open(bytes);
    try {
      int version = in.u8();
      if (version != Tag.VERSION) {
        throw in.fail("a term begins with the version byte 131, not with " + version);
      }
      return in.nextIs(Tag.COMPRESSED) ? readCompressed(bytes) : read(bytes);
    } finally {
      in.close();
    }
  }

  /**
   * Decodes the readable bytes if they consist of the first {@code length} bytes of {@code prefix}
   * and exactly one term without a version byte. Returns null otherwise, and may do so for a prefix
   * of more than 8 KiB. Does not move the reader index. This is faster than comparing the prefix
   * with the buffer and calling {@link #decode}.
   */
  public @Nullable Term decodeAfter(byte[] prefix, int length, ByteBuf bytes) {
    in.open(bytes);
    try {
      if (!in.skipPrefix(prefix, length)) {
        return null;
      }
      Term term = reader.read();
      return in.remaining() == 0 ? term : null;
    } catch (TermFormatException e) {
      return null;
    } finally {
      in.close();
    }
  }

  private Term readCompressed(ByteBuf bytes) throws TermFormatException {
    in.tag();
    byte[] inflated = Inflation.inflate(in, limits.maxInflatedBytes());
    bytes.skipBytes(in.offset());
    in.close(); // The same reader continues with the inflated bytes.
    Term term = decode(Unpooled.wrappedBuffer(inflated));
    if (in.remaining() > 0) {
      throw in.fail(in.remaining() + " bytes follow the compressed term");
    }
    return term;
  }
}
