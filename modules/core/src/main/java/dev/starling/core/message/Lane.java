package dev.starling.core.message;

import dev.starling.core.api.Priority;

/**
 * Messages that arrive in the order in which they were sent. A large message delays only its own
 * lane. Lanes are listed by importance, and their position is their number on the wire.
 */
public enum Lane {
  /** Greetings, pings and acknowledgements. */
  SIGNAL,
  /** Elections and locks. */
  VOTES,
  /**
   * What members tell each other about members: records, labels and links. Also whole tables of
   * locks.
   */
  MEMBERS,
  CRITICAL,
  HIGH,
  /** Shared data. */
  STATE,
  NORMAL,
  LOW;

  /** Returns the lane of the messages of users with that priority. */
  public static Lane of(Priority priority) {
    return switch (priority) {
      case CRITICAL -> CRITICAL;
      case HIGH -> HIGH;
      case NORMAL -> NORMAL;
      case LOW -> LOW;
    };
  }

  /** Returns the position in this list, from 0. */
  @SuppressWarnings("EnumOrdinal") // The order is part of the protocol.
  public int number() {
    return ordinal();
  }

  /** Returns whether this lane steers the swarm. Its messages are few, and wait for no other. */
  public boolean isControl() {
    return compareTo(CRITICAL) < 0;
  }
}
