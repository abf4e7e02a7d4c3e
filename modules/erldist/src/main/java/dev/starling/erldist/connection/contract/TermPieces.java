package dev.starling.erldist.connection.contract;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The output buffer for encoding a large term. It grows by adding pieces, so that growing copies
 * nothing. Long binaries are added as pieces of their own without being copied. All memory is on
 * the heap and needs no release.
 *
 * <p>Until {@link #complete} is called, only whole arrays and buffers can be appended.
 */
final class TermPieces extends CompositeByteBuf {
  private static final int PIECE_BYTES = 64 * 1024;

  /** Copying a shorter binary is cheaper than adding it as a piece. */
  private static final int MIN_SHARED_BYTES = 4 * 1024;

  private @Nullable ByteBuf last;

  TermPieces() {
    super(UnpooledByteBufAllocator.DEFAULT, false, Integer.MAX_VALUE);
  }

  @Override
  public CompositeByteBuf writeBytes(byte[] source) {
    return writeBytes(source, 0, source.length);
  }

  @Override
  public CompositeByteBuf writeBytes(byte[] source, int from, int length) {
    int done = 0;
    while (done < length) {
      ByteBuf piece = last;
      if (piece == null) {
        piece = Unpooled.buffer(PIECE_BYTES, PIECE_BYTES);
        last = piece;
      }
      int fits = Math.min(length - done, piece.writableBytes());
      piece.writeBytes(source, from + done, fits);
      done += fits;
      if (!piece.isWritable()) {
        complete();
      }
    }
    return this;
  }

  @Override
  public CompositeByteBuf writeBytes(ByteBuffer source) {
    if (source.remaining() < MIN_SHARED_BYTES) {
      byte[] copy = new byte[source.remaining()];
      source.get(copy);
      return writeBytes(copy, 0, copy.length);
    }
    complete();
    addComponent(true, Unpooled.wrappedBuffer(source));
    return this;
  }

  /** Makes all written bytes readable. */
  TermPieces complete() {
    ByteBuf piece = last;
    if (piece != null) {
      last = null;
      addComponent(true, piece);
    }
    return this;
  }
}
