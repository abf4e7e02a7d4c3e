package dev.starling.erldist.connection.frame;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Reads frames from a stream of buffers. A frame that is complete in one buffer is parsed there;
 * only frames that span several buffers are copied.
 *
 * <p>While a large payload is decoded on another thread, the bytes after it are queued and reading
 * from the peer is paused. This preserves the order of messages.
 */
public final class FrameReader {
  /** A partial frame above this size reserves its memory from the budget of all connections. */
  private static final int SMALL_BYTES = 128 * 1024;

  private final FrameParser parser;
  private final FrameParser.Stream stream;
  private final ByteBufAllocator allocator;

  /**
   * The start of a frame; {@link #missing} more bytes are needed before it can be parsed further.
   */
  private @Nullable ByteBuf partial;

  private int missing;
  private int reservedBytes;

  /** Remaining bytes of a frame that is skipped because there was no memory for it. */
  private int skippedBytes;

  private boolean decoding;
  private boolean released;
  private int maxMissingBytes = Integer.MAX_VALUE;

  /** Bytes that follow a payload that is being decoded; at most those of one read. */
  private final Deque<ByteBuf> backlog = new ArrayDeque<>();

  /** Decodes large payloads on another thread and controls reading from the peer meanwhile. */
  public interface AsyncDecoding {
    LargeTerms terms();

    /** Resumes or pauses reading from the peer. */
    void read(boolean on);

    /** The data after a decoded payload is malformed. */
    void broken(FrameException e);
  }

  /**
   * @param fragments null if fragments were not negotiated; released together with this reader
   * @param elsewhere null to decode all payloads on the calling thread
   */
  public FrameReader(
      FrameParser parser,
      @Nullable FragmentAssembler fragments,
      FrameParser.Sink sink,
      ByteBufAllocator allocator,
      @Nullable AsyncDecoding elsewhere) {
    this.parser = parser;
    this.stream =
        new FrameParser.Stream(
            fragments,
            new ReceivedHead(),
            sink,
            elsewhere == null
                ? null
                : (control, payload, external, offset) ->
                    decode(elsewhere, control, payload, external, offset));
    this.allocator = allocator;
  }

  /**
   * Reads all of {@code in}, which the caller still has to release. The reader cannot be used after
   * an exception.
   */
  public void read(ByteBuf in) throws FrameException {
    if (decoding) {
      backlog.addLast(in.readRetainedSlice(in.readableBytes()));
      return;
    }
    skip(in);
    ByteBuf started = partial;
    if (started != null) {
      if (missing > maxMissingBytes) {
        throw new FrameException(
            "a frame beyond the limit of " + maxMissingBytes + " bytes for this peer");
      }
      continueFrame(started, in);
    }
    while (missing == 0 && in.isReadable() && !decoding) {
      missing = parser.parse(in, stream);
    }
    if (!in.isReadable()) {
      return;
    }
    if (decoding) {
      backlog.addFirst(in.readRetainedSlice(in.readableBytes()));
    } else {
      partial = allocator.heapBuffer(Math.min(missing, in.readableBytes()) + in.readableBytes());
      partial.writeBytes(in);
    }
  }

  /** Returns whether reading from the peer is paused. */
  public boolean isDecoding() {
    return decoding;
  }

  /** Drops fragmented messages that make no progress. Must be called at each tick. */
  public void tick() {
    FragmentAssembler fragments = stream.fragments();
    if (fragments != null && fragments.dropIdle()) {
      stream.sink().lost(null, fragments.problem());
    }
  }

  /** Frees all buffers. */
  public void release() {
    released = true;
    releasePartial();
    backlog.forEach(ByteBuf::release);
    backlog.clear();
    FragmentAssembler fragments = stream.fragments();
    if (fragments != null) {
      fragments.release();
    }
  }

  private void releasePartial() {
    if (partial != null) {
      partial.release();
      partial = null;
      parser.unfinished().release(reservedBytes);
      reservedBytes = 0;
    }
  }

  private void continueFrame(ByteBuf started, ByteBuf in) throws FrameException {
    while (missing > 0 && in.isReadable()) {
      int length = Math.min(missing, in.readableBytes());
      // The buffer grows with the bytes that arrived, by doubling, whatever length the frame
      // claims.
      if (length > started.writableBytes()
          && !grow(started, Math.max(length, Math.min(missing, started.readableBytes())))) {
        giveUp();
        skip(in);
        return;
      }
      started.writeBytes(in, length);
      missing = length < missing ? missing - length : parser.parse(started, stream);
    }
    if (missing == 0) {
      releasePartial();
    }
  }

  private boolean grow(ByteBuf started, int bytes) {
    int needed = started.readableBytes() + bytes;
    MemoryBudget memory = parser.unfinished();
    if (needed > SMALL_BYTES) {
      if (!memory.reserve(needed - reservedBytes)) {
        return false;
      }
      reservedBytes = needed;
    }
    started.ensureWritable(bytes);
    return true;
  }

  private void giveUp() {
    skippedBytes = missing;
    missing = 0;
    releasePartial();
    stream
        .sink()
        .lost(
            null,
            "unfinished messages take all of the "
                + parser.unfinished().maxBytes()
                + " bytes there are for all peers");
  }

  private void skip(ByteBuf in) {
    int length = Math.min(skippedBytes, in.readableBytes());
    in.skipBytes(length);
    skippedBytes -= length;
  }

  private void decode(
      AsyncDecoding there, TupleTerm control, ByteBuf payload, boolean external, int offset) {
    decoding = true;
    there.read(false);
    there.terms().decode(payload, external, decoded -> decoded(there, control, offset, decoded));
  }

  private void decoded(
      AsyncDecoding there, TupleTerm control, int offset, LargeTerms.Decoded decoded) {
    decoding = false;
    if (released) {
      return;
    }
    try {
      if (decoded.term() == null) {
        stream.sink().lost(control, FrameParser.undecodable("payload", offset, decoded.problem()));
      } else if (decoded.trailingBytes() > 0) {
        throw FrameParser.trailing(decoded.trailingBytes(), offset);
      } else {
        stream.sink().message(control, decoded.term());
      }
      readBacklog();
    } catch (FrameException e) {
      there.broken(e);
      return;
    }
    if (!decoding) {
      there.read(true);
    }
  }

  private void readBacklog() throws FrameException {
    while (!decoding && !released) {
      ByteBuf next = backlog.poll();
      if (next == null) {
        return;
      }
      try {
        read(next);
      } finally {
        next.release();
      }
    }
  }

  /** Lowers the memory for a frame that has begun, and that for fragments. */
  public void limit(int bytes) {
    maxMissingBytes = bytes;
    FragmentAssembler fragments = stream.fragments();
    if (fragments != null) {
      fragments.limit(bytes);
    }
  }
}
