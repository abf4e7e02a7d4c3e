package dev.starling.erldist.connection.contract;

/** Why no connection could be made. */
public enum ConnectFailure {
  /** The host's EPMD answered, but has no node of that name. */
  NOT_IN_EPMD,
  /** The host's EPMD did not answer. */
  EPMD_UNREACHABLE,
  /** The host refused the connection at the node's port. */
  REFUSED,
  /** The host name does not resolve, or there is no route. */
  UNREACHABLE,
  /** No answer within the time allowed. */
  TIMEOUT,
  /** The host has answered, but the handshake has not ended within the time allowed. */
  STALLED,
  /** The peer closed the socket, or the socket failed, during the handshake. */
  CLOSED,
  /** The peer closed the socket instead of acknowledging: the cookies differ. */
  COOKIE_REJECTED,
  /**
   * The peer refused the connection: required flags are missing, or it does not accept this node.
   */
  NOT_ALLOWED,
  /**
   * The peer reported that it already has a connection to this node, or that its own dial takes
   * precedence.
   */
  ALREADY_CONNECTED,
  /**
   * The TLS handshake failed: one side does not use TLS, or does not accept the certificate of the
   * other one.
   */
  TLS,
  /** As {@link #TLS}, because the peer's certificate is expired, not valid yet, or revoked. */
  TLS_OUTDATED,
  /** The answer was no TLS, or has broken off without a verdict, as that of a proxy may. */
  TLS_GARBLED,
  /** The peer closed the socket during the TLS handshake. */
  TLS_CLOSED,
  /** The host has answered, but the TLS handshake has not ended within the time allowed. */
  TLS_STALLED,
  /** The peer has no time for a further TLS handshake. */
  TLS_BUSY,
  /** The node accepts connections. This ends a probe, which makes none. */
  LISTENING,
  /** A different node answered. */
  WRONG_NODE,
  /** The peer sent malformed data. */
  PROTOCOL_ERROR,
  /** This side gave up: it was closed, disconnected the peer, or has reached a limit. */
  LOCAL;

  /** Returns whether it is {@link #TLS}, or one of its special cases. */
  public boolean isOfTls() {
    return switch (this) {
      case TLS, TLS_OUTDATED, TLS_GARBLED, TLS_CLOSED, TLS_STALLED, TLS_BUSY -> true;
      default -> false;
    };
  }

  /** Returns whether the time has run out, other than in the TLS handshake. */
  public boolean isTimeout() {
    return this == TIMEOUT || this == STALLED;
  }
}
