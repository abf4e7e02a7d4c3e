package dev.starling.core.api;

import java.util.Locale;

/**
 * A fencing token. Each new commander has a higher token than the ones before it. A resource that
 * only the commander may use must refuse requests whose token is lower than one that it has seen.
 *
 * @param term number of the command; rises with each commander, and is at least the wall clock in
 *     milliseconds
 * @param birth the commander's place in the order in which members joined
 * @param node the full node name of the commander
 */
public record Token(long term, long birth, String node) implements Comparable<Token> {
  @Override
  public int compareTo(Token other) {
    int order = Long.compare(term, other.term);
    order = order != 0 ? order : Long.compare(birth, other.birth);
    return order != 0 ? order : node.compareTo(other.node);
  }

  /**
   * Returns the term and the birth as 38 digits, 19 for each, for a column of a database. They sort
   * like the tokens, as text in any collation or as a number. The node is left out: with voters or
   * a lease store, no two holders have the same term and birth.
   *
   * @throws IllegalArgumentException if the term or the birth is negative, which no node issues
   */
  public String sortable() {
    if (term < 0 || birth < 0) {
      throw new IllegalArgumentException("token: \"" + this + "\" has a negative number");
    }
    return String.format(Locale.ROOT, "%019d%019d", term, birth);
  }

  /**
   * Returns the token of a text that {@link #toString} created.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static Token parse(String text) {
    String[] parts = text.split("\\.", 3);
    try {
      if (parts.length == 3 && !parts[2].isEmpty()) {
        return new Token(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2]);
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "token: \"" + text + "\" is not usable; accepted: <term>.<birth>.<node>");
  }

  /** Returns the term, the birth and the node, separated by dots. */
  @Override
  public String toString() {
    return term + "." + birth + "." + node;
  }
}
