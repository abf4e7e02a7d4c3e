package dev.starling.erldist.connection.frame;

import io.netty.buffer.ByteBuf;

/** A large outbound message that is written fragment by fragment. */
final class FragmentedMessage implements OutboundMessage {
  private final long sequence;
  private final ByteBuf control;
  private final ByteBuf payload;
  private final Runnable onDequeued;

  /** The first fragment announces their number, so all have one size. 0 before it. */
  private int size;

  /**
   * @param sequence identifies the message among those in progress on its connection; not 0
   * @param onDequeued runs after the last fragment was written
   */
  FragmentedMessage(long sequence, ByteBuf control, ByteBuf payload, Runnable onDequeued) {
    this.sequence = sequence;
    this.control = control;
    this.payload = payload;
    this.onDequeued = onDequeued;
  }

  @Override
  public long waitingBytes() {
    return (long) control.readableBytes() + payload.readableBytes();
  }

  /** The first fragment contains the whole control message, as the protocol requires. */
  @Override
  public boolean writeTo(ByteBuf out, int fragmentBytes) {
    boolean started = size > 0;
    size = started ? size : fragmentBytes;
    int share = Math.min(size, payload.readableBytes());
    int left = 1 + (payload.readableBytes() - 1) / size;
    int start = out.writerIndex();
    out.writeInt(0);
    if (started) {
      DistHeader.writeNext(out, sequence, left);
    } else {
      DistHeader.writeFirst(out, sequence, left);
      out.writeBytes(control);
    }
    out.writeBytes(payload, share);
    out.setInt(start, out.writerIndex() - start - FrameParser.LENGTH_BYTES);
    if (payload.isReadable()) {
      return false;
    }
    onDequeued.run();
    return true;
  }
}
