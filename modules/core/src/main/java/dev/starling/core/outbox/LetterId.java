package dev.starling.core.outbox;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a stored message.
 *
 * @param series random for each sending process and receiver, so that ids stay unique when a
 *     directory is restored or copied
 * @param number rises within the series
 */
public record LetterId(long series, long number) {
  /** Returns null if the text is not the result of {@link #toString}. */
  public static @Nullable LetterId parse(String text) {
    int hyphen = text.indexOf('-');
    try {
      LetterId id =
          new LetterId(
              Long.parseUnsignedLong(text.substring(0, Math.max(hyphen, 0)), 16),
              Long.parseLong(text.substring(hyphen + 1)));
      return id.toString().equals(text) ? id : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    return Long.toHexString(series) + "-" + number;
  }
}
