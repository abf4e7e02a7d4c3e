package dev.starling.core.label;

import java.util.HashSet;
import java.util.Set;

/**
 * Remembers that records were ignored or dropped, because their process was no member. Followed
 * peers do not send those again unasked.
 *
 * <p>A comparison of all records finds them. In a large fleet, each vehicle that starts would cause
 * one, so the names are kept there, and only those records are requested.
 */
final class LostRecords {
  /** Beyond this, one comparison replaces the names. */
  static final int MAX_NAMES = 32_768;

  private final Set<String> names = new HashSet<>();
  private boolean needsComparison;

  void add(String node) {
    names.add(node);
    if (names.size() > MAX_NAMES) {
      names.clear();
      needsComparison = true;
    }
  }

  /** Any record may be missing. */
  void addUnnamed() {
    needsComparison = true;
  }

  /** Returns whether a record of that node was lost since the last call. */
  boolean take(String node) {
    return names.remove(node);
  }

  /** Returns whether {@link #addUnnamed} has applied since the last call. */
  boolean takeUnnamed() {
    boolean result = needsComparison;
    needsComparison = false;
    return result;
  }
}
