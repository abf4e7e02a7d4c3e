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

  /** The forms of shells, Spring, Kubernetes, Maven, Windows and templates such as Helm's. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "(?s)[$#]\\{(.+}|[\\w.-]+)|\\$\\(.+\\)|\\$[A-Z_][A-Z\\d_]*|@[\\w.-]+@|%\\w+%|\\$?\\{\\{.+}}");

  /** A generated secret may start with #, but has no blank. */
  private static final Pattern COMMENT = Pattern.compile("(?s)#+|#.*\\h.*");

  /** What jq, Java, JavaScript, Python, Elixir, Go and Helm print if they have no value. */
  private static final Pattern NO_VALUE =
      Pattern.compile("(?i)null|undefined|none|nil|<nil>|<no value>");

  private Doubts() {}

  /**
   * Returns why a whole text is no secret, and the cure, without quoting it. Everybody who has seen
   * the manifest or the template knows such a text.
   */
  public static Optional<String> whyNoSecret(String text) {
    String bare = TypedValues.unquote(TypedValues.strip(text));
    String cure = "; use a random secret, such as the output of \"openssl rand -hex 24\"";
    if (bare.isBlank()) {
      return Optional.of("is blank" + cure);
    } else if (COMMENT.matcher(bare).matches()) {
      return Optional.of("is only a comment" + cure);
    } else if (PLACEHOLDER.matcher(bare).matches()) {
      return Optional.of("is a placeholder that nothing has replaced; define what it names");
    } else if (NO_VALUE.matcher(bare).matches()) {
      return Optional.of("is what a tool prints for a missing value" + cure);
    }
    return Optional.empty();
  }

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
