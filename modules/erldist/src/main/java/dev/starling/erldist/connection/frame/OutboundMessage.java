package dev.starling.erldist.connection.frame;

import io.netty.buffer.ByteBuf;

/** A message in an {@link OutboundQueue}. */
interface OutboundMessage {
  /** Number of bytes that are not written yet. */
  long waitingBytes();

  /**
   * Writes at most one frame. Returns whether the message is complete.
   *
   * @param fragmentBytes the size of its fragments, if it is large and has not begun
   */
  boolean writeTo(ByteBuf out, int fragmentBytes);
}
