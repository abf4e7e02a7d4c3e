package dev.starling.erldist.connection.frame;

import dev.starling.erldist.bytes.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of the stream that a connection has written, kept until the peer confirms it. Positions
 * count the bytes since the first handshake.
 *
 * <p>At a limit, the oldest bytes are forgotten. That does no harm while the socket delivers them.
 */
public final class SentBytes {
  /** Smaller writes are copied together. Larger ones share their buffer with the socket. */
  private static final int CHUNK_BYTES = 2_048;

  /** A buffer is not shared if it is so many times as large as its content. */
  private static final int MAX_WASTE = 8;

  private final MemoryBudget ofAll;
  private final Deque<ByteBuf> chunks = new ArrayDeque<>(4);

  /** The last chunk, if further bytes may be copied into it. */
  private @Nullable ByteBuf open;

  private long maxBytes;
  private long reservedBytes;
  private long start;
  private long end;

  public SentBytes(long maxBytes, MemoryBudget ofAll) {
    this.maxBytes = maxBytes;
    this.ofAll = ofAll;
  }

  long end() {
    return end;
  }

  /** Returns whether the stream can be repeated from a position on. */
  boolean has(long position) {
    return position >= start && position <= end;
  }

  /** Takes over a buffer, and returns one with the same bytes for the socket. */
  ByteBuf add(ByteBuf written) {
    int length = written.readableBytes();
    ByteBuf forSocket = written;
    if (open != null && length <= open.writableBytes()) {
      open.writeBytes(written, written.readerIndex(), length);
    } else if (length >= CHUNK_BYTES && length >= written.capacity() / MAX_WASTE) {
      forSocket = written.retainedSlice();
      open = null;
      append(written);
    } else {
      ByteBuf copy = Unpooled.wrappedBuffer(new byte[Math.max(length, CHUNK_BYTES)]).clear();
      open = copy.writeBytes(written, written.readerIndex(), length);
      append(copy);
    }
    end += length;
    return forSocket;
  }

  private void append(ByteBuf chunk) {
    while (reservedBytes + chunk.capacity() > maxBytes || !ofAll.reserve(chunk.capacity())) {
      if (chunks.isEmpty()) {
        forget(chunk);
        return;
      }
      removeFirst();
    }
    reservedBytes += chunk.capacity();
    chunks.add(chunk);
  }

  /** Frees the bytes before a position, which is at most {@link #end}. */
  void discardBefore(long position) {
    while (!chunks.isEmpty() && start + chunks.element().readableBytes() <= position) {
      removeFirst();
    }
    if (start < position) {
      chunks.element().skipBytes((int) (position - start));
      start = position;
    }
  }

  /** Frees all bytes, and keeps none that are added later. */
  void release() {
    maxBytes = 0;
    discardBefore(end);
  }

  /** Returns all bytes that are kept. The caller has to release the buffers. */
  List<ByteBuf> all() {
    return chunks.stream().map(ByteBuf::retainedSlice).toList();
  }

  private void removeFirst() {
    ByteBuf first = chunks.remove();
    reservedBytes -= first.capacity();
    ofAll.release(first.capacity());
    forget(first);
  }

  @SuppressWarnings("ReferenceEquality") // Buffers are equal if their bytes are.
  private void forget(ByteBuf chunk) {
    start += chunk.readableBytes();
    if (chunk == open) {
      open = null;
    }
    chunk.release();
  }
}
