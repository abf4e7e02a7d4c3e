package dev.starling.core.api;

import org.jspecify.annotations.Nullable;

/**
 * A value cannot be converted to or from a Java type. The message names the place in the value,
 * what was found there, and what is accepted.
 */
public final class ValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String path;
  private final String problem;

  ValueException(String path, String problem, @Nullable Throwable cause) {
    super(path.isEmpty() ? problem : path + ": " + problem, cause);
    this.path = path;
    this.problem = problem;
  }

  /** Creates an exception about a whole value, for example in a {@link Codec}. */
  public ValueException(String problem, @Nullable Throwable cause) {
    this("", problem, cause);
  }

  ValueException(String problem) {
    super(problem);
    this.path = "";
    this.problem = problem;
  }

  /** Returns the place, such as {@code orders[2].price}; empty for the whole value. */
  public String path() {
    return path;
  }

  /** Returns the same exception for a value that is found under {@code key} in another one. */
  public ValueException under(String key) {
    String separator = path.isEmpty() || path.startsWith("[") ? "" : ".";
    return new ValueException(key + separator + path, problem, getCause());
  }
}
