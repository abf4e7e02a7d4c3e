package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.restricted.base.ChangeLog.Change;
import java.util.HashMap;
import java.util.Map;

/**
 * The keys whose value a reader has sent ahead of its position.
 *
 * <p>A reader that lags sends the present value of a key, not that of the change it has reached.
 * All changes of the key up to that moment are then needless. The log holds many of them, one for
 * each other reader that lags. Without these notes, the reader would send the key again for each,
 * and its leaf's own keys would wait longer with each further leaf.
 */
final class EarlyValues {
  private final ChangeLogs all;

  /** The last change of each key at the time when it was sent. */
  private final Map<OverlayKey, Change> sent = new HashMap<>(0);

  EarlyValues(ChangeLogs all) {
    this.all = all;
  }

  /** The value of this change goes out now. Returns false if there is no room to note that. */
  boolean note(Change latest) {
    Change before = sent.get(latest.key);
    if (before != null) {
      forget(before);
    }
    if (!all.reserveNote()) {
      return false;
    }
    sent.put(latest.key, latest);
    latest.sentEarly++;
    return true;
  }

  /**
   * Returns whether a change is needless. One of another log is not, because its removal may need a
   * higher timestamp.
   */
  boolean covers(Change change) {
    Change noted = sent.isEmpty() ? null : sent.get(change.key);
    return noted != null && noted.log == change.log && noted.number >= change.number;
  }

  /** The reader has passed a change for good. */
  void forget(Change change) {
    if (change.sentEarly > 0 && sent.remove(change.key, change)) {
      change.sentEarly--;
      all.releaseNote();
    }
  }

  void close() {
    for (Change change : sent.values()) {
      change.sentEarly--;
      all.releaseNote();
    }
    sent.clear();
  }
}
