package dev.starling.erldist.connection.frame;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Parses frames from the start of a buffer, in place and only once they are complete. One parser
 * serves all connections of an event loop, so that they share the atom cache of its decoder.
 *
 * <p>Each frame has a length, so a payload that cannot be decoded affects no other message; its
 * control message identifies the signal that was lost. If the control message or the structure of
 * the frame is malformed, the connection has to be closed.
 */
public final class FrameParser {
  static final int LENGTH_BYTES = 4;
  static final int PASS_THROUGH = 'p';

  /** Begins a frame with the control message of all later short frames. */
  static final int KEEP = 'K';

  /** Begins a short frame, whose other bytes are a binary. */
  static final int SHORT = 'B';

  /** Limits both, which are thus too small to be skipped for lack of memory. */
  static final int MAX_SHORT_BYTES = 16 * 1024;

  /** Approximate memory of one element of a tuple, list or map, in bytes. */
  private static final int ELEMENT_BYTES = 32;

  private final int maxFrameBytes;
  private final MemoryBudget unfinished;
  private final TermLimits limits;
  private final TermDecoder decoder;

  /** Receives the parsed messages. */
  public interface Sink {
    void message(TupleTerm control, @Nullable Term payload);

    /**
     * A message was dropped.
     *
     * @param control the control message, or null if it is unknown
     * @param why the reason with offset and limit, for the log
     */
    void lost(@Nullable TupleTerm control, String why);

    /** The peer has received so many bytes; see {@link Ledger}. */
    default void receipt(long position) throws FrameException {
      throw new FrameException("a receipt, which was not negotiated");
    }
  }

  /**
   * Receives payloads of more than {@link LargeTerms#LARGE_BYTES}, to decode them on another
   * thread.
   */
  interface LargeSink {
    /**
     * Receives a large payload, and must release it.
     *
     * @param external whether a version byte precedes the term
     * @param offset of the payload in the message, for the log
     */
    void large(TupleTerm control, ByteBuf payload, boolean external, int offset);
  }

  /**
   * The parser state of one connection.
   *
   * @param fragments null if distribution headers and fragments were not negotiated
   * @param large null to decode large payloads like all others
   */
  record Stream(
      @Nullable FragmentAssembler fragments,
      ReceivedHead head,
      Sink sink,
      @Nullable LargeSink large) {}

  /**
   * @param unfinished memory for the incomplete frames and messages of all connections; a decoded
   *     term may use the same amount again
   */
  public FrameParser(int maxFrameBytes, MemoryBudget unfinished) {
    this.maxFrameBytes = maxFrameBytes;
    this.unfinished = unfinished;
    TermLimits most = TermLimits.DEFAULT;
    this.limits =
        new TermLimits(
            most.maxDepth(),
            (int) Math.min(most.maxElements(), unfinished.maxBytes() / ELEMENT_BYTES),
            (int) Math.min(most.maxInflatedBytes(), unfinished.maxBytes()));
    this.decoder = new TermDecoder(limits);
  }

  public TermLimits limits() {
    return limits;
  }

  public MemoryBudget unfinished() {
    return unfinished;
  }

  /**
   * Parses one frame. Ticks are consumed and not reported.
   *
   * @return 0 if a frame was parsed, otherwise the number of missing bytes, at least 1
   */
  int parse(ByteBuf in, Stream stream) throws FrameException {
    int readable = in.readableBytes();
    if (readable < LENGTH_BYTES) {
      return LENGTH_BYTES - readable;
    }
    long length = in.getUnsignedInt(in.readerIndex());
    if (length > maxFrameBytes) {
      throw new FrameException(
          "a frame of " + length + " bytes, more than the limit of " + maxFrameBytes);
    }
    if (readable < LENGTH_BYTES + length) {
      return LENGTH_BYTES + (int) length - readable;
    }
    in.skipBytes(LENGTH_BYTES);
    if (length > 0) {
      int written = in.writerIndex();
      int end = in.readerIndex() + (int) length;
      // Limiting the writer index to the end of the frame avoids allocating a slice for each frame.
      in.writerIndex(end);
      try {
        if (in.getByte(in.readerIndex()) == SHORT) {
          shortFrame(in.skipBytes(1), stream);
        } else if (!frameWithSameHead(in, stream)) {
          frame(in, stream);
        }
      } finally {
        in.setIndex(end, written);
      }
    }
    return 0;
  }

  private static void shortFrame(ByteBuf in, Stream stream) throws FrameException {
    TupleTerm control = stream.head().kept;
    if (control == null || in.readableBytes() > MAX_SHORT_BYTES) {
      throw new FrameException(
          "a short frame before its control message, or of more than "
              + MAX_SHORT_BYTES
              + " bytes");
    }
    byte[] bytes = new byte[in.readableBytes()];
    in.readBytes(bytes);
    stream.sink().message(control, BinaryTerm.wrap(bytes));
  }

  /** The fast path. Returns false if the frame needs the complete parser. */
  private boolean frameWithSameHead(ByteBuf in, Stream stream) {
    ReceivedHead head = stream.head();
    Term payload = in.readableBytes() > LargeTerms.LARGE_BYTES ? null : head.payloadOf(in, decoder);
    if (payload == null) {
      return false;
    }
    stream.sink().message(head.control(), payload);
    return true;
  }

