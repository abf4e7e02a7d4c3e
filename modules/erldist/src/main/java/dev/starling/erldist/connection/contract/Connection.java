package dev.starling.erldist.connection.contract;

import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;

/**
 * An established distribution connection. All methods must be called on the event loop.
 *
 * <p>Messages are sent together, at the end of the event loop's current turn. A message above
 * {@link EncodedTerm#LARGE_BYTES} is sent in fragments if the peer supports them. Later messages of
 * the same sender (the process that the control message names) wait until it is sent; all others
 * overtake it.
 *
 * <p>A caller that keeps sending while {@link #isWritable()} is false eventually exceeds a limit,
 * and the connection is closed with {@link CloseReason#OVERFLOW}.
 */
public interface Connection {
  PeerInfo peer();

  /**
   * Queues a control message. Does nothing after the connection has closed.
   *
   * @return whether the connection is still open
   * @throws IllegalArgumentException if the terms are nested too deeply, or the frame would exceed
   *     the endpoint's limit; nothing is sent then
   */
  boolean send(TupleTerm control);

  /** Same as {@link #send(TupleTerm)}, with the message that the control message carries. */
  boolean send(TupleTerm control, Term payload);

  /**
   * Same as {@link #send(TupleTerm, Term)}, with a large message that is already encoded.
   *
   * @param onDequeued runs on the event loop when the message has left the queue; never runs if the
   *     connection ends first
   */
  boolean send(TupleTerm control, EncodedTerm payload, Runnable onDequeued);

  /**
   * Returns false while the unsent bytes, not counting those of large messages, exceed the
   * high-water mark.
   */
  boolean isWritable();

  /** Nanoseconds since the last bytes from the peer arrived; ticks and parts of messages count. */
  long silentNanos();

  /** Number of unsent bytes, including those of large messages. */
  long pendingBytes();

  /**
   * Number of unsent bytes that a small message cannot overtake, provided that no large message of
   * its sender is queued.
   */
  long committedBytes();

  /**
   * Returns whether a large message of {@code sender} is queued. While it is, messages of other
   * processes can overtake later messages of {@code sender}.
   */
  boolean hasLargeMessageOf(Pid sender);

  /** Closes the socket after one attempt to send the queued messages. Does not wait. */
  void close();
}
