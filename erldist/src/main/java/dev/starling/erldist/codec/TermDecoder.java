package dev.starling.erldist.codec;

import dev.starling.erldist.term.Term;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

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

  private final byte[] window = new byte[TermInput.WINDOW_BYTES];
  private final AtomTable atoms = new AtomTable();

  public TermDecoder(TermLimits limits) {
    this.limits = limits;
  }

  /**
   * Each term has an input of its own. A new object costs less than the write barriers of the
   * garbage collector for an old one.
   */
  private TermInput open(ByteBuf bytes) {
    return new TermInput(bytes, window, limits.maxElements());
  }

  private Term read(TermInput in) throws TermFormatException {
    Term term = new TermReader(in, atoms, limits.maxDepth()).read();
    in.finish();
    return term;
  }

  /**
   * Decodes one term without a version byte, and advances the reader index past it. After an error,
   * the reader index is unspecified.
   */
  public Term decode(ByteBuf bytes) throws TermFormatException {
    return read(open(bytes));
  }

  /**
   * Decodes the version byte 131 and one term, which may be compressed, and advances the reader
   * index past them. After an error, the reader index is unspecified.
   */
  public Term decodeExternal(ByteBuf bytes) throws TermFormatException {
    TermInput in = open(bytes);
    int version = in.u8();
    if (version != Tag.VERSION) {
      throw in.fail("a term begins with the version byte 131, not with " + version);
    }
    if (!in.nextIs(Tag.COMPRESSED)) {
      return read(in);
    }
    in.tag();
    byte[] inflated = Inflation.inflate(in, limits.maxInflatedBytes());
    in.finish();
    return readInflated(inflated);
  }

  private Term readInflated(byte[] inflated) throws TermFormatException {
    TermInput in = open(Unpooled.wrappedBuffer(inflated));
    Term term = read(in);
    if (in.remaining() > 0) {
      throw in.fail(in.remaining() + " bytes follow the compressed term");
    }
    return term;
  }
}
