package dev.starling.discovery.internal;

import dev.starling.erldist.internal.Causes;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;

/** Shortens error messages of other programs to one line of at most 300 characters. */
public final class OneLine {
  private static final int MAX_CHARS = 300;

  private OneLine() {}

  /** Returns the first line that is not blank, or an empty string. */
  public static String of(byte[] utf8) {
    return of(new String(utf8, StandardCharsets.UTF_8));
  }

  /** Returns the first line that is not blank, or an empty string. */
  public static String of(String text) {
    String line = text.strip().lines().findFirst().orElse("");
    return line.length() <= MAX_CHARS ? line : line.substring(0, MAX_CHARS) + "…";
  }

  /** Returns the message of the cause, or the name of its class if it has no message. */
  public static String of(ExecutionException failure) {
    return of(Causes.describe(failure));
  }
}
