package dev.starling.erldist.connection.contract;

import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.term.Term;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A large term in external term format. The time to encode a term grows with its size, so the
 * sending thread does it, not the event loop.
 */
public final class EncodedTerm {
  /** Terms of more than this many bytes are large. */
  public static final int LARGE_BYTES = 16 * 1024;

  private final Term term;
  private final TermPieces bytes;

  private EncodedTerm(Term term) {
    this.term = term;
    this.bytes = new TermPieces();
    TermEncoder.encode(term, bytes);
    bytes.complete();
  }

  /**
   * Encodes {@code term} if it is large, and returns null otherwise. Thread-safe.
   *
   * @throws IllegalArgumentException if the term is nested too deeply to be encoded
   */
  public static @Nullable EncodedTerm ifLarge(Term term) {
    return TermSize.exceeds(term, LARGE_BYTES) ? new EncodedTerm(term) : null;
  }

  public Term term() {
    return term;
  }

  /** Number of encoded bytes, without a version byte. */
  public int length() {
    return bytes.writerIndex();
  }

  /** Returns the encoded bytes, without a version byte, as a view with its own indices. */
  public ByteBuf bytes() {
    return bytes.duplicate();
  }
}
