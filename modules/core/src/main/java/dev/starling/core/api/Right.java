package dev.starling.core.api;

import java.util.Locale;

/**
 * What a node may do on others. Without any right, a node is still a member, and reads the shared
 * state.
 */
public enum Right {
  /** Votes, can become commander, and assigns roles. */
  LEAD,
  /** Changes the shared state. */
  WRITE,
  /**
   * Sends messages, relays those of others, and subscribes to those that others receive. {@link
   * Rights#grantSendOwn} grants it without relaying.
   */
  SEND,
  /** Calls functions of the program. */
  CALL;

  /** Returns the name of this right in a file with rights. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
