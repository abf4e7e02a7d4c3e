package dev.starling.erldist.connection.frame;

import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * What a connection has to know to resume on another socket: how many bytes it has received, and
 * which of its own the peer may lack.
 *
 * <p><b>Invariant.</b> Each side reads the bytes that the other has written once and in order,
 * whichever sockets have carried them. A socket may thus end in the middle of a frame, and nothing
 * that reads or writes frames knows of it. Receipts are frames of the same stream.
 */
public final class Ledger {
  /** The first byte of a frame that confirms received bytes. */
  static final int RECEIPT = 'R';

  /** So many bytes are confirmed together with the next frame, which costs no packet. */
  private static final int RECEIPT_ALONG_BYTES = 4 * 1024;

  /** So many bytes are confirmed even if there is nothing else to send. */
  private static final int RECEIPT_ALONE_BYTES = 256 * 1024;

  /** A receipt for no bytes announces the end. */
  private static final long END = 0;

  /** A receipt for one byte announces that the process exits. */
  private static final long EXIT = 1;

  private final long id;
  private final SentBytes sent;

  private long confirmedByPeer;
  private long received;
  private long confirmedToPeer;
  private boolean peerHasEnded;
  private boolean peerExits;

  /** Bytes that the current socket will bring although an earlier one has brought them. */
  private long repeatedBytes;

  /**
   * Where both streams go on.
   *
   * @param outbound the position of the first byte that this side sends on the new socket
   * @param inbound the same for the peer
   */
  public record Positions(long outbound, long inbound) {}

  /**
   * @param id the same on both sides, and different for each connection
   */
  public Ledger(long id, SentBytes sent) {
    this.id = id;
    this.sent = sent;
  }

  public long id() {
    return id;
  }

  public long received() {
    return received;
  }

  /** See {@link SentBytes#add}. */
  public ByteBuf keep(ByteBuf written) {
    return sent.add(written);
  }

  /** Counts bytes from the socket, and skips those that were read before. */
  public void handleRead(ByteBuf bytes) {
    int skipped = (int) Math.min(repeatedBytes, bytes.readableBytes());
    repeatedBytes -= skipped;
    received += bytes.skipBytes(skipped).readableBytes();
  }

  boolean isReceiptUrgent() {
    return received - confirmedToPeer >= RECEIPT_ALONE_BYTES;
  }

  void writeReceiptIfDue(ByteBuf out) {
    if (received - confirmedToPeer >= RECEIPT_ALONG_BYTES) {
      confirmedToPeer = received;
      out.writeInt(1 + Long.BYTES).writeByte(RECEIPT).writeLong(received);
    }
  }

  static void writeEnd(ByteBuf out) {
    out.writeInt(1 + Long.BYTES).writeByte(RECEIPT).writeLong(END);
  }

  /** Returns whether the peer has said that it closes the connection on purpose. */
  public boolean hasPeerEnded() {
    return peerHasEnded;
  }

  void writeExit(ByteBuf out) {
    if (received >= EXIT) {
      out.writeInt(1 + Long.BYTES).writeByte(RECEIPT).writeLong(EXIT);
    }
  }

  public boolean peerExits() {
    return peerExits;
  }

  /** Returns whether the peer has announced the end of the connection, or of its process. */
  public boolean expectsClose() {
    return peerHasEnded || peerExits;
  }

  public void handleReceipt(long position) throws FrameException {
    if (position < 0 || position > sent.end()) {
      throw new FrameException(
          "a receipt for " + position + " bytes, but " + sent.end() + " were sent");
    }
    peerHasEnded |= position == END;
    peerExits |= position == EXIT;
    confirm(position);
  }

  private void confirm(long position) {
    confirmedByPeer = Math.max(confirmedByPeer, position);
    sent.discardBefore(confirmedByPeer);
  }

  /** Returns whether bytes from a position on are still kept. */
  boolean keeps(long position) {
    return sent.has(position);
  }

  /** Returns where to go on. A receipt on the old socket may be newer than the peer's number. */
  public Positions positionsFor(long receivedByPeer) {
    return new Positions(Math.max(receivedByPeer, confirmedByPeer), received);
  }

  public boolean canResumeAt(Positions at) {
    return sent.has(at.outbound) && at.inbound >= 0 && at.inbound <= received;
  }

  /** Returns the bytes to send again, which the caller has to release. */
  public List<ByteBuf> resumeAt(Positions at) {
    repeatedBytes = received - at.inbound;
    confirm(at.outbound);
    return sent.all();
  }

  /** Frees all buffers. */
  public void release() {
    sent.release();
  }
}
