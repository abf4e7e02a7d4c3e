package dev.starling.core.grant;

import java.util.Arrays;
import java.util.List;

/**
 * A pattern in which {@code *} stands for any characters. Matching never backtracks.
 *
 * @param parts the literal text before, between and after the stars
 */
public record Glob(List<String> parts) {
  /** Reads a pattern. A star in {@code name} is an ordinary character. */
  static Glob of(String pattern, String name) {
    return new Glob(
        Arrays.stream(pattern.split("\\*", -1))
            .map(part -> part.replace(Grants.NAME, name))
            .toList());
  }

  /** Reads a pattern for {@linkplain Grants#canonical canonical} node names. */
  public static Glob ofNodes(String pattern) {
    return of(Grants.canonical(pattern), Grants.NAME);
  }

  /** Returns whether the receiver of a message is a pattern, and not the name of one node. */
  public static boolean isPattern(String receiver) {
    return receiver.indexOf('*') >= 0;
  }

  /** Returns the text with which all matches begin. */
  public String prefix() {
    return parts.get(0);
  }

  /** Returns whether only {@link #prefix} itself matches. */
  public boolean isLiteral() {
    return parts.size() == 1;
  }

  /** Returns whether the whole text matches. */
  public boolean matches(String text) {
    if (isLiteral() || !text.startsWith(prefix())) {
      return isLiteral() && text.equals(prefix());
    }
    int at = prefix().length();
    for (int i = 1; i < parts.size() - 1; i++) {
      String part = parts.get(i);
      int found = text.indexOf(part, at);
      if (found < 0) {
        return false;
      }
      at = found + part.length();
    }
    String last = parts.get(parts.size() - 1);
    return text.length() - last.length() >= at && text.endsWith(last);
  }

  /** Matches a pattern {@linkplain #ofNodes of nodes}, and ignores the case of the host. */
  public boolean matchesNode(String node) {
    return matches(Grants.canonical(node));
  }

  /** Returns whether some text matches both patterns. */
  public boolean overlaps(Glob other) {
    if (isLiteral() || other.isLiteral()) {
      return isLiteral() ? other.matches(prefix()) : matches(other.prefix());
    }
    String end = parts.get(parts.size() - 1);
    String otherEnd = other.parts.get(other.parts.size() - 1);
    return (prefix().startsWith(other.prefix()) || other.prefix().startsWith(prefix()))
        && (end.endsWith(otherEnd) || otherEnd.endsWith(end));
  }
}
