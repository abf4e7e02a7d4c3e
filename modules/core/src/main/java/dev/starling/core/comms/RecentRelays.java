package dev.starling.core.comms;

import dev.starling.core.message.CommsMessage;
import java.util.LinkedHashSet;
import java.util.Set;

/** Detects duplicates among the last {@value #MAX} relayed messages. */
final class RecentRelays {
  static final int MAX = 8_192;

  private record Id(String origin, long incarnation, long number) {}

  private final Set<Id> ids = new LinkedHashSet<>();

  /** Returns false if the message was seen before. */
  boolean add(CommsMessage.Relayed message) {
    if (!ids.add(new Id(message.origin(), message.incarnation(), message.number()))) {
      return false;
    }
    if (ids.size() > MAX) {
      ids.remove(ids.iterator().next());
    }
    return true;
  }
}
