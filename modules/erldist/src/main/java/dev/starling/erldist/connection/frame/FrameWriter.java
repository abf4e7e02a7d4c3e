package dev.starling.erldist.connection.frame;

import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.connection.contract.EncodedTerm;
import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.connection.socket.UnsentLimit;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the frames of one turn of the event loop in one buffer, and sends them with a single
 * system call when the turn ends. While the socket accepts no data, more frames are collected, so
 * that many small frames take little more memory than their bytes.
 */
public final class FrameWriter {
  /** The kernel processes at most this much as one packet. */
  private static final int PACKET_BYTES = 64 * 1024;

  /**
   * A batch of this size is sent before the turn ends. The frame that fills it usually still fits
   * into the same buffer and the same packet.
   */
  private static final int FULL_BATCH_BYTES = PACKET_BYTES - 4 * 1024;

  private static final int SMALLEST_BATCH_BYTES = 512;

  private final boolean withHeader;
  private final int maxFrameBytes;
  private final TermEncoder encoder = TermEncoder.ofCurrentThread();
  private final Runnable endOfTurn = this::endOfTurn;

  private Channel channel;
  private UnsentLimit unsent;
  private @Nullable Ledger ledger;
  private long handedOverBytes;

  /** The last bytes of the stream, which found the socket closed and wait in the ledger. */
  private long strandedBytes;

  private TupleTerm lastControl = TupleTerm.EMPTY;

  /**
   * The bytes before the payload in a frame with {@link #lastControl}; null until that is sent for
   * the second time. Successive messages from one sender to one receiver have equal heads.
   */
  private byte @Nullable [] lastHead;

  private @Nullable Pid shortSender;

  /** What the peer keeps as the control message of short frames. */
  private TupleTerm keptControl = TupleTerm.EMPTY;

  private @Nullable ByteBuf batch;
  private int nextBatchBytes = SMALLEST_BATCH_BYTES;
  private boolean flushScheduled;
  private boolean wrote;

  /**
   * @param withHeader whether frames start with a distribution header, or with the pass-through
   *     byte
   */
  FrameWriter(Channel channel, boolean withHeader, int maxFrameBytes) {
    this.channel = channel;
    this.withHeader = withHeader;
    this.maxFrameBytes = maxFrameBytes;
    this.unsent = unsentLimit(channel);
  }

  private static UnsentLimit unsentLimit(Channel channel) {
    TcpControl tcp = TcpControl.of(channel.eventLoop());
    return new UnsentLimit(bytes -> tcp.limitUnsent(channel, bytes));
  }

  /** Keeps all bytes in a ledger, and sends its receipts. Must be called before the first frame. */
  public void use(Ledger value) {
    ledger = value;
  }

  /** Goes on with another socket, which first gets the bytes that the peer lacks. */
  void resume(Channel next, List<ByteBuf> lacking) {
    channel = next;
    unsent = unsentLimit(next);
    strandedBytes = 0;
    for (ByteBuf bytes : lacking) {
      var unused = next.write(bytes, next.voidPromise());
    }
    flushLater();
  }

  /** Returns whether the ledger had no room for bytes that no socket has taken. */
  public boolean hasLostBytes() {
    return strandedBytes > 0 && ledger != null && !ledger.keeps(handedOverBytes - strandedBytes);
  }

  /** Tells a peer that could resume the connection not to try. The caller has to flush. */
  public void announceEnd() {
    if (ledger != null) {
      Ledger.writeEnd(batch());
    }
  }

  /** Tells such a peer that this process exits. The caller has to flush. */
  public void announceExit() {
    if (ledger != null) {
      ledger.writeExit(batch());
    }
  }

  /** Writes a receipt if it cannot wait for another frame. */
  public void receiptIfUrgent() {
    if (ledger != null && ledger.isReceiptUrgent()) {
      ledger.writeReceiptIfDue(batch());
      written();
    }
  }

  public void shortenBinaries(Pid sender) {
    shortSender = sender;
  }

  /** Returns false if the message needs an ordinary frame. */
  private boolean encodeShort(TupleTerm control, @Nullable Term payload, ByteBuf out) {
    if (shortSender == null
        || !(payload instanceof BinaryTerm binary)
        || binary.length() > FrameParser.MAX_SHORT_BYTES) {
      return false;
    }
    int length = checkedLength(1L + binary.length());
    if (!control.equals(keptControl)) {
      if (!shortSender.equals(SignalSender.of(control))) {
        return false;
      }
      int start = out.writerIndex();
      encoder.append(control, out.writeInt(0).writeByte(FrameParser.KEEP));
      out.setInt(start, checkedLength(out.writerIndex() - start - FrameParser.LENGTH_BYTES));
      keptControl = control;
    }
    out.writeInt(length).writeByte(FrameParser.SHORT).writeBytes(binary.toByteBuffer());
    return true;
  }

  void message(TupleTerm control, @Nullable Term payload) {
    ByteBuf out = batch();
    int start = out.writerIndex();
    boolean complete = false;
    try {
      if (!encodeShort(control, payload, out)) {
        encode(control, payload, out);
      }
      complete = true;
    } finally {
      if (!complete) {
        out.writerIndex(start);
        if (start == 0) {
          release();
        }
      }
    }
    wrote = true;
    written();
  }

