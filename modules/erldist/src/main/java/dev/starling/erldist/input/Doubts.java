package dev.starling.erldist.input;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds what a user probably did not mean as a part of a text, such as quotes around a secret. Any
 * character is legal there, so the text is used as it is, with a warning.
 */
public final class Doubts {
  /** The first that applies is reported. */
  private static final List<Map.Entry<Pattern, String>> DOUBTS =
      List.of(
          doubt("^\uFEFF", "starts with a byte order mark"),
          doubt("\\x00", "has zero bytes, as UTF-16 has"),
          doubt("[\\r\\n]", "has several lines"),
          doubt("\\h--[a-z]", "has another option after a blank"),
          doubt("\\h#", "has a comment after \" #\""),
          doubt("\\$[({]\\w+[)}]", "has a variable that was not expanded"),
          doubt("^=\\h", "starts with \"= \""),
          doubt("\\h\\\\$", "ends with a backslash"),
          doubt("^[\\h\u200B]", "starts with a blank"),
          doubt("[\\h\u200B]$", "ends with a blank"));

  private Doubts() {}

  private static Map.Entry<Pattern, String> doubt(String regex, String words) {
    return Map.entry(Pattern.compile(regex), words);
  }

  /** Returns a predicate such as "is in quotes", which never quotes the text. */
  public static Optional<String> about(String text) {
    String stripped = TypedValues.strip(text);
    if (!TypedValues.unquote(stripped).equals(stripped)) {
      return Optional.of("is in quotes");
    }
    return DOUBTS.stream()
        .filter(doubt -> doubt.getKey().matcher(text).find())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** As {@link #about}, and also finds what only a shell expands. */
  public static Optional<String> aboutPath(String path) {
    if (path.equals("~") || path.startsWith("~/") || path.startsWith("$")) {
      return Optional.of("starts with a " + path.charAt(0) + " that no shell has expanded");
    }
    return about(path);
  }

  /** Returns the warning for a doubt about {@code subject}, such as "the cookie in FILE". */
  public static String warning(String subject, String doubt) {
    return subject + " " + doubt + "; that is taken as a part of it";
  }
}
