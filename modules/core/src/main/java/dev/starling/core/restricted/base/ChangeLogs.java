package dev.starling.core.restricted.base;

import dev.starling.core.message.FeedMessage;
import java.util.LinkedHashSet;
import java.util.Set;

/** What the logs of a base have in common: the numbers of their changes, and their bounds. */
final class ChangeLogs {
  /** All logs together hold this many changes, or twice as many as the store has keys. */
  static final int MAX_CHANGES = 1 << 20;

  /** The logs that have news for idle readers. */
  final Set<ChangeLog> grown = new LinkedHashSet<>();

  /** The number of the last change in any log. */
  long last;

  /** How many changes the logs hold, and how many of them readers have noted as sent early. */
  int size;

  int storedKeys;

  boolean isFull() {
    return size >= Math.max(MAX_CHANGES, 2L * storedKeys);
  }

  /**
   * An import may replace all keys by others. Keys beyond that are removed ones, which a comparison
   * finds more cheaply.
   */
  long maxKeysOfOne() {
    return 2L * storedKeys + FeedMessage.MAX_HASHES;
  }
}
