package dev.starling.core.api;

/**
 * Numbers of messages of one priority that this node was asked to send, since its start.
 *
 * @param sent number of messages written to a connection; for critical messages, the number that
 *     the receiver has handled
 * @param dropped number of messages that were given up
 * @param rejected number of messages that were not accepted for sending
 * @param queued number of messages without a final outcome, now
 */
public record MessageCounts(long sent, long dropped, long rejected, long queued) {
  public static final MessageCounts NONE = new MessageCounts(0, 0, 0, 0);
}
