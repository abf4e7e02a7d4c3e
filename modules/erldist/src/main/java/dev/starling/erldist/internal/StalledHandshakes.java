package dev.starling.erldist.internal;

/** The reasons of a dial that has timed out although its host has answered. */
public final class StalledHandshakes {
  /** Follows the name of the expected message. */
  public static final String MESSAGE = " did not come in time";

  public static final String TLS = "the peer does not answer the TLS handshake";

  private StalledHandshakes() {}

  /** Returns whether a reason is one of these. The released kinds of failure cannot tell. */
  public static boolean includes(String reason) {
    return reason.contains(MESSAGE) || reason.contains(TLS);
  }
}