  /** Writes a message of any size as one frame, for a peer that does not support fragments. */
  void unfragmented(TupleTerm control, EncodedTerm payload) {
    ByteBuf head = Unpooled.buffer();
    writeHead(control, head);
    int headBytes = head.readableBytes() - FrameParser.LENGTH_BYTES;
    head.setInt(0, checkedLength((long) headBytes + payload.length()));
    batch().writeBytes(head);
    handOver();
    var unused = write(payload.bytes(), channel.voidPromise());
    wrote = true;
    written();
  }

  /** Encodes a frame and appends it to {@code out}. */
  void encode(TupleTerm control, @Nullable Term payload, ByteBuf out) {
    int start = out.writerIndex();
    if (payload == null) {
      beginFrame(control, out);
    } else if (lastHead != null && control.equals(lastControl)) {
      encoder.appendAfter(lastHead, payload, out);
    } else {
      writeHead(control, out);
      rememberHead(control, out, start);
      encoder.append(payload, out);
    }
    out.setInt(start, checkedLength(out.writerIndex() - start - FrameParser.LENGTH_BYTES));
  }

  private void beginFrame(TupleTerm control, ByteBuf out) {
    out.writeInt(0);
    if (withHeader) {
      DistHeader.writeWhole(out);
    } else {
      out.writeByte(FrameParser.PASS_THROUGH).writeByte(DistHeader.VERSION);
    }
    encoder.append(control, out);
  }

  /** Writes everything that precedes a payload. */
  private void writeHead(TupleTerm control, ByteBuf out) {
    beginFrame(control, out);
    if (!withHeader) {
      out.writeByte(DistHeader.VERSION);
    }
  }

  private void rememberHead(TupleTerm control, ByteBuf out, int start) {
    int length = out.writerIndex() - start;
    boolean keep = length <= TermEncoder.MAX_PREFIX_BYTES && control.equals(lastControl);
    lastHead = keep ? ByteBufUtil.getBytes(out, start, length) : null;
    lastControl = control;
  }

  /**
   * @throws IllegalArgumentException if the message exceeds the maximum frame size
   */
  int checkedLength(long length) {
    if (length > maxFrameBytes) {
      throw new IllegalArgumentException(
          "a frame of " + length + " bytes, more than the limit of " + maxFrameBytes);
    }
    return (int) length;
  }

  /**
   * Writes a buffer after all earlier frames. The future completes when the kernel has accepted the
   * buffer. The caller has to {@link #flush} afterwards.
   */
  ChannelFuture writeAfterBatch(ByteBuf frames) {
    handOver();
    wrote = true;
    return write(frames, channel.newPromise());
  }

  private ChannelFuture write(ByteBuf bytes, ChannelPromise accepted) {
    handedOverBytes += bytes.readableBytes();
    if (ledger == null) {
      return channel.write(bytes, accepted);
    }
    if (channel.isOpen()) {
      return channel.write(ledger.keep(bytes), accepted);
    }
    strandedBytes += bytes.readableBytes();
    ledger.keep(bytes).release();
    return accepted; // It never completes, so large messages wait for the next socket.
  }

  /** Writes a tick, which is an empty frame. Does not count as a written message. */
  public void tick() {
    batch().writeInt(0);
    written();
  }

  /** Returns whether a message was written since the last call. */
  public boolean wroteSinceLastCall() {
    boolean result = wrote;
    wrote = false;
    return result;
  }

  /** Number of all bytes that were written. */
  public long streamBytes() {
    return handedOverBytes + (batch == null ? 0 : batch.readableBytes());
  }

  /** Number of unsent bytes, in the current batch and in the channel. */
  public long pendingBytes() {
    return (batch == null ? 0 : batch.readableBytes()) + waitingInChannel() + strandedBytes;
  }

  private long waitingInChannel() {
    ChannelOutboundBuffer handedOver = channel.unsafe().outboundBuffer();
    return handedOver == null ? 0 : handedOver.totalPendingWriteBytes();
  }

  /** Sends as much as the socket accepts now. */
  public void flush() {
    handOver();
    flushChannel();
  }

  /** Sends as much as the socket accepts now of the data that is already in the channel. */
  void flushChannel() {
    channel.flush();
    long waiting = waitingInChannel();
    unsent.flushed(System.nanoTime(), handedOverBytes - waiting, waiting > 0);
  }

  /** Frees the current batch. */
  void release() {
    if (batch != null) {
      batch.release();
      batch = null;
    }
  }

  private ByteBuf batch() {
    ByteBuf out = batch;
    if (out == null) {
      out = channel.alloc().ioBuffer(nextBatchBytes);
      batch = out;
      if (ledger != null) {
        ledger.writeReceiptIfDue(out);
      }
    }
    return out;
  }

  private void written() {
    int waiting = batch == null ? 0 : batch.readableBytes();
    if (waiting >= FULL_BATCH_BYTES
        || (channel.isWritable() && waiting >= channel.bytesBeforeUnwritable())) {
      // The channel detects the high-water mark only for bytes that it was given.
      flush();
    }
    flushLater();
  }

  /** Schedules a flush for the end of the turn. */
  void flushLater() {
    if (!flushScheduled) {
      flushScheduled = true;
      channel.eventLoop().execute(endOfTurn);
    }
  }

  private void endOfTurn() {
    flushScheduled = false;
    if (channel.isWritable()) {
      handOver();
    }
    flushChannel();
  }

  private void handOver() {
    ByteBuf out = batch;
    if (out != null) {
      batch = null;
      int bytes = out.readableBytes();
      nextBatchBytes =
          bytes >= FULL_BATCH_BYTES ? PACKET_BYTES : Math.max(SMALLEST_BATCH_BYTES, bytes);
      var unused = write(out, channel.voidPromise());
    }
  }
}
