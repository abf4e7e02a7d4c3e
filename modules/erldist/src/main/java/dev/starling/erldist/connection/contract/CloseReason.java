package dev.starling.erldist.connection.contract;

/** Why an established connection ended. */
public enum CloseReason {
  /** The peer closed its socket, or its process ended. */
  REMOTE_CLOSED,
  /** As {@link #REMOTE_CLOSED}, but the peer had not read everything that was sent to it. */
  RESET,
  /** The network or TLS failed: for example no route to the host, or a timeout in the kernel. */
  UNREACHABLE,
  /** Nothing was received for the tick time. */
  TICK_TIMEOUT,
  /** A newer connection to the same node replaced this one. */
  REPLACED,
  /** The peer sent malformed data; the log has the details. */
  PROTOCOL_ERROR,
  /** The peer reads more slowly than this side sends, and the queued bytes exceeded the limit. */
  OVERFLOW,
  /** This side closed the connection. */
  LOCAL
}
