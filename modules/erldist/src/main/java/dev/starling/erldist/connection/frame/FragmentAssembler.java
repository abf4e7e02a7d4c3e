package dev.starling.erldist.connection.frame;

import dev.starling.erldist.bytes.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the fragmented messages of one connection. Messages may be interleaved. The fragments
 * of each message arrive in order and are numbered downwards to 1.
 *
 * <p>A message that exceeds the maximum size, or for which there is no memory left, is dropped: its
 * memory is freed and its remaining fragments are skipped. A fragment that belongs to no message,
 * and more than {@link #MAX_SEQUENCES} messages at once, are protocol errors.
 */
public final class FragmentAssembler {
  /** Maximum number of incomplete messages, including skipped ones. */
  static final int MAX_SEQUENCES = 4_096;

  /**
   * Number of ticks without a fragment after which a message is dropped: five minutes with the
   * default tick time.
   */
  static final int MAX_IDLE_TICKS = 20;

  /** Minimum size of a newly allocated buffer once this many bytes of a message have arrived. */
  private static final int PIECE_BYTES = 64 * 1024;

  private final int maxMessageBytes;
  private long maxBytes;
  private final MemoryBudget shared;
  private final ByteBufAllocator allocator;
  private final Map<Long, Sequence> sequences = new HashMap<>();
  private long heldBytes;

  private static final class Sequence {
    private @Nullable CompositeByteBuf bytes;
    private long next;
    private int idleTicks;

    Sequence(CompositeByteBuf bytes, long next) {
      this.bytes = bytes;
      this.next = next;
    }
  }

  /** The result of adding a fragment. */
  enum Outcome {
    /** More fragments are expected, or the message is being skipped. */
    WAITING,
    /** The message is complete; {@link #take} returns it. */
    COMPLETE,
    /** The message was dropped just now; {@link #problem} says why. */
    GIVEN_UP
  }

  private @Nullable ByteBuf complete;
  private String problem = "";

  /**
   * @param maxMessageBytes maximum size of one message, including its control message
   * @param maxBytes maximum memory for all incomplete messages of this connection
   * @param shared memory for the incomplete messages of all connections
   */
  public FragmentAssembler(
      int maxMessageBytes, long maxBytes, MemoryBudget shared, ByteBufAllocator allocator) {
    this.maxMessageBytes = maxMessageBytes;
    this.maxBytes = maxBytes;
    this.shared = shared;
    this.allocator = allocator;
  }

  /** Adds the first fragment of a message. Its number is the number of fragments. */
  Outcome first(long id, long fragment, ByteBuf content) throws FrameException {
    if (fragment < 1) {
      throw new FrameException(
          "sequence " + id + " begins with fragment " + Long.toUnsignedString(fragment));
    }
    if (sequences.containsKey(id)) {
      throw new FrameException(
          "sequence " + id + " begins while one with that number is in progress");
    }
    if (sequences.size() >= MAX_SEQUENCES) {
      throw new FrameException(
          "more fragmented messages at once than the limit of " + MAX_SEQUENCES);
    }
    Sequence sequence = new Sequence(allocator.compositeBuffer(Integer.MAX_VALUE), fragment);
    sequences.put(id, sequence);
    return add(id, sequence, content);
  }

  /** Adds a later fragment. */
  Outcome next(long id, long fragment, ByteBuf content) throws FrameException {
    Sequence sequence = sequences.get(id);
    if (sequence == null) {
      throw new FrameException(
          "fragment "
              + Long.toUnsignedString(fragment)
              + " of sequence "
              + id
              + ", whose first fragment did not come");
    }
    if (fragment != sequence.next) {
      throw new FrameException(
          "fragment "
              + Long.toUnsignedString(fragment)
              + " of sequence "
              + id
              + " comes where fragment "
              + sequence.next
              + " is expected");
    }
    return add(id, sequence, content);
  }

  /** Returns the complete message, which the caller must release. */
  ByteBuf take() {
    ByteBuf taken = complete;
    if (taken == null) {
      throw new IllegalStateException("no message is complete");
    }
    complete = null;
    return taken;
  }

  void limit(int bytes) {
    maxBytes = Math.min(maxBytes, bytes);
  }

  String problem() {
    return problem;
  }

  /**
   * Drops the messages whose next fragment does not come, because their memory is missing for other
   * peers. Must be called at each tick. Returns whether a message was dropped; {@link #problem}
   * says why.
   */
  boolean dropIdle() {
    boolean dropped = false;
    for (Sequence sequence : sequences.values()) {
      if (sequence.bytes != null && ++sequence.idleTicks > MAX_IDLE_TICKS) {
        giveUp(sequence, "its next fragment did not come in " + MAX_IDLE_TICKS + " ticks");
        dropped = true;
      }
    }
    return dropped;
  }

  /** Frees all incomplete messages. */
  void release() {
    sequences.values().forEach(this::free);
    sequences.clear();
  }

  private Outcome add(long id, Sequence sequence, ByteBuf content) {
    sequence.idleTicks = 0;
    boolean last = sequence.next-- == 1;
    if (last) {
      sequences.remove(id);
    }
    CompositeByteBuf bytes = sequence.bytes;
    if (bytes == null) {
      return Outcome.WAITING;
    }
    int length = content.readableBytes();
    if (length > maxMessageBytes - bytes.readableBytes()) {
      return giveUp(sequence, "a message larger than the limit of " + maxMessageBytes + " bytes");
    }
    if (!makeRoom(bytes, length)) {
      return giveUp(
          sequence,
          "unfinished messages take all of the "
              + maxBytes
              + " bytes of one peer, or of the "
              + shared.maxBytes()
              + " of all");
    }
    bytes.writeBytes(content);
    if (!last) {
      return Outcome.WAITING;
    }
    unreserve(bytes);
    complete = bytes;
    return Outcome.COMPLETE;
  }

  /**
   * Adds a buffer if needed; enlarging an existing one would copy it. Allocates at most twice the
   * number of bytes that have arrived.
   */
  private boolean makeRoom(CompositeByteBuf bytes, int length) {
    int missing = length - bytes.writableBytes();
    if (missing <= 0) {
      return true;
    }
    int piece = Math.max(missing, Math.min(PIECE_BYTES, bytes.readableBytes()));
    if (heldBytes + piece > maxBytes || !shared.reserve(piece)) {
      return false;
    }
    ByteBuf memory;
    try {
      // Heap memory, because users know and configure its size.
      memory = allocator.heapBuffer(piece, piece);
    } catch (OutOfMemoryError e) {
      shared.release(piece);
      throw e;
    }
    heldBytes += piece;
    bytes.addComponent(false, memory.writerIndex(piece));
    return true;
  }

  private Outcome giveUp(Sequence sequence, String why) {
    free(sequence);
    problem = why;
    return Outcome.GIVEN_UP;
  }

  private void free(Sequence sequence) {
    CompositeByteBuf bytes = sequence.bytes;
    if (bytes != null) {
      unreserve(bytes);
      bytes.release();
      sequence.bytes = null;
    }
  }

  private void unreserve(CompositeByteBuf bytes) {
    heldBytes -= bytes.capacity();
    shared.release(bytes.capacity());
  }
}