  private void frame(ByteBuf in, Stream stream) throws FrameException {
    int start = in.readerIndex();
    int type = in.readUnsignedByte();
    if (type == PASS_THROUGH) {
      message(in, start, true, stream);
      return;
    }
    if (type == Ledger.RECEIPT && in.readableBytes() == Long.BYTES) {
      stream.sink().receipt(in.readLong());
      return;
    }
    if (type == KEEP && in.readableBytes() <= MAX_SHORT_BYTES) {
      stream.head().kept = control(in, start, false);
      if (in.isReadable()) {
        throw trailing(in.readableBytes(), in.readerIndex() - start);
      }
      return;
    }
    int header = in.isReadable() ? in.readUnsignedByte() : -1;
    boolean known = header >= DistHeader.WHOLE && header <= DistHeader.NEXT_FRAGMENT;
    if (type != DistHeader.VERSION || !known) {
      throw new FrameException(
          "a frame begins with " + PASS_THROUGH + ", not with " + type + " (offset 0)");
    }
    FragmentAssembler fragments = stream.fragments();
    if (fragments == null) {
      throw new FrameException(
          "a frame with distribution header 131 " + header + ", which was not negotiated");
    }
    if (header == DistHeader.WHOLE) {
      noAtoms(in, start);
      message(in, start, false, stream);
    } else {
      fragment(header, in, start, fragments, stream);
    }
  }

  private void fragment(
      int header, ByteBuf in, int start, FragmentAssembler fragments, Stream stream)
      throws FrameException {
    if (in.readableBytes() < DistHeader.SEQUENCE_BYTES) {
      throw new FrameException("a header 131 " + header + " cut short (offset 2)");
    }
    long sequence = in.readLong();
    long fragment = in.readLong();
    FragmentAssembler.Outcome outcome;
    if (header == DistHeader.FIRST_FRAGMENT) {
      noAtoms(in, start);
      outcome = fragments.first(sequence, fragment, in);
    } else {
      outcome = fragments.next(sequence, fragment, in);
    }
    switch (outcome) {
      case WAITING -> {}
      case GIVEN_UP -> stream.sink().lost(null, fragments.problem());
      case COMPLETE -> {
        ByteBuf whole = fragments.take();
        try {
          payload(whole, 0, false, control(whole, 0, false), stream);
        } finally {
          whole.release();
        }
      }
    }
  }

  private static void noAtoms(ByteBuf in, int start) throws FrameException {
    int offset = in.readerIndex() - start;
    int atoms = in.isReadable() ? in.readUnsignedByte() : -1;
    if (atoms != 0) {
      throw new FrameException(
          atoms < 0
              ? "a distribution header cut short (offset " + offset + ")"
              : "a distribution header with "
                  + atoms
                  + " references to an atom cache, which was not negotiated (offset "
                  + offset
                  + ")");
    }
  }

  /**
   * @param external whether version bytes precede the terms
   */
  private void message(ByteBuf in, int start, boolean external, Stream stream)
      throws FrameException {
    TupleTerm control = control(in, start, external);
    if (in.isReadable()) {
      stream.head().remember(in, start, control, external);
    }
    payload(in, start, external, control, stream);
  }

  private void payload(ByteBuf in, int start, boolean external, TupleTerm control, Stream stream)
      throws FrameException {
    Sink sink = stream.sink();
    if (!in.isReadable()) {
      sink.message(control, null);
      return;
    }
    int offset = in.readerIndex() - start;
    if (stream.large() != null && LargeTerms.bytes(in, external) > LargeTerms.LARGE_BYTES) {
      ByteBuf large = in.readRetainedSlice(in.readableBytes());
      stream.large().large(control, large, external, offset);
      return;
    }
    Term payload;
    try {
      payload = term(in, external);
    } catch (TermFormatException e) {
      sink.lost(control, undecodable("payload", offset, e.getMessage()));
      return;
    }
    if (in.isReadable()) {
      throw trailing(in.readableBytes(), in.readerIndex() - start);
    }
    sink.message(control, payload);
  }

  private TupleTerm control(ByteBuf in, int start, boolean external) throws FrameException {
    int offset = in.readerIndex() - start;
    if (LargeTerms.isCompressed(in, external)) {
      // No node sends this, and a small one could keep the event loop busy for a long time.
      throw new FrameException(undecodable("control", offset, "it is compressed"));
    }
    Term control;
    try {
      control = term(in, external);
    } catch (TermFormatException e) {
      throw new FrameException(undecodable("control", offset, e.getMessage()));
    }
    if (control instanceof TupleTerm tuple) {
      return tuple;
    }
    throw new FrameException(
        "the control message is no tuple, but a " + control.getClass().getSimpleName());
  }

  private Term term(ByteBuf in, boolean external) throws TermFormatException {
    return external ? decoder.decodeExternal(in) : decoder.decode(in);
  }

  static FrameException trailing(int bytes, int offset) {
    return new FrameException(bytes + " bytes behind the payload, at offset " + offset);
  }

  static String undecodable(String what, int offset, @Nullable String problem) {
    return "undecodable " + what + ", which begins at offset " + offset + ": " + problem;
  }
}
