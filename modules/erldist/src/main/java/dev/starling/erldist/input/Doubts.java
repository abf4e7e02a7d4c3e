package dev.starling.erldist.input;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds what a user probably did not mean as a part of a text, such as quotes around a secret. Any
 * character is legal there, so the text is used as it is, with a warning.
 */
public final class Doubts {
  private static final Pattern COMMENT = Pattern.compile("\\h#");

  private Doubts() {}

  /** Returns a predicate such as "is in quotes", which never quotes the text. */
  public static Optional<String> about(String text) {
    String stripped = TypedValues.strip(text);
    if (!TypedValues.unquote(stripped).equals(stripped)) {
      return Optional.of("is in quotes");
    }
    if (COMMENT.matcher(text).find()) {
      return Optional.of("has a comment after \" #\"");
    }
    if (!stripped.equals(text)) {
      return Optional.of(text.startsWith(stripped) ? "ends with a blank" : "starts with a blank");
    }
    return Optional.empty();
  }

  /** As {@link #about}, and also finds what only a shell expands. */
  public static Optional<String> aboutPath(String path) {
    if (path.equals("~") || path.startsWith("~/") || path.startsWith("$")) {
      return Optional.of("starts with a " + path.charAt(0) + " that no shell has expanded");
    }
    return about(path);
  }
}
