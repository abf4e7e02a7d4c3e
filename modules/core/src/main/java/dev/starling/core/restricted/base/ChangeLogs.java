package dev.starling.core.restricted.base;

import dev.starling.core.message.FeedMessage;
import java.util.LinkedHashSet;
import java.util.Set;

/** What the logs of a base have in common: the numbers of their changes, and their bounds. */
final class ChangeLogs {
  /** All logs together hold this many changes, or twice as many as the store has keys. */
  static final int MAX_CHANGES = 1 << 20;

  /** All readers together note this many keys in their {@link EarlyValues}. */
  static final int MAX_NOTES = 1 << 19;

  /** The logs that have news for idle readers. */
  final Set<ChangeLog> grown = new LinkedHashSet<>();

  private long last;
  private int changes;
  private int notes;
  private int storedKeys;

  /**
   * Returns a number above all earlier ones. One sequence serves all logs, so a single number is a
   * reader's position in all of them. A new reader takes one, too, which is also its id.
   */
  long nextNumber() {
    return ++last;
  }

  /** Returns a number that no change in any log exceeds. */
  long lastNumber() {
    return last;
  }

  /** Returns how many changes the logs hold. */
  int changes() {
    return changes;
  }

  /** A log has gained changes, or dropped some if the difference is negative. */
  void countChanges(int difference) {
    changes += difference;
  }

  /** Returns whether there is room for one more note, which then counts until it is released. */
  boolean reserveNote() {
    boolean hasRoom = notes < MAX_NOTES;
    notes += hasRoom ? 1 : 0;
    return hasRoom;
  }

  void releaseNote() {
    notes--;
  }

  /** The bounds grow with the store, so that an import of any size fits into the logs. */
  void handleStored(int keys) {
    storedKeys = keys;
  }

  boolean isFull() {
    return changes >= Math.max(MAX_CHANGES, 2L * storedKeys);
  }

  /**
   * An import may replace all keys by others. Keys beyond that are removed ones, which a comparison
   * finds more cheaply.
   */
  long maxKeysOfOne() {
    return 2L * storedKeys + FeedMessage.MAX_HASHES;
  }
}
