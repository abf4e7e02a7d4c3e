package dev.starling.swarm.internal.text;

import dev.starling.core.mapping.PlainText;
import dev.starling.core.mapping.RecordForm;
import org.jspecify.annotations.Nullable;

/**
 * Prints data for an event, a log or an error. Each {@code Value} in them is readable and escaped,
 * also within an object of the program, whose {@code toString} calls that of the value.
 */
public final class ReadableText {
  private static final ScopedValue<Boolean> IS_PRINTING = ScopedValue.newInstance();

  static {
    RecordForm.avoidWhile(IS_PRINTING::isBound);
  }

  private ReadableText() {}

  /** Same as {@link PlainText#of}. */
  public static String of(@Nullable Object data) {
    return ScopedValue.where(IS_PRINTING, true).call(() -> PlainText.of(data));
  }
}
