package dev.starling.core.outbox;

/**
 * Patterns for node names, as in the rights: each {@code *} stands for any characters of one part.
 */
final class NamePattern {
  private NamePattern() {}

  /** Returns whether the receiver of a message is a pattern. */
  static boolean isPattern(String receiver) {
    return receiver.indexOf('*') >= 0;
  }

  /** Ignores the case of the host. Simulated nodes may have none. */
  static boolean matches(String pattern, String node) {
    String[] wanted = (pattern + "@").split("@", -1);
    String[] found = (node + "@").split("@", -1);
    return matches(wanted[0], found[0], false) && matches(wanted[1], found[1], true);
  }

  /** Returns only to the last star, since a regular expression can take exponential time. */
  private static boolean matches(String pattern, String text, boolean ignoreCase) {
    int next = 0;
    int afterStar = -1;
    int starEnd = 0;
    int at = 0;
    while (at < text.length() || next < pattern.length()) {
      if (pattern.startsWith("*", next)) {
        afterStar = ++next;
        starEnd = at;
      } else if (pattern.regionMatches(ignoreCase, next, text, at, 1)) {
        next++;
        at++;
      } else if (afterStar >= 0 && starEnd < text.length()) {
        next = afterStar;
        at = ++starEnd;
      } else {
        return false;
      }
    }
    return true;
  }
}
