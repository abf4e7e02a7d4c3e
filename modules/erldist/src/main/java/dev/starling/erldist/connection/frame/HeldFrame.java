package dev.starling.erldist.connection.frame;

import io.netty.buffer.ByteBuf;

/** A complete frame that is queued behind large messages. */
final class HeldFrame implements OutboundMessage {
  private final ByteBuf frame;
  private int lanesAhead;

  /**
   * @param lanes number of lanes that contain this frame; it is written when it reaches the front
   *     of the last one
   */
  HeldFrame(ByteBuf frame, int lanes) {
    this.frame = frame;
    this.lanesAhead = lanes;
  }

  @Override
  public long waitingBytes() {
    return frame.readableBytes();
  }

  @Override
  public boolean writeTo(ByteBuf out, int fragmentBytes) {
    if (--lanesAhead == 0) {
      out.writeBytes(frame);
    }
    return true;
  }
}
